/** Creates large custom resource schemas. A real operator's schema can reach a megabyte. */
import type { JSONSchemaProps } from "../structural/json-schema-props.ts";

export interface SchemaSize {
  /** Number of fields per object. */
  readonly width: number;
  /** Depth of nested objects and lists. */
  readonly depth: number;
  /** Number of objects with a CEL rule. */
  readonly rules: number;
}

/** With a width of eight and a depth of four, the schema has a megabyte. */
export function largeSchema({ width, depth, rules }: SchemaSize): JSONSchemaProps {
  const range = { min: { type: "integer" }, max: { type: "integer" } };
  const rule = "!has(self.min) || !has(self.max) || self.min <= self.max";
  const limit: JSONSchemaProps = {
    type: "object",
    properties: range,
    "x-kubernetes-validations": [{ rule, message: "min must not be above max" }],
  };
  const limits = objectSchema(rules, (i) => [`limit${i}`, limit]);
  const parts = fieldOf("parts", { width, depth });
  return {
    type: "object",
    properties: { spec: objectSchema(2, (i) => (i ? ["limits", limits] : ["parts", parts])) },
  };
}

function objectSchema(
  width: number,
  field: (i: number) => readonly [name: string, props: JSONSchemaProps],
): JSONSchemaProps {
  const properties = Object.fromEntries(Array.from({ length: width }, (_, i) => field(i)));
  return { type: "object", properties };
}

function fieldOf(name: string, { width, depth }: Omit<SchemaSize, "rules">): JSONSchemaProps {
  const description = `What whoever keeps such an object wants of ${name}, and what is done where it is left out.`;
  if (depth === 0) return { description, ...SCALARS[name.length % SCALARS.length] };
  const inner = objectSchema(width, (i) => {
    const below = `${name}${i % 2 === 0 ? "Of" : "For"}${i}`;
    return [below, fieldOf(below, { width, depth: depth - 1 })];
  });
  return depth % 2 === 0
    ? { description, ...inner }
    : { description, type: "array", maxItems: 16, items: inner };
}

const SCALARS: readonly JSONSchemaProps[] = [
  { type: "string", maxLength: 63, pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$" },
  { type: "integer", format: "int32", minimum: 0 },
  { type: "string", enum: ["Always", "Never", "Sometimes"], default: "Always" },
  { "x-kubernetes-int-or-string": true },
  { type: "object", additionalProperties: { type: "string" } },
];
