/** The output of `explain` for a type or one of its fields, with kubectl's layout. Pure. */
import { apiVersionOf } from "@sagong/api";
import {
  elementOf,
  type GroupVersionKind,
  resolveReference,
  schemaOfKind,
  type TypeDocument,
  type TypeSchema,
  typeText,
} from "@sagong/api/openapi";
import { CommandError } from "@sagong/client/session";

export interface ExplainTarget {
  readonly kind: GroupVersionKind;
  /** Path from the object to the field: `["spec", "containers"]`. */
  readonly path: readonly string[];
  /** Whether to print all nested fields, without descriptions. */
  readonly isRecursive: boolean;
}

const LINE_CHARACTERS = 80;
const INDENT = "    ";
const NO_DESCRIPTION = "<no description>";
/** Maximum depth, because types may contain themselves (JSONSchemaProps). */
const MAX_DEPTH = 24;

/** Throws `CommandError` if the kind or the field does not exist. */
export function explainType(
  document: TypeDocument,
  { kind, path, isRecursive }: ExplainTarget,
): string {
  const found = fieldAt(document, kind, path);
  const { description } = resolveReference(document, found);
  const fields = Object.entries(elementOf(document, found).properties ?? {});
  const required = elementOf(document, found).required ?? [];
  const name = path.at(-1);
  return [
    ...(kind.group === "" ? [] : [`GROUP:      ${kind.group}`]),
    `KIND:       ${kind.kind}`,
    `VERSION:    ${kind.version}`,
    "",
    ...(name === undefined ? [] : [`FIELD: ${name} <${typeText(document, found)}>`]),
    ...enumLines(resolveReference(document, found)),
    ...(name === undefined ? [] : ["", ""]),
    "DESCRIPTION:",
    ...(description === undefined ? [`${INDENT}<empty>`] : [...wrapText(description), INDENT]),
    ...(fields.length === 0 ? [] : ["FIELDS:"]),
    ...(isRecursive
      ? fieldTreeLines(document, found, { depth: 1, within: [] })
      : fields.flatMap(([field, schema]) => [
          fieldLine(document, { field, schema, required, depth: 1 }),
          ...enumLine(resolveReference(document, schema)),
          ...wrapText(resolveReference(document, schema).description ?? NO_DESCRIPTION),
          "",
        ])),
    "",
    "",
  ].join("\n");
}

/** The facts of `explainType`, for `-o json`. */
export function explainAsData(
  document: TypeDocument,
  { kind, path, isRecursive }: ExplainTarget,
): object {
  const factsOf = (schema: TypeSchema, within: readonly unknown[]): object => {
    const { description, enum: values } = resolveReference(document, schema);
    const { properties = {}, required = [] } = elementOf(document, schema);
    const depthMax = isRecursive ? MAX_DEPTH : 1;
    const hasFields = within.length < depthMax && !within.includes(properties);
    const fields = Object.entries(hasFields ? properties : {}).map(([name, inner]) => ({
      name,
      required: required.includes(name),
      ...factsOf(inner, [...within, properties]),
    }));
    const type = typeText(document, schema);
    return { type, description, enum: values, fields: fields.length > 0 ? fields : undefined };
  };
  const facts = factsOf(fieldAt(document, kind, path), []);
  return { apiVersion: apiVersionOf(kind), kind: kind.kind, path, ...facts };
}

function fieldAt(
  document: TypeDocument,
  kind: GroupVersionKind,
  path: readonly string[],
): TypeSchema {
  const root = schemaOfKind(document, kind);
  if (!root) throw new CommandError(`GVR (${apiVersionOf(kind)}) not found in OpenAPI schema`);
  let found = root;
  for (const field of path) {
    const next = elementOf(document, found).properties?.[field];
    if (!next) throw new CommandError(`field "${field}" does not exist`);
    found = next;
  }
  return found;
}

interface FieldLine {
  readonly field: string;
  readonly schema: TypeSchema;
  readonly required: readonly string[];
  readonly depth: number;
}

function fieldLine(document: TypeDocument, { field, schema, required, depth }: FieldLine): string {
  const mark = required.includes(field) ? " -required-" : "";
  return `${"  ".repeat(depth)}${field}\t<${typeText(document, schema)}>${mark}`;
}

function fieldTreeLines(
  document: TypeDocument,
  schema: TypeSchema,
  { depth, within }: { readonly depth: number; readonly within: readonly unknown[] },
): string[] {
  const { properties = {}, required = [] } = elementOf(document, schema);
  if (within.includes(properties) || depth > MAX_DEPTH) return [];
  return Object.entries(properties).flatMap(([field, inner]) => [
    fieldLine(document, { field, schema: inner, required, depth }),
    ...fieldTreeLines(document, inner, { depth: depth + 1, within: [...within, properties] }),
  ]);
}

function enumLines({ enum: values = [] }: TypeSchema): string[] {
  return values.length === 0 ? [] : ["ENUM:", ...values.map((value) => `${INDENT}${value}`)];
}

function enumLine({ enum: values = [] }: TypeSchema): string[] {
  return values.length === 0 ? [] : [`  enum: ${values.join(", ")}`];
}

/** Wraps and indents text. Paragraphs stay separate. */
function wrapText(text: string): string[] {
  return text.split("\n").flatMap((paragraph) => {
    const lines = [INDENT];
    for (const word of paragraph.split(/\s+/).filter((one) => one !== "")) {
      const last = lines.at(-1) ?? "";
      if (last === INDENT) lines[lines.length - 1] = `${INDENT}${word}`;
      else if (last.length + 1 + word.length <= LINE_CHARACTERS)
        lines[lines.length - 1] = `${last} ${word}`;
      else lines.push(`${INDENT}${word}`);
    }
    return lines;
  });
}
