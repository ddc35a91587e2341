/**
 * Determines the context of a position in a YAML text, for editor help. The text may be incomplete,
 * so it is read line by line, upwards from the position. Supports block style, which Kubernetes'
 * tools write. Pure.
 */
import { ITEM } from "../protocol/schema.ts";
import { indentOf, readLine, type YamlLine } from "./read-line.ts";

export interface YamlPosition {
  /** Path to the map or list item around the position: `["spec", "containers", "[]"]`. */
  readonly parent: readonly string[];
  /** Field whose name or value is at the position. Undefined in a line without a name. */
  readonly field?: string | undefined;
  /** The kind of input allowed here. `entry` means a field name, or the whole value of `parent`. */
  readonly expects: "entry" | "value" | "nothing";
  /** Start offset of the word that is being typed. */
  readonly from: number;
  /** The column in which the enclosing map's field names start. */
  readonly column: number;
  /** Names that the map has already. */
  readonly siblings: readonly string[];
}

/** Returns undefined in comments and in flow style (`{a: 1}`). */
export function findPosition(text: string, position: number): YamlPosition | undefined {
  const start = text.slice(0, position).lastIndexOf("\n") + 1;
  const above = text.slice(0, start).split("\n").slice(0, -1);
  const [here = "", ...below] = text.slice(start).split("\n");
  const line = readLine(here);
  const cursor = position - start;
  if (line.commentColumn !== undefined && cursor > line.commentColumn) return undefined;
  const { field, value, dashes } = line;
  const isEmpty = field === undefined && value === "";
  // On an empty line, the cursor decides which map is meant.
  const column = isEmpty ? Math.max(cursor, (dashes.at(-1) ?? -2) + 2) : line.column;
  const around = findEnclosingContext(above, dashes, column);
  if (!around) return undefined;
  const place = {
    parent: around.path,
    column,
    siblings: around.isText ? [] : [...around.siblings, ...siblingsBelow(below, column)],
  };
  if (around.isText) return { ...place, expects: "nothing", from: position };
  if (field === undefined) {
    if (isFlow(value)) return undefined;
    return { ...place, expects: cursor < column ? "nothing" : "entry", from: start + column };
  }
  // A value begins after the colon and a space.
  if (cursor < line.colon + 2) return { ...place, field, expects: "nothing", from: position };
  if (isFlow(value)) return undefined;
  const expects = isBlockText(value) ? "nothing" : "value";
  return { ...place, field, expects, from: Math.min(position, start + line.valueColumn) };
}

/** Path to the innermost named field at a position. Empty outside all fields. */
export function pathOfField({ parent, field }: YamlPosition): readonly string[] {
  if (field !== undefined) return [...parent, field];
  return parent.slice(0, parent.findLastIndex((step) => step !== ITEM) + 1);
}

interface YamlContext {
  readonly path: readonly string[];
  readonly siblings: readonly string[];
  /** Whether the position is inside a text of several lines (`|`, `>`). */
  readonly isText: boolean;
}

/**
 * Follows the indentation upwards. `dashes` are the list dashes before the position on the same
 * line.
 */
function findEnclosingContext(
  above: readonly string[],
  dashes: readonly number[],
  column: number,
): YamlContext | undefined {
  const path: string[] = [];
  const siblings: string[] = [];
  let isText = false;
  let at = column;
  let isItem = false;
  const leaveItems = (columns: readonly number[]): void => {
    for (const dash of columns.toReversed()) {
      if (dash >= at) continue;
      path.unshift(ITEM);
      at = dash;
      isItem = true;
    }
  };
  leaveItems(dashes);
  for (let index = above.length - 1; index >= 0; index--) {
    if (at === 0 && !isItem && path.length > 0) break;
    const text = above[index] ?? "";
    if (indentOf(text) > at) continue; // Inside a field above. Texts can have many such lines.
    const line = readLine(text);
    const isField = line.field !== undefined;
    const start = isField ? line.column : (line.dashes.at(-1) ?? line.column);
    // A list may be in the same column as the field that it belongs to.
    const isParent = start < at || (isItem && isField && start === at);
    if (isParent && isBlockText(line.value)) {
      isText = true;
      path.length = siblings.length = 0; // They were found in the text.
    } else if (isParent && isFlow(line.value)) return undefined;
    if (line.field !== undefined && isParent) {
      path.unshift(line.field);
      at = line.column;
      isItem = false;
    } else if (line.field !== undefined && line.column === at && path.length === 0) {
      siblings.unshift(line.field);
    }
    leaveItems(line.dashes);
  }
  return { path, siblings, isText };
}

function siblingsBelow(below: readonly string[], column: number): readonly string[] {
  const siblings: string[] = [];
  for (const text of below) {
    if (indentOf(text) > column) continue;
    const line = readLine(text);
    if (isBlank(line)) continue;
    if ((line.dashes[0] ?? line.column) < column) break;
    if (line.field !== undefined && line.column === column) siblings.push(line.field);
  }
  return siblings;
}

function isBlank({ dashes, field, value }: YamlLine): boolean {
  return dashes.length === 0 && field === undefined && value === "";
}

function isFlow(value: string): boolean {
  return /^[[{]/.test(value);
}

function isBlockText(value: string): boolean {
  return /^[|>]/.test(value);
}
