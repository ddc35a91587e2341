/**
 * Field selectors (`status.phase!=Running`) for the fields that each kind supports. Grammar and
 * messages are those of apimachinery's `fields.ParseSelector`: terms separated by commas, each with
 * a field, `=`, `==` or `!=`, and a value. In a value, `\` escapes a comma, an equals sign and
 * itself.
 */
import { badRequest, isApiError } from "../api-status.ts";
import type { KubeObject } from "../resource.ts";

export interface SelectableField<S extends KubeObject> {
  readonly name: string;
  /** The value that selectors compare. Empty if the field is missing. */
  read(this: void, object: S): string;
}

/** The part of a kind's definition that field selectors need. */
interface SelectableKind {
  readonly namespaced: boolean;
  readonly selectableFields: readonly SelectableField<KubeObject>[];
}

export const NAME_FIELD: SelectableField<KubeObject> = {
  name: "metadata.name",
  read: ({ metadata }) => metadata.name ?? "",
};
export const NAMESPACE_FIELD: SelectableField<KubeObject> = {
  name: "metadata.namespace",
  read: ({ metadata }) => metadata.namespace ?? "",
};

/**
 * Parses a selector. `read` returns the value of an object's field. Throws `ApiError` BadRequest if
 * the text is malformed or the kind does not support a field.
 */
export function parseFieldSelectorWith<T>(
  kind: SelectableKind,
  text: string,
  read: (object: T, field: SelectableField<KubeObject>) => string,
): (object: T) => boolean {
  const requirements = fieldTerms(text).map(({ name, ...rest }) => ({
    field: fieldOf(kind, name),
    ...rest,
  }));
  return (object) =>
    requirements.every(({ field, value, isEqual }) => (read(object, field) === value) === isEqual);
}

/**
 * The value that the selector requires for the field. Undefined if it requires none, or if the text
 * is malformed.
 */
export function requiredValueOf(text: string, name: string): string | undefined {
  try {
    return fieldTerms(text).find((term) => term.isEqual && term.name === name)?.value;
  } catch (error) {
    if (isApiError(error, "BadRequest")) return undefined;
    throw error;
  }
}

/** Parses a field selector into its terms. Throws `ApiError` BadRequest. */
export function fieldTerms(text: string): readonly SelectorTerm[] {
  const terms = (text.match(TERMS) ?? []).map((term) => term.trim()).filter((term) => term !== "");
  return terms.map((term) => parseTerm(term, text));
}

/** Matches one term, which ends at the next unescaped comma. */
const TERMS = /(?:\\.|[^\\,]|\\$)+/gs;

export interface SelectorTerm {
  readonly name: string;
  readonly value: string;
  readonly isEqual: boolean;
}

function parseTerm(term: string, selector: string): SelectorTerm {
  const match = /^(.*?)(!=|==|=)(.*)/s.exec(term);
  if (!match) throw badRequest(`invalid selector: '${selector}'; can't understand '${term}'`);
  const [, name = "", operator, value = ""] = match;
  return { name, value: unescapeValue(value), isEqual: operator !== "!=" };
}

function unescapeValue(value: string): string {
  return value.replaceAll(/\\(.?)|=/gsu, (sequence: string, char: string | undefined) => {
    if (char === undefined) {
      // The message shows the character's code, as Go's does.
      throw badRequest(
        `invalid field selector: unescaped character in value: ${sequence.charCodeAt(0)}`,
      );
    }
    if (["\\", ",", "="].includes(char)) return char;
    throw badRequest(`invalid field selector: invalid escape sequence: ${sequence}`);
  });
}

function fieldOf(
  { namespaced, selectableFields }: SelectableKind,
  name: string,
): SelectableField<KubeObject> {
  // Kinds without selectable fields of their own always accept metadata.namespace, even if they are
  // cluster-scoped.
  const hasNamespace = namespaced || selectableFields.length === 0;
  const fields = [NAME_FIELD, ...(hasNamespace ? [NAMESPACE_FIELD] : []), ...selectableFields];
  const field = fields.find((one) => one.name === name);
  if (field) return field;
  throw badRequest(
    selectableFields.length === 0
      ? `${JSON.stringify(name)} is not a known field selector: only "metadata.name", "metadata.namespace"`
      : `field label not supported: ${name}`,
  );
}
