/** A schema that is prepared for walking objects. Each field's schema can be looked up directly. */
import type { JSONSchemaProps } from "./json-schema-props.ts";

export interface StructuralNode {
  readonly props: JSONSchemaProps;
  readonly properties: ReadonlyMap<string, StructuralNode>;
  /**
   * The schema for fields that are not in `properties`. Undefined if such fields are not allowed.
   */
  readonly additional: StructuralNode | undefined;
  readonly items: StructuralNode | undefined;
  readonly keepsUnknown: boolean;
  /** True if the value is itself a Kubernetes object with `apiVersion`, `kind` and `metadata`. */
  readonly isEmbedded: boolean;
  /** True if the schema or a part of it has a default. */
  readonly hasDefaults: boolean;
  /** True if the schema or a part of it has `x-kubernetes-validations`. */
  readonly hasRules: boolean;
}

export function structuralNode(props: JSONSchemaProps): StructuralNode {
  const properties = new Map(
    Object.entries(props.properties ?? {}).map(([name, one]) => [name, structuralNode(one)]),
  );
  const { additionalProperties, items } = props;
  const additional = additionalProperties
    ? structuralNode(additionalProperties === true ? {} : additionalProperties)
    : undefined;
  const item = items && !isList(items) ? structuralNode(items) : undefined;
  const below = [...properties.values(), additional, item];
  return {
    props,
    properties,
    additional,
    items: item,
    keepsUnknown: props["x-kubernetes-preserve-unknown-fields"] === true,
    isEmbedded: props["x-kubernetes-embedded-resource"] === true,
    hasDefaults: hasDefault(props) || below.some((node) => node?.hasDefaults),
    hasRules:
      (props["x-kubernetes-validations"]?.length ?? 0) > 0 || below.some((node) => node?.hasRules),
  };
}

/** Whether the schema has a default. Null does not count. */
export function hasDefault(props: JSONSchemaProps): boolean {
  return props.default !== undefined && props.default !== null;
}

/** Fields that belong to Kubernetes, whatever the schema says. */
export const META_FIELDS: ReadonlySet<string> = new Set(["apiVersion", "kind", "metadata"]);

function isList(
  items: JSONSchemaProps | readonly JSONSchemaProps[],
): items is readonly JSONSchemaProps[] {
  return Array.isArray(items);
}
