/**
 * Converts objects that kube-apiserver has stored in a different version than Sagong uses.
 * kube-apiserver still stores custom resource definitions in v1beta1. Also, an object keeps its old
 * version if it has not been written since an upgrade.
 */
import { ADDED_GROUPS, apiVersionOf, type KubeObject } from "@sagong/api";
import { BUILT_IN_KINDS, isReview } from "@sagong/api/kinds";
import { omitUndefined } from "@sagong/base";

type Tree = Readonly<Record<string, unknown>>;
type Convert = (object: KubeObject) => KubeObject;

const FLOWS = "flowcontrol.apiserver.k8s.io";
/** Versions that are no longer served, but whose messages have the same fields as today's. */
const SAME_MESSAGES: ReadonlyMap<string, string> = new Map([
  ["batch/v1beta1 CronJob", "batch/v1"],
  ["policy/v1beta1 PodDisruptionBudget", "policy/v1"],
  ["discovery.k8s.io/v1beta1 EndpointSlice", "discovery.k8s.io/v1"],
  ...["v1beta1", "v1beta2", "v1beta3"].flatMap((version): [string, string][] => [
    [`${FLOWS}/${version} FlowSchema`, `${FLOWS}/v1`],
    [`${FLOWS}/${version} PriorityLevelConfiguration`, `${FLOWS}/v1`],
  ]),
]);

const ZONE = "topology.kubernetes.io/zone";

/** The version whose message type can decode a stored object. */
export function decodingVersionOf({
  apiVersion,
  kind,
}: Pick<KubeObject, "apiVersion" | "kind">): string {
  return SAME_MESSAGES.get(`${apiVersion} ${kind}`) ?? apiVersion ?? "";
}

/** Converts the object to the version that Sagong stores. */
export function toStorageVersion(object: KubeObject): KubeObject {
  conversions ??= conversionsOfKinds();
  return conversions.get(`${object.apiVersion} ${object.kind}`)?.(object) ?? object;
}

let conversions: ReadonlyMap<string, Convert> | undefined;

function conversionsOfKinds(): ReadonlyMap<string, Convert> {
  const found = new Map<string, Convert>([
    ["apiextensions.k8s.io/v1beta1 CustomResourceDefinition", toV1Definition],
    ["policy/v1beta1 PodDisruptionBudget", toV1DisruptionBudget],
    ["discovery.k8s.io/v1beta1 EndpointSlice", toV1EndpointSlice],
    ["networking.k8s.io/v1beta1 Ingress", toV1Ingress],
    ["extensions/v1beta1 Ingress", toV1Ingress],
  ]);
  for (const kind of BUILT_IN_KINDS) {
    // The added groups have equal versions, and an installed definition needs the stored apiVersion.
    if (isReview(kind) || ADDED_GROUPS.has(kind.group)) continue;
    const { form } = kind.storage;
    if (!form) continue;
    const convert: Convert = ({ kind: _kind, apiVersion: _apiVersion, ...rest }) =>
      form.toStored(rest);
    found.set(`${apiVersionOf(kind)} ${kind.kind}`, convert);
  }
  return found;
}

/** v1beta1 has common fields next to the versions. v1 repeats these fields within each version. */
function toV1Definition(object: KubeObject): KubeObject {
  const { spec, ...rest } = object as KubeObject & { readonly spec: Tree }; // `spec` is required.
  const { version, versions, validation, subresources, ...others } = spec;
  const { additionalPrinterColumns, selectableFields, conversion, ...kept } = others;
  const only = [{ name: version, served: true, storage: true }];
  const given = Array.isArray(versions) && versions.length > 0 ? (versions as Tree[]) : only; // The type in v1beta1.
  const shared = { schema: validation, subresources, additionalPrinterColumns, selectableFields };
  const complete = given.map((one) => {
    const whole: Tree = { ...shared, ...one };
    return omitUndefined({ ...whole, additionalPrinterColumns: toV1Columns(whole) });
  });
  const converted = { ...kept, versions: complete, conversion: toV1Conversion(conversion) };
  return {
    ...rest,
    apiVersion: "apiextensions.k8s.io/v1",
    spec: omitUndefined(converted),
  } as KubeObject; // The result keeps the metadata.
}

