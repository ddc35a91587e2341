/**
 * Message types that Kubernetes no longer serves, but that may still exist in its store. Only types
 * that differ from today's are listed: ingresses of 1.21 and earlier (k8s.io/api,
 * networking/v1beta1).
 */
import { Schema, type TypeFacts } from "@sagong/api/schema";

const FORMER = "io.k8s.api.networking.v1beta1";
const TODAY = "io.k8s.api.networking.v1";

const REMOVED_TYPES: Readonly<Record<string, TypeFacts>> = {
  [`${FORMER}.Ingress`]: {
    gvk: [
      ["networking.k8s.io", "v1beta1", "Ingress"],
      ["extensions", "v1beta1", "Ingress"],
    ],
    fields: {
      apiVersion: { type: "string" },
      kind: { type: "string" },
      metadata: { type: "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", proto: 1 },
      spec: { type: `${FORMER}.IngressSpec`, proto: 2 },
      status: { type: `${TODAY}.IngressStatus`, proto: 3 },
    },
  },
  [`${FORMER}.IngressSpec`]: {
    fields: {
      backend: { type: `${FORMER}.IngressBackend`, proto: 1 },
      tls: { type: [`${TODAY}.IngressTLS`], proto: 2 },
      rules: { type: [`${FORMER}.IngressRule`], proto: 3 },
      ingressClassName: { type: "string", proto: 4, keepsZero: true },
    },
  },
  [`${FORMER}.IngressRule`]: {
    fields: {
      host: { type: "string", proto: 1 },
      http: { type: `${FORMER}.HTTPIngressRuleValue`, proto: [2, 1] },
    },
  },
  [`${FORMER}.HTTPIngressRuleValue`]: {
    fields: { paths: { type: [`${FORMER}.HTTPIngressPath`], required: true, proto: 1 } },
  },
  [`${FORMER}.HTTPIngressPath`]: {
    fields: {
      path: { type: "string", proto: 1 },
      backend: { type: `${FORMER}.IngressBackend`, required: true, proto: 2 },
      pathType: { type: "string", proto: 3 },
    },
  },
  [`${FORMER}.IngressBackend`]: {
    fields: {
      serviceName: { type: "string", proto: 1 },
      servicePort: { type: "io.k8s.apimachinery.pkg.util.intstr.IntOrString", proto: 2 },
      resource: { type: "io.k8s.api.core.v1.TypedLocalObjectReference", proto: 3 },
    },
  },
};

const extended = new WeakMap<Schema, Schema>();

/** The schema for reading stored objects: the served types and these former ones. */
export function withRemovedTypes(schema: Schema): Schema {
  return extended.getOrInsertComputed(schema, () => {
    const { facts } = schema;
    return new Schema({ ...facts, types: { ...facts.types, ...REMOVED_TYPES } });
  });
}
