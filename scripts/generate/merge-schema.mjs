// @ts-check
/**
 * Merges the Go types of a Kubernetes release into our schema data. `SchemaFacts` in packages/api
 * describes the result. Pure.
 *
 * Released programs and stored objects depend on the earlier schema. Therefore no type or field is
 * removed, and a known field keeps its `required`, `keepsZero` and `isStruct`.
 */
const SCALARS = {
  string: "string",
  bool: "boolean",
  int32: "integer:int32",
  int64: "integer:int64",
  float64: "number:double",
  "[]byte": "string:byte",
};
const VERBS = ["create", "delete", "deletecollection", "get", "list", "patch", "update"];
/** Versions that kube-apiserver does not serve, although no marker says so. */
const UNSERVED = /\.(?:imagepolicy|node|rbac)\.v1alpha1\./;

/** `release` is a version such as "1.37". `goTypes` comes from `readGoTypes()`. */
export function mergeSchema(before, goTypes, release) {
  const types = { ...before.types };
  const resources = [...before.resources];
  const minor = Number(release.split(".")[1]);
  // Types without fields have their own JSON form, which the Go struct does not show.
  const pending = new Set(Object.keys(types).filter((name) => types[name].fields));
  for (const [name, go] of goTypes) {
    if (name in types || !go.markers.genclient) continue;
    if (go.removedIn <= minor || UNSERVED.test(name)) continue;
    resources.push(...describeResources(go));
    pending.add(name).add(`${name}List`);
  }
  for (const name of pending) {
    const go = goTypes.get(name);
    if (!go) continue;
    const known = before.types[name];
    const fields = { ...known?.fields };
    for (const field of inlineFields(go, goTypes)) {
      const old = fields[field.name];
      const type = resolveType(field.type, goTypes, before.types);
      const since = known && !old ? release : old?.since;
      fields[field.name] = { ...describeField(field, type, old), since };
      const named = /io\.k8s\.[^"]+/.exec(JSON.stringify(type))?.[0];
      if (named && !(named in types)) pending.add(named);
    }
    const isKind = go.fields.some(({ type }) => type.endsWith(".TypeMeta"));
    types[name] = {
      gvk: known || !isKind ? known?.gvk : [go.gvk],
      fields: sortKeys(fields),
      mapType: go.markers.structType?.[0],
    };
  }
  return { ...before, kubernetes: release, resources, types: sortKeys(types) };
}

function describeResources({ gvk: [group, version, kind], markers, fields }) {
  const resource = `${kind.toLowerCase().replace(/s$/, "se").replace(/y$/, "ie")}s`;
  const facts = { group, version, resource, namespaced: !markers["genclient:nonNamespaced"], kind };
  const status = { ...facts, subresource: "status", verbs: ["get", "patch", "update"] };
  const hasStatus = fields.some(({ name }) => name === "status");
  return [{ ...facts, verbs: VERBS }, ...(hasStatus ? [status] : [])];
}

/** Returns the fields as JSON has them. Protobuf nests an embedded struct, and omits TypeMeta. */
function inlineFields(go, goTypes) {
  if (go.alias) return inlineFields(goTypes.get(go.alias), goTypes);
  return go.fields.flatMap((field) => {
    if (field.name === "-") return [];
    if (field.name !== "") return [field];
    return inlineFields(goTypes.get(field.type), goTypes).map((inner) => ({
      ...inner,
      proto: field.proto && [field.proto, inner.proto].flat(),
    }));
  });
}

function resolveType(text, goTypes, known) {
  if (text in SCALARS) return SCALARS[text];
  const [, prefix, element] = /^(\*|\[\]|map\[.*?\])(.*)/.exec(text) ?? [];
  if (prefix) {
    const type = resolveType(element, goTypes, known);
    if (prefix === "*") return type;
    return prefix === "[]" ? [type] : { "*": type };
  }
  if (text in known) return text;
  const go = goTypes.get(text);
  if (!go) throw new Error(`unknown Go type ${text}: expected a scalar or a type of the API`);
  return go.alias ? resolveType(go.alias, goTypes, known) : text;
}

function describeField({ name, type: goType, markers, omitsEmpty, proto }, type, old) {
  const isRequired = Boolean(markers.required) || !(markers.optional || omitsEmpty);
  const required = old ? Boolean(old.required) : isRequired;
  const openapi = isRequired ? "required" : "optional";
  const isPointer = goType.startsWith("*");
  const isScalar = typeof type === "string" && /^(?!io\.)|\.IntOrString$/.test(type);
  const { keepsZero, isStruct } = old ?? {
    keepsZero: isPointer ? isScalar || required : isScalar && !required && !omitsEmpty,
    isStruct: name === "spec" && !isPointer && !required,
  };
  return {
    type,
    required: required || undefined,
    openapi: required === isRequired ? undefined : openapi,
    listType: markers.listType?.[0],
    listMapKeys: markers.listMapKey,
    mapType: (markers.mapType ?? markers.structType)?.[0],
    patchStrategy: markers.patchStrategy?.[0],
    patchMergeKey: markers.patchMergeKey?.[0],
    proto,
    keepsZero: keepsZero || undefined,
    isStruct: isStruct || undefined,
    gate: markers.featureGate?.join(","),
  };
}

function sortKeys(object) {
  return Object.fromEntries(Object.entries(object).toSorted(([a], [b]) => (a < b ? -1 : 1)));
}
