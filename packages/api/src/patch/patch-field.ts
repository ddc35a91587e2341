/** Properties of a field that determine how strategic merge patches are created and applied. */
import type { FieldFacts, Schema, TypeRef } from "../schema/schema.ts";

export interface PatchField {
  /** The type of the field, or of its items if it is a list. */
  readonly type: TypeRef | undefined;
  /** Default: maps are merged, lists are replaced. */
  readonly strategy: "merge" | "replace" | undefined;
  /**
   * True if a patch must list all fields to keep. This lets one member of a union replace another.
   */
  readonly retainsKeys: boolean;
  /** The field that identifies the items of a merged list. Undefined for lists of scalars. */
  readonly mergeKey: string | undefined;
}

/** The properties of a struct's field, or of a map's value. */
export function patchFieldOf(
  schema: Schema | undefined,
  type: TypeRef | undefined,
  key: string,
): PatchField {
  const facts = factsOf(schema, type, key);
  const own = facts?.type;
  const strategies = facts?.patchStrategy?.split(",") ?? [];
  return {
    type: typeof own === "object" && 0 in own ? own[0] : own,
    strategy: (["merge", "replace"] as const).find((one) => strategies.includes(one)),
    retainsKeys: strategies.includes("retainKeys"),
    mergeKey: facts?.patchMergeKey,
  };
}

function factsOf(
  schema: Schema | undefined,
  type: TypeRef | undefined,
  key: string,
): FieldFacts | undefined {
  if (typeof type === "string") return schema?.typeOf(type)?.fields?.[key];
  return type !== undefined && "*" in type ? { type: type["*"] } : undefined;
}
