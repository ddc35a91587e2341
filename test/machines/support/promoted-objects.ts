import type { KubeObject } from "@sagong/api";

/** Servers of 0.1.0 ignore this definition. Later ones serve the same routes through it. */
export const ROUTE_DEFINITION = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: httproutes.gateway.networking.k8s.io
  annotations: { api-approved.kubernetes.io: unapproved }
spec:
  group: gateway.networking.k8s.io
  names: { kind: HTTPRoute, plural: httproutes }
  scope: Namespaced
  versions:
    - name: v1beta1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
`;

/** Objects whose kinds had no stable version in 5074c7942, or can now be replaced by a definition. */
export function promotedObjects(
  name: string,
  certificate: string,
): readonly (KubeObject & { readonly spec: object })[] {
  const objectOf = (apiVersion: string, kind: string, spec: object) => ({
    apiVersion,
    kind,
    metadata: { name },
    spec,
  });
  const gateways = "gateway.networking.k8s.io/v1beta1";
  return [
    objectOf("certificates.k8s.io/v1alpha1", "ClusterTrustBundle", { trustBundle: certificate }),
    objectOf("resource.k8s.io/v1alpha3", "DeviceTaintRule", {
      deviceSelector: { driver: "gpu.example.com" },
      taint: { key: "example.com/broken", effect: "NoSchedule" },
    }),
    objectOf("storagemigration.k8s.io/v1beta1", "StorageVersionMigration", {
      resource: { group: "apps", resource: "daemonsets" },
    }),
    objectOf(gateways, "Gateway", {
      gatewayClassName: "sagong",
      listeners: [{ name: "http", port: 80, protocol: "HTTP" }],
    }),
    objectOf(gateways, "HTTPRoute", {
      parentRefs: [{ name }],
      rules: [{ backendRefs: [{ name: "web", port: 80 }] }],
    }),
  ];
}
