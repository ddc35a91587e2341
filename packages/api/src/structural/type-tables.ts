/**
 * Converts a schema to type tables for server-side apply, patches and OpenAPI. The tables have the
 * same format as the tables of built-in types.
 */
import type { FieldFacts, TypeFacts, TypeRef } from "../schema/schema.ts";
import { META_FIELDS, type StructuralNode } from "./structural-node.ts";

export interface SchemaTypes {
  readonly types: Readonly<Record<string, TypeFacts>>;
  readonly rootType: string;
}

export interface CustomKind {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
}

const ANY = "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSON";
const INT_OR_STRING = "io.k8s.apimachinery.pkg.util.intstr.IntOrString";
/** Custom resources stay as their authors wrote them: zeros are kept, and no field is added. */
const AS_WRITTEN = { keepsZero: true, required: false };
const META: Readonly<Record<string, FieldFacts>> = {
  apiVersion: { type: "string" },
  kind: { type: "string" },
  metadata: { type: "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta" },
};

/** Creates the types. Each is named after its kind and its path: `com.example.v1.CronTab.spec`. */
export function schemaTypes(root: StructuralNode, kind: CustomKind): SchemaTypes {
  const types: Record<string, TypeFacts> = {};
  const { group, version } = kind;
  const rootType = [...group.split(".").toReversed(), version, kind.kind].join(".");

  const struct = (name: string, node: StructuralNode, isObject: boolean): string => {
    let free = name;
    while (types[free]) free += "_"; // `a.b` can be one field, or the field `b` of `a`.
    types[free] = {}; // Reserves the name.
    const own = isObject ? META : {};
    const fields = [...node.properties]
      .filter(([field]) => !isObject || !META_FIELDS.has(field))
      .map(([field, inner]) => [field, fieldFacts(`${free}.${field}`, inner)] as const);
    const { "x-kubernetes-map-type": mapType } = node.props;
    types[free] = {
      fields: { ...own, ...Object.fromEntries(fields) },
      ...(mapType === "atomic" || mapType === "granular" ? { mapType } : {}),
      ...(node.keepsUnknown ? { isOpen: true } : {}),
    };
    return free;
  };

  const fieldFacts = (name: string, node: StructuralNode): FieldFacts => {
    const {
      "x-kubernetes-list-type": listType,
      "x-kubernetes-list-map-keys": listMapKeys,
      "x-kubernetes-map-type": mapType,
    } = node.props;
    return {
      type: typeRef(name, node),
      ...AS_WRITTEN,
      ...(listType === "atomic" || listType === "set" || listType === "map" ? { listType } : {}),
      ...(listMapKeys ? { listMapKeys } : {}),
      ...(mapType === "atomic" || mapType === "granular" ? { mapType } : {}),
    };
  };

  const typeRef = (name: string, node: StructuralNode): TypeRef => {
    const { type, format } = node.props;
    if (node.props["x-kubernetes-int-or-string"]) return INT_OR_STRING;
    if (type === "array") return node.items ? [typeRef(name, node.items)] : [ANY];
    if (type !== "object") return type === undefined ? ANY : scalarTypeName(type, format);
    if (node.isEmbedded || node.properties.size > 0) return struct(name, node, node.isEmbedded);
    return node.additional ? { "*": typeRef(name, node.additional) } : ANY;
  };

  struct(rootType, root, true);
  types[rootType] = { ...types[rootType], gvk: [[group, version, kind.kind]] };
  return { types, rootType };
}

function scalarTypeName(type: string, format: string | undefined): string {
  return type === "integer" && (format === "int32" || format === "int64")
    ? `${type}:${format}`
    : type;
}
