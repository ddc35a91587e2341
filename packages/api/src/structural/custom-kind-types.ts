/** Exposes a custom kind as CEL types, for the type checks of admission policies. */
import type { TypeProvider } from "../cel/language/environment.ts";
import { structType } from "../cel/language/types.ts";
import { declaredSchema, schemaTypeProvider } from "./declared-schema.ts";
import type { JSONSchemaProps } from "./json-schema-props.ts";
import { structuralNode } from "./structural-node.ts";

const OBJECT_META = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";

/**
 * Adds the kind to the types in `known`, as the type `name`. Policies see all of an object's
 * metadata, unlike the rules in a schema. Undefined if expressions cannot see the schema.
 */
export function customKindTypes(
  name: string,
  props: JSONSchemaProps,
  known: TypeProvider,
): TypeProvider | undefined {
  const root = declaredSchema(structuralNode(props), name, true);
  if (root?.type.kind !== "struct") return undefined;
  const own = schemaTypeProvider(root);
  return {
    ...known,
    find: (type) => own.find(type) ?? known.find(type),
    fieldType: (type, field) =>
      type === name && field === "metadata"
        ? structType(OBJECT_META)
        : (own.fieldType(type, field) ?? known.fieldType(type, field)),
  };
}
