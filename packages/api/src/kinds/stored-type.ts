/** The type used to complete and check stored objects. Undefined if the schema does not have it. */
import type { Schema } from "../schema/schema.ts";
import type { KindDefinition } from "./kind-definition.ts";

export function storedTypeName(schema: Schema, kind: KindDefinition): string | undefined {
  const { typeName, form } = kind.storage;
  return typeName ?? schema.typeNameOf(form?.kind ?? kind);
}
