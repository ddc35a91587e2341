import { applyDefaults } from "@sagong/apiserver/storage";
import { isRecord } from "@sagong/base";
import { expect, it } from "vitest";
import { loadSchema } from "../load-schema.ts";
import type { KubeObject } from "../resource.ts";
import { isListType, type TypeRef } from "../schema/schema.ts";
import { BUILT_IN_KINDS } from "./built-in-kinds.ts";
import { storedTypeName } from "./stored-type.ts";

const schema = loadSchema();

it("defaults set only fields that the schema has", () => {
  const unknown = BUILT_IN_KINDS.flatMap((kind) => {
    if (!("storage" in kind)) return [];
    const type = storedTypeName(schema, kind) ?? "";
    const object = skeletonOf(type, []) as KubeObject | undefined;
    return object ? unknownFields(applyDefaults(schema, kind, object), type, kind.kind) : [];
  });
  expect(unknown).toEqual([]);
});

/** Returns a value with all nested objects, and without any scalar. */
function skeletonOf(type: TypeRef, above: readonly string[]): unknown {
  if (isListType(type)) return [skeletonOf(type[0], above) ?? []].flat();
  if (typeof type !== "string" || above.includes(type)) return undefined;
  const { fields } = schema.typeOf(type) ?? {};
  if (!fields) return undefined;
  return Object.fromEntries(
    Object.entries(fields)
      .map(([name, field]) => [name, skeletonOf(field.type, [...above, type])])
      .filter(([, value]) => value !== undefined),
  );
}

function unknownFields(value: unknown, type: TypeRef, path: string): readonly string[] {
  if (isListType(type)) return [value].flat().flatMap((item) => unknownFields(item, type[0], path));
  const fields = typeof type === "string" ? schema.typeOf(type)?.fields : undefined;
  if (!fields || !isRecord(value)) return [];
  return Object.entries(value).flatMap(([name, inner]) => {
    const field = fields[name];
    return field ? unknownFields(inner, field.type, `${path}.${name}`) : `${path}.${name}`;
  });
}
