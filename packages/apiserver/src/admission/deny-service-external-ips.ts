/**
 * DenyServiceExternalIPs refuses new external IPs, because they could belong to someone else.
 * Existing external IPs are kept. Changes nothing.
 */
import type { Service } from "@sagong/api/gen/core-v1";
import type { AdmissionPlugin } from "./admission.ts";
import { admissionForbidden } from "./admission-forbidden.ts";

export const DENY_SERVICE_EXTERNAL_IPS: AdmissionPlugin = {
  name: "DenyServiceExternalIPs",
  operations: ["create", "update"],
  resources: ["services"],
  validate: (request) => {
    const [now, before] = [request.object, request.before] as (Service | undefined)[]; // The resource determines the type.
    const known = before?.spec?.externalIPs ?? [];
    if ((now?.spec?.externalIPs ?? []).every((ip) => known.includes(ip))) return;
    throw admissionForbidden(request, "Use of external IPs is denied by admission control");
  },
};
