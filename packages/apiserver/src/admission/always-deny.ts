import type { AdmissionPlugin } from "./admission.ts";
import { admissionForbidden } from "./admission-forbidden.ts";

/** AlwaysDeny: refuses all writes. For tests. */
export const ALWAYS_DENY: AdmissionPlugin = {
  name: "AlwaysDeny",
  operations: ["connect", "create", "delete", "update"],
  subresources: "all",
  validate: (request) => {
    throw admissionForbidden(request, "admission control is denying all modifications");
  },
};
