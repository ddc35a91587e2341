/**
 * Admin access reaches devices even while they are in use, for example to monitor them. Claims may
 * request it only in namespaces that an administrator has labelled to allow it (k8s.io/kubernetes
 * pkg/registry/resource, AuthorizedForAdmin). Changes nothing.
 */
import { invalid, NAMESPACES } from "@sagong/api";
import type { ResourceClaim, ResourceClaimTemplate } from "@sagong/api/gen/resource-v1";
import { FieldErrors } from "@sagong/api/validation";
import type { AdmissionPlugin } from "./admission.ts";

const LABEL = "resource.kubernetes.io/admin-access";

export const DEVICE_ADMIN_ACCESS: AdmissionPlugin = {
  name: "DeviceAdminAccess",
  operations: ["create"],
  resources: ["resourceclaims.resource.k8s.io", "resourceclaimtemplates.resource.k8s.io"],
  validate: async ({ kind, object }, reader) => {
    const { spec } = object as ResourceClaim | ResourceClaimTemplate; // The resource determines the type.
    const { devices } = "spec" in spec ? spec.spec : spec;
    const at = (devices?.requests ?? []).findIndex(({ exactly }) => exactly?.adminAccess === true);
    if (at < 0) return;
    const { name = "", namespace = "" } = object.metadata;
    const place = await reader.read(NAMESPACES, { name: namespace });
    if (place?.metadata.labels?.[LABEL] === "true") return;
    const errors = new FieldErrors();
    const why = `admin access to devices requires the \`${LABEL}: true\` label on the containing namespace`;
    errors.forbidden(`spec.devices.requests[${at}].adminAccess`, why);
    throw invalid(kind, name, errors.causes);
  },
};