function toV1Columns({ additionalPrinterColumns: columns }: Tree): unknown {
  if (!Array.isArray(columns)) return undefined;
  return (columns as Tree[]).map(({ JSONPath, ...column }) => ({ ...column, jsonPath: JSONPath })); // v1beta1 type.
}

function toV1Conversion(conversion: unknown): Tree | undefined {
  if (!conversion) return undefined;
  const { strategy, webhookClientConfig, conversionReviewVersions } = conversion as Tree; // The type in v1beta1.
  if (!webhookClientConfig) return { strategy };
  const webhook = omitUndefined({ clientConfig: webhookClientConfig, conversionReviewVersions });
  return { strategy, webhook };
}

/** An empty selector selects no pods in v1beta1, but all pods in v1. */
function toV1DisruptionBudget(object: KubeObject): KubeObject {
  const { spec, ...rest } = object as KubeObject & { readonly spec?: Tree }; // The type of the kind.
  const isEmpty = spec?.["selector"] && Object.keys(spec["selector"]).length === 0;
  if (!isEmpty) return object;
  // The same selector as in kube-apiserver.
  const key = "pdb.kubernetes.io/deprecated-v1beta1-empty-selector-match";
  const selector = { matchExpressions: [{ key, operator: "Exists" }] };
  return { ...rest, spec: { ...spec, selector } } as KubeObject; // `rest` contains the metadata.
}

/** In v1beta1 an endpoint's zone is a label, in v1 it is a field. */
function toV1EndpointSlice(object: KubeObject): KubeObject {
  const { endpoints, ...rest } = object as KubeObject & { readonly endpoints?: readonly Tree[] }; // The type in v1beta1.
  const converted = endpoints?.map(({ topology, deprecatedTopology = topology, ...endpoint }) => {
    const { [ZONE]: zone, ...labels } = (deprecatedTopology ?? {}) as Tree; // The type in v1beta1.
    const others = Object.keys(labels).length > 0 ? labels : undefined;
    return omitUndefined({ ...endpoint, zone, deprecatedTopology: others });
  });
  return { ...rest, endpoints: converted } as KubeObject; // `rest` contains the metadata.
}

/** In v1beta1 the backend contains the service's name and port directly, and a path does not need a type. */
function toV1Ingress(object: KubeObject): KubeObject {
  const { spec = {}, ...rest } = object as KubeObject & { readonly spec?: Tree }; // The type in v1beta1.
  const { backend, rules, ...others } = spec;
  const converted = {
    ...others,
    defaultBackend: toV1Backend(backend),
    rules: (rules as readonly Tree[] | undefined)?.map(toV1IngressRule), // The type in v1beta1.
  };
  return {
    ...rest,
    apiVersion: "networking.k8s.io/v1",
    spec: omitUndefined(converted),
  } as KubeObject; // The result keeps the metadata.
}

function toV1IngressRule({ http, ...rule }: Tree): Tree {
  const { paths } = (http ?? {}) as { readonly paths?: readonly Tree[] }; // The type in v1beta1.
  const converted = paths?.map(({ backend, pathType = "ImplementationSpecific", ...path }) => ({
    ...path,
    pathType,
    backend: toV1Backend(backend),
  }));
  return converted ? { ...rule, http: { paths: converted } } : rule;
}

function toV1Backend(backend: unknown): Tree | undefined {
  if (!backend) return undefined;
  const { serviceName, servicePort, resource } = backend as Tree; // The type in v1beta1.
  if (!serviceName) return omitUndefined({ resource });
  const port = typeof servicePort === "number" ? { number: servicePort } : { name: servicePort };
  return { service: { name: serviceName, port } };
}
