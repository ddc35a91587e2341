// @ts-check
/** The manifests of a shop's policies, webhooks, rights and custom resources. Pure. */
import { HOSTNAME, manifest } from "./manifests.mjs";

const ADMISSION = "admissionregistration.k8s.io";
const RBAC = "rbac.authorization.k8s.io";
const NEW_PODS = [
  { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] },
];
export const VERBS = ["get", "list"];
export const READABLE = ["pods", "services"];
export const FIELDS = ["colour", "size", "weight"];

/** The patches of policies and webhooks. @type {Record<string, { op: string, path: string, value: unknown }>} */
export const PATCHES = {
  harmless: { op: "add", path: "/spec/hostname", value: "changed" },
  settings: {
    op: "add",
    path: "/spec/containers/0/envFrom",
    value: [{ configMapRef: { name: "missing" } }],
  },
  pin: { op: "add", path: "/spec/nodeSelector", value: { [HOSTNAME]: "node-1" } },
  nowhere: { op: "add", path: "/spec/nodeSelector", value: { [HOSTNAME]: "node-9" } },
};

/** Refuses the pods of some applications. @param {string} namespace @param {readonly string[]} apps */
export function validatingPolicy(namespace, apps) {
  const { namespaceSelector } = selectorsOf(namespace, "");
  const expression = `!has(object.metadata.labels) || !(object.metadata.labels.app in ${JSON.stringify(apps)})`;
  return [
    manifest(`${ADMISSION}/v1 ValidatingAdmissionPolicy`, namespace, {
      spec: {
        matchConstraints: { resourceRules: NEW_PODS, namespaceSelector },
        validations: [{ expression }],
      },
    }),
    manifest(`${ADMISSION}/v1 ValidatingAdmissionPolicyBinding`, namespace, {
      spec: { policyName: namespace, validationActions: ["Deny"] },
    }),
  ];
}

/** Changes the pods of `mutated`. @param {string} namespace @param {string} version @param {string} patch */
export function mutatingPolicy(namespace, version, patch) {
  const { path, value } = PATCHES[patch] ?? {};
  const matchConstraints = { resourceRules: NEW_PODS, ...selectorsOf(namespace, "mutated") };
  const expression = `[JSONPatch{op: "add", path: "${path}", value: ${JSON.stringify(value)}}]`;
  const spec = {
    matchConstraints,
    failurePolicy: "Fail",
    reinvocationPolicy: "Never",
    mutations: [{ patchType: "JSONPatch", jsonPatch: { expression } }],
  };
  const type = `${ADMISSION}/${version} MutatingAdmissionPolicy`;
  return [
    manifest(type, namespace, { spec }),
    manifest(`${type}Binding`, namespace, { spec: { policyName: namespace } }),
  ];
}

/**
 * @param {string} namespace @param {{ url: string, caBundle: string }} server
 * @param {{ app: string, patch?: string }} rule Without a patch, the pods are denied.
 */
export function webhook(namespace, { url, caBundle }, { app, patch }) {
  const hook = {
    name: `${patch ? "inject" : "guard"}.example.com`,
    clientConfig: { url: `${url}/${patch ?? "deny"}`, caBundle },
    rules: NEW_PODS,
    ...selectorsOf(namespace, app),
    sideEffects: "None",
    admissionReviewVersions: ["v1"],
  };
  const kind = `${patch ? "Mutating" : "Validating"}WebhookConfiguration`;
  return manifest(`${ADMISSION}/v1 ${kind}`, namespace, { webhooks: [hook] });
}

/**
 * A role and its binding.
 * @param {string} namespace @param {"Role" | "ClusterRole"} kind
 * @param {{ verbs: readonly string[], resources: readonly string[], account: string }} grant
 */
export function rights(namespace, kind, { account, ...rule }) {
  const place = kind === "Role" ? `${namespace}/${namespace}` : namespace;
  return [
    manifest(`${RBAC}/v1 ${kind}`, place, { rules: [{ apiGroups: [""], ...rule }] }),
    manifest(`${RBAC}/v1 ${kind}Binding`, place, {
      roleRef: { apiGroup: RBAC, kind, name: namespace },
      subjects: [{ kind: "ServiceAccount", namespace, name: account }],
    }),
  ];
}

/** @param {string} namespace */
export function widgetsOf(namespace) {
  return {
    group: `${namespace}.example.com`,
    version: "v1",
    resource: "widgets",
    kind: "Widget",
    namespaced: true,
  };
}

/** @param {string} namespace @param {readonly string[]} fields */
export function definition(namespace, fields) {
  const { group, resource: plural, kind } = widgetsOf(namespace);
  const properties = Object.fromEntries(fields.map((name) => [name, { type: "string" }]));
  const openAPIV3Schema = { type: "object", properties: { spec: { type: "object", properties } } };
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }];
  return manifest("apiextensions.k8s.io/v1 CustomResourceDefinition", `${plural}.${group}`, {
    spec: { group, scope: "Namespaced", names: { plural, kind }, versions },
  });
}

/** An object with one field. @param {string} namespace @param {string} field */
export function widget(namespace, field) {
  return manifest(`${widgetsOf(namespace).group}/v1 Widget`, `${namespace}/${field}`, {
    spec: { [field]: "1" },
  });
}

/** @param {string} namespace @param {string} app */
function selectorsOf(namespace, app) {
  return {
    namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
    objectSelector: { matchLabels: { app } },
  };
}
