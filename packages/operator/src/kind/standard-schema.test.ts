/** The inputs have the forms that zod 4, valibot 1 and ArkType 2 and 3 write. */
import { expect, it } from "vitest";
import { type StandardSchema, structuralSchema } from "./standard-schema.ts";

type Json = Record<string, unknown>;
type Hooks = Record<string, ((context: Json) => Json | undefined) | undefined>;

/** Imitates a library. `write` returns the JSON schema of the field `a`. */
function convert(write: (hooks: Hooks) => Json, { vendor = "any", json = {} } = {}) {
  const input = ({ libraryOptions = {} }: { target: string; libraryOptions?: Hooks }): Json => ({
    type: "object",
    properties: { a: write(libraryOptions) },
    $defs: { word: { id: "word", type: "string" } },
  });
  const schema = { json, "~standard": { vendor, jsonSchema: { input, output: input } } };
  const warnings: string[] = [];
  const { properties } = structuralSchema(schema satisfies StandardSchema, "spec", (text) =>
    warnings.push(text.replace("kind(): spec.a: the API server ignores ", "")),
  );
  return [properties?.["a"], ...warnings];
}

const TEXT = { type: "string" };
const OBJECT = { type: "object", properties: {} };
const LOOSE = { ...OBJECT, "x-kubernetes-preserve-unknown-fields": true };
const EITHER = { "x-kubernetes-int-or-string": true };
const RULES = { "x-kubernetes-validations": [{ rule: "self != 'x'" }] };

it.each<[Json, Json, ...string[]]>([
  [{ ...OBJECT, additionalProperties: {} }, LOOSE],
  [{ ...OBJECT, additionalProperties: TEXT }, LOOSE, "the type of further fields"],
  [
    { $ref: "#/$defs/word", default: "a" },
    { ...TEXT, default: "a" },
  ],
  [
    {
      default: 80,
      anyOf: [
        { type: "integer", minimum: 1 },
        { ...TEXT, const: "a.b" },
      ],
    },
    { ...EITHER, default: 80, minimum: 1, pattern: "^(?:a\\.b)$" },
  ],
  [{ enum: ["a", 1] }, { ...EITHER, enum: ["a", 1] }],
  [{ enum: [1, 2.5] }, { type: "number", enum: [1, 2.5] }],
  [{ enum: ["a", null] }, { ...TEXT, allOf: [{ enum: ["a"] }], nullable: true }],
  [
    { type: ["string", "null"], default: "a" },
    { ...TEXT, default: "a", nullable: true },
  ],
  [
    { type: "number", minimum: 5, exclusiveMinimum: 1 },
    { type: "number", minimum: 5 },
  ],
  [
    { ...TEXT, ...RULES },
    { ...TEXT, ...RULES },
  ],
  [
    { ...TEXT, pattern: "\\u00e4[(?=][^]" },
    { ...TEXT, pattern: "\\x{00e4}[(?=][\\s\\S]" },
  ],
  [{ ...TEXT, pattern: "^(?!a)" }, TEXT, "a pattern with a look-around or a back reference"],
  [
    { ...TEXT, format: "duration", pattern: "^P" },
    { ...TEXT, pattern: "^P" },
  ],
  [
    { ...TEXT, format: "date-time" },
    { ...TEXT, format: "date-time" },
  ],
  [{ ...TEXT, format: "jwt" }, TEXT, "the format jwt"],
])("converts %j", (written, ...expected) => {
  expect(convert(() => written)).toEqual(expected);
});

const zod = (def: Json): Json => ({ _zod: { def } });

it.each<[string, Json, Json, ...string[]]>([
  ["flags", { checks: [zod({ format: "regex", pattern: /a/i })] }, { pattern: "(?i)a" }],
  ["refine()", { checks: [zod({ check: "custom" })] }, { pattern: "a" }, "refine() or check()"],
  ["catch()", { type: "catch" }, { pattern: "a" }, "catch()"],
  ["coerce", { coerce: true }, { pattern: "a" }, "coerce"],
])("finds zod's %s", (_name, def, schema, ...warnings) => {
  const write = ({ override }: Hooks): Json => {
    const jsonSchema = { ...TEXT, pattern: "a" };
    override?.({ zodSchema: zod(def), jsonSchema });
    return jsonSchema;
  };
  expect(convert(write, { vendor: "zod" })).toEqual([{ ...TEXT, ...schema }, ...warnings]);
});

it("finds valibot's loose objects", () => {
  const write = ({ overrideSchema }: Hooks): Json =>
    overrideSchema?.({ valibotSchema: { type: "loose_object" }, jsonSchema: OBJECT }) ?? OBJECT;
  expect(convert(write, { vendor: "valibot" })).toEqual([LOOSE]);
});

it.each<[Json, Json, ...string[]]>([
  [{ value: { pattern: [{ rule: "a", flags: "i" }] } }, { ...TEXT, pattern: "(?i)a" }],
  [
    { value: "string", default: "a" },
    { ...TEXT, default: "a" },
  ],
  [{ value: { predicate: ["$ark.fn"] } }, TEXT, "narrow()"],
  [{ value: { morphs: ["$ark.fn"] } }, TEXT, "a morph, such as string.trim"],
])("finds ArkType's %j", (field, ...expected) => {
  const json = { optional: [{ key: "a", ...field }] };
  expect(convert(() => TEXT, { vendor: "arktype", json })).toEqual(expected);
});
