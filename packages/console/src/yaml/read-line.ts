/** One line of a YAML text in block style: `  - name: web # comment`. Pure. */
export interface YamlLine {
  /** Column of each `-` that begins a list item. */
  readonly dashes: readonly number[];
  /** Column of the text after the dashes, or the end of the line if there is no text. */
  readonly column: number;
  /** Name of the field, if the line has one. */
  readonly field?: string | undefined;
  /** Column of the colon after the field name, or -1 if the line has no field. */
  readonly colon: number;
  /** The field's value, or the whole text if the line has no field. */
  readonly value: string;
  readonly valueColumn: number;
  /** Undefined if the line has no comment. */
  readonly commentColumn?: number | undefined;
}

/**
 * An unclosed quote ends at the end of the line. An apostrophe inside a word does not start a
 * quote.
 */
const QUOTED_OR_COMMENT = /(?<!\w)(?:"(?:[^"\\]|\\.)*(?:"|$)|'(?:[^']|'')*(?:'|$))|(?<=^|\s)#/g;
const FIELD = /^("(?:[^"\\]|\\.)*"|'(?:[^']|'')*'|[^\s"'#[\]{},&*!|>%@`].*?)\s*:(?=\s|$)/;

export function readLine(text: string): YamlLine {
  const commentColumn = commentColumnOf(text);
  const code = text.slice(0, commentColumn).trimEnd();
  const dashes: number[] = [];
  let column = indentOf(text);
  while (/^-(?:\s|$)/.test(code.slice(column))) {
    dashes.push(column);
    column = indentOf(text, column + 1);
  }
  const content = code.slice(column);
  const [named = "", name] = FIELD.exec(content) ?? [];
  const valueColumn = name === undefined ? column : indentOf(text, column + named.length);
  return {
    dashes,
    column,
    field: name?.replace(/^(["'])(.*)\1$/, "$2"),
    colon: column + named.length - 1,
    value: code.slice(valueColumn),
    valueColumn,
    commentColumn,
  };
}

function commentColumnOf(text: string): number | undefined {
  if (!text.includes("#")) return undefined;
  return [...text.matchAll(QUOTED_OR_COMMENT)].find(([found]) => found === "#")?.index;
}

/** Column of the first non-space character at or after `start`. */
export function indentOf(text: string, start = 0): number {
  let column = start;
  while (text[column] === " ") column++;
  return column;
}
