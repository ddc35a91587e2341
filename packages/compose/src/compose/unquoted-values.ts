/**
 * Handles unquoted scalars that Compose reads as booleans, numbers or dates. Compose passes `1.10`
 * to a program as `1.1`, and `0755` as `493`. We keep the original text, and warn. Pure.
 */
import { memberPath } from "../source/fields.ts";
import type { Remarks } from "../source/remarks.ts";
import {
  entryOf,
  isSourceList,
  isSourceMap,
  mapEntries,
  type SourceDocument,
  type SourcePath,
  type SourceTree,
} from "../source/source-tree.ts";

const BOOLEAN = /^(?:true|True|TRUE|false|False|FALSE)$/;
const NUMBER = /^[-+]?(?:0x[\da-f]+|0o[0-7]+|0b[01]+|(?:\.\d+|\d+(?:\.\d*)?)(?:e[-+]?\d+)?)$/i;
const DATE = /^\d{4}-\d\d?-\d\d?(?:[Tt ]\d\d?:\d\d?:\d\d?(?:\.\d+)?(?:Z|[-+]\d\d:\d\d)?)?$/;

// These patterns match the path below a service.
const FREE_TEXT = /(?:^|\.)(?:annotations|args|environment|labels|options|sysctls)\.(?!\d+$)/;
const FILE_MODE = /^(?:configs|secrets)\.\d+\.mode$/;
const ONLY_TEXT =
  /^(?:container_name|cpuset|hostname|image|restart|stop_grace_period|stop_signal|user|working_dir|healthcheck\.(?:interval|start_period|timeout)|(?:command|entrypoint|environment|healthcheck\.test|profiles|volumes)\.\d+)$/;

/** The document's tree, in which booleans and file modes have one spelling. */
export function readUnquotedValues(document: SourceDocument, remarks: Remarks): SourceTree {
  const changes = new Map<string, string>();
  for (const path of document.unquoted) {
    const text = valueAt(document.tree, path);
    const isVersion = path.length === 1 && path[0] === "version";
    if (
      !(path[0] === "services" || isVersion) ||
      typeof text !== "string" ||
      !isNonStringScalar(text)
    )
      continue;
    const field = path.slice(2).join(".");
    const warn = (why: string): void =>
      remarks.addWarning(pathText(path), `${why}: put it in quotes`);
    if (isVersion || ONLY_TEXT.test(field))
      warn(`is ${text}, which Compose refuses because it expects a text`);
    else if (BOOLEAN.test(text)) changes.set(JSON.stringify(path), text.toLowerCase());
    else if (FILE_MODE.test(field) && /^[1-9]\d*$/.test(text))
      changes.set(JSON.stringify(path), `0${Number(text).toString(8)}`);
    else if (FREE_TEXT.test(field) && !keepsSpelling(text))
      warn("is passed on as written, but Compose reads it as a number or date and respells it");
  }
  return withChanges(document.tree, [], changes);
}

function isNonStringScalar(text: string): boolean {
  if (!/^[-+.\d]/.test(text)) return BOOLEAN.test(text);
  return DATE.test(text) || NUMBER.test(text.replaceAll("_", ""));
}

/** Whether Compose prints the number as it is written. It prints large fractions with an exponent. */
function keepsSpelling(text: string): boolean {
  if (/^(?:0|-?[1-9]\d{0,18})$/.test(text)) return true;
  const size = Math.abs(Number(text));
  return String(Number(text)) === text && size >= 1e-4 && size < 1e6;
}

function valueAt(tree: SourceTree | undefined, path: SourcePath): SourceTree | undefined {
  return path.reduce((inner, key) => {
    if (isSourceList(inner)) return inner[Number(key)];
    return isSourceMap(inner) ? entryOf(inner, String(key)) : undefined;
  }, tree);
}

/** `changes` maps JSON-encoded paths to the new texts. */
function withChanges(
  tree: SourceTree,
  path: SourcePath,
  changes: ReadonlyMap<string, string>,
): SourceTree {
  const inner = (value: SourceTree, key: string | number): SourceTree =>
    withChanges(value, [...path, key], changes);
  if (isSourceList(tree)) return tree.map(inner);
  return isSourceMap(tree) ? mapEntries(tree, inner) : (changes.get(JSON.stringify(path)) ?? tree);
}

function pathText(path: SourcePath): string {
  return path.reduce<string>(
    (text, key) => (typeof key === "number" ? `${text}[${key}]` : memberPath(text, key)),
    "",
  );
}
