/**
 * Writes YAML like kubectl: fields sorted by name, lists not indented, multi-line texts as blocks.
 * Texts that would otherwise be read as another type get double quotes. Texts that cannot be
 * written plain for other reasons get single quotes. Pure.
 */
import { sortFields, withExactStrings } from "@sagong/api/codec";
import { escapeLine, isRecord } from "@sagong/base";
import { Document, isScalar, Scalar, Schema, type ToStringOptions, visit } from "yaml";

/** YAML with a final newline. */
export function yamlText(value: unknown): string {
  return documentOf(sortFields(value)).toString({ ...STYLE, indentSeq: false });
}

/**
 * Formats YAML as a person would write it: fields in their given order, indented lists, and a
 * comment at the top.
 */
export function formatReadableYaml(value: unknown, comment: string): string {
  const document = documentOf(value);
  visit(document, {
    // Inside brackets, Kubernetes' parser treats `:` and `?` in an unquoted string as map syntax.
    Seq: (_key, node) => {
      const scalars = node.items.filter(isScalar);
      node.flow =
        scalars.length === node.items.length && isShort(scalars.map(({ value }) => value));
      for (const item of node.flow ? scalars : [])
        if (typeof item.value === "string" && /[:?]/.test(item.value))
          item.type = Scalar.QUOTE_DOUBLE;
    },
  });
  if (comment !== "" && document.contents) {
    document.contents.commentBefore = comment
      .split("\n")
      .map((line) => ` ${escapeLine(line)}`)
      .join("\n");
  }
  return document.toString(STYLE);
}

/** Maximum length of a list that is written on one line: `[sh, -c, "exit 1"]`. */
const SHORT_LIST = 60;

function isShort(values: readonly unknown[]): boolean {
  const text = values.join(", ");
  return text.length <= SHORT_LIST && !text.includes("\n");
}

const STYLE: ToStringOptions = {
  lineWidth: 0,
  singleQuote: true,
  blockQuote: "literal",
  flowCollectionPadding: false,
};

function documentOf(value: unknown): Document {
  const document = new Document(value, {
    aliasDuplicateObjects: false,
    customTags: withExactStrings,
  });
  visit(document, {
    Scalar: (_key, node) => {
      if (typeof node.value === "string" && needsQuotes(node.value))
        node.type = Scalar.QUOTE_DOUBLE;
    },
  });
  return document;
}

/** The plain texts that are no strings in YAML 1.1: null, booleans, numbers, times, and `<<`. */
const YAML_1_1_FORMS = new Schema({ schema: "yaml-1.1" }).tags.flatMap(({ test }) => test ?? []);

/** Matches numbers as Go parses them. Kubernetes' parser removes all underscores first. */
const GO_NUMBER =
  /^[-+]?(?:0x[\da-f]+|0o[0-7]+|0b[-+]?[01]+|(?:\.\d+|\d+(?:\.\d*)?)(?:e[-+]?\d+)?)$/i;

/** Whether YAML 1.1, which Kubernetes' tools use, would read the plain text as another type: yes, 010, 1:30. */
function needsQuotes(text: string): boolean {
  if (/^[-+.\d]/.test(text) && GO_NUMBER.test(text.replaceAll("_", ""))) return true;
  return YAML_1_1_FORMS.some((form) => form.test(text));
}

/** Removes managedFields, which users do not read. */
export function withoutManagedFields(object: unknown): unknown {
  if (!isRecord(object)) return object;
  const { metadata, items } = object;
  if (Array.isArray(items)) return { ...object, items: items.map(withoutManagedFields) };
  if (!isRecord(metadata) || metadata["managedFields"] === undefined) return object;
  const { managedFields: _managedFields, ...rest } = metadata;
  return { ...object, metadata: rest };
}
