/**
 * Asks a schema library for its JSON schema. Each library silently leaves out some of what a schema
 * means. This file adds such parts, or marks them as unchecked. It looks at the libraries' own
 * descriptions of a schema, and imports none of them. Pure.
 */
import { equalTrees, type Tree } from "@sagong/api/codec";
import { isRecord } from "@sagong/base";
import { withFlags } from "./go-pattern.ts";
import type { StandardSchema } from "./standard-schema.ts";

/** Keyword that lists what the JSON schema of a field cannot express. */
export const UNCHECKED = "x-sagong-unchecked";

type JsonSchema = Record<string, unknown>;

/** Throws the library's error if it cannot write the schema. */
export function librarySchema(schema: StandardSchema): Tree {
  const standard = schema["~standard"];
  const vendor = "vendor" in standard ? standard.vendor : undefined;
  const plain = { target: "draft-2020-12" } as const;
  standard.jsonSchema.output(plain); // Throws if values are transformed, which an API server cannot do.
  const hooks = vendor === "zod" ? ZOD_HOOKS : vendor === "valibot" ? VALIBOT_HOOKS : {};
  const options = { ...plain, libraryOptions: hooks };
  const written = standard.jsonSchema.input(options);
  if (vendor !== "arktype" || !("json" in schema)) return written;
  return completeArkType(written, schema.json);
}

const ZOD_HOOKS = {
  override: ({ zodSchema, jsonSchema }: { zodSchema: unknown; jsonSchema: JsonSchema }): void =>
    void Object.assign(jsonSchema, completeZod(jsonSchema, zodDefinition(zodSchema))),
};

const ZOD_FUNCTIONS: Readonly<Record<string, string>> = {
  custom: "refine() or check()",
  overwrite: "a change of the value, such as trim()",
  catch: "catch()",
  pipe: "pipe() or preprocess()",
};

function completeZod(written: JsonSchema, definition: Tree): JsonSchema {
  let schema = written;
  for (const part of [definition, ...listOf(definition["checks"]).map(zodDefinition)]) {
    const { check, type, pattern, format } = part;
    const name = ZOD_FUNCTIONS[String(check ?? type)];
    if (name !== undefined) schema = markUnchecked(schema, name);
    if (format === "regex" && isRegExp(pattern)) {
      schema = withPattern(schema, pattern.source, pattern.flags);
    }
    if (format === "url" && (part["protocol"] ?? part["hostname"])) {
      schema = markUnchecked(schema, "the protocol or host name of a URL");
    }
  }
  if (definition["coerce"] === true) schema = markUnchecked(schema, "coerce");
  // Each read of this field calls the author's function.
  const [one, other] = [definition["defaultValue"], definition["defaultValue"]];
  return equalTrees(one, other) ? schema : markUnchecked(schema, "a default that varies");
}

function zodDefinition(schema: unknown): Tree {
  const { _zod: internals } = schema as { _zod?: { def?: Tree } }; // Documented for authors of libraries.
  return internals?.def ?? {};
}

const VALIBOT_HOOKS = {
  overrideSchema: (context: { valibotSchema: Tree; jsonSchema: JsonSchema }): JsonSchema => {
    const { valibotSchema: source, jsonSchema } = context;
    const schema = "fallback" in source ? markUnchecked(jsonSchema, "fallback()") : jsonSchema;
    if (source["type"] === "loose_object") return { ...schema, additionalProperties: true };
    // valibot replaces null with the default. An API server does so if the field is not nullable.
    const isNullable = source["type"] === "nullable" || source["type"] === "nullish";
    if (!isNullable || (schema["default"] ?? null) === null) return schema;
    return { ...schema, anyOf: listOf(schema["anyOf"]).slice(0, 1) };
  },
};

/** `node` is the part of the type's `json` that describes the same value as `written`. */
function completeArkType(written: JsonSchema, node: unknown): JsonSchema {
  if (Array.isArray(node)) return node.reduce(completeArkType, written);
  if (node === "object") return { ...written, additionalProperties: true };
  if (typeof node === "string" && /^[A-Z]/.test(node) && node !== "Array") {
    return markUnchecked(written, `the class ${node}`);
  }
  if (!isRecord(node)) return written;
  if ("branches" in node) return completeArkType(written, node["branches"]);
  let schema = "morphs" in node ? markUnchecked(written, "a morph, such as string.trim") : written;
  const hasNoSchema = (one: unknown): boolean =>
    !isRecord(one) || !isRecord(one["meta"]) || !("jsonSchema" in one["meta"]);
  if (listOf(node["predicate"]).some(hasNoSchema)) schema = markUnchecked(schema, "narrow()");
  const { anyOf } = schema;
  if (!Array.isArray(anyOf)) return completeArkTypeCase(schema, node);
  return { ...schema, anyOf: anyOf.filter(isRecord).map((one) => completeArkTypeCase(one, node)) };
}

/** Completes a schema that is no union. Parts of `node` for other types have no effect. */
function completeArkTypeCase(written: JsonSchema, node: Tree): JsonSchema {
  let schema = { ...written };
  const { type, properties, items, additionalProperties: values } = written;
  for (const { rule, flags } of listOf(node["pattern"]).filter(isRecord)) {
    if (type !== "string" || typeof flags !== "string") continue;
    schema = withPattern(schema, String(rule), flags);
  }
  if (isRecord(items)) schema["items"] = completeArkType(items, node["sequence"]);
  if (isRecord(values)) {
    const indexed = listOf(node["index"]).filter(isRecord);
    schema["additionalProperties"] = completeArkType(values, indexed[0]?.["value"]);
  }
  if (!isRecord(properties)) return schema;
  const fields = new Map(Object.entries(properties));
  for (const field of [...listOf(node["required"]), ...listOf(node["optional"])].filter(isRecord)) {
    const name = String(field["key"]);
    const inner = fields.get(name);
    if (isRecord(inner)) fields.set(name, completeArkTypeField(inner, field));
  }
  return { ...schema, properties: Object.fromEntries(fields) };
}

/** ArkType 2 writes no defaults. Its `json` has those that are no functions. */
function completeArkTypeField(written: JsonSchema, field: Tree): JsonSchema {
  const schema = completeArkType(written, field["value"]);
  if (!("default" in field) || "default" in schema) return schema;
  const { default: value } = field;
  const isFunction = typeof value === "string" && value.startsWith("$ark.");
  return isFunction
    ? markUnchecked(schema, "a default from a function")
    : { ...schema, default: value };
}

/** Adds a pattern that has flags, and removes the same pattern without them. */
function withPattern(schema: JsonSchema, source: string, flags: string): JsonSchema {
  const pattern = withFlags(source, flags);
  if (pattern === source) return schema;
  const isOther = (one: unknown): boolean => one !== undefined && one !== source && one !== pattern;
  const others = listOf(schema["allOf"]).filter((one) => !isRecord(one) || isOther(one["pattern"]));
  if (isOther(schema["pattern"])) others.push({ pattern: schema["pattern"] });
  return { ...schema, pattern, allOf: others };
}

function markUnchecked(schema: JsonSchema, what: string): JsonSchema {
  return { ...schema, [UNCHECKED]: [...listOf(schema[UNCHECKED]), what] };
}

export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** `instanceof` would miss a pattern from Jest's sandbox. */
function isRegExp(value: unknown): value is RegExp {
  return Object.prototype.toString.call(value) === "[object RegExp]";
}
