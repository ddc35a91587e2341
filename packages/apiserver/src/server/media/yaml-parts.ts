/** Writes YAML in parts. The library needs about a second for the largest object. */
import { KUBERNETES_YAML } from "@sagong/api/codec";
import { encodeUtf8 } from "@sagong/base";
import { stringify } from "yaml";
import { type Tree, TURN } from "./media.ts";

/** Maximum number of values in one part. */
const PART_VALUES = 2_000;
/** Maximum depth of one part, because the library is recursive. */
const PART_LEVELS = 50;
/** A part with the maximum number of values is longer than this. Usual objects are shorter. */
const TURN_FROM_CHARACTERS = 3 * PART_VALUES;

/** Like `yamlParts()`, as UTF-8. Other requests get a turn after each large part. */
export function* yamlBytes(value: Tree | readonly unknown[]): Generator<Uint8Array> {
  for (const part of yamlParts(value)) {
    yield encodeUtf8(part);
    if (part.length >= TURN_FROM_CHARACTERS) yield TURN;
  }
}

/** Yields the YAML text of a non-empty map or list, in parts that are created on demand. */
export function* yamlParts(value: Tree | readonly unknown[], indent = ""): Generator<string> {
  const isList = Array.isArray(value);
  const written = (some: readonly (readonly [string, unknown])[]): string => {
    const part = isList ? some.map(([, item]) => item) : Object.fromEntries(some);
    return indentLines(stringify(part, KUBERNETES_YAML), indent);
  };
  let group: [string, unknown][] = [];
  let values = 0;
  for (const entry of Object.entries(value)) {
    const count = countValues(entry[1], 0);
    if (group.length > 0 && values + count > PART_VALUES) {
      yield written(group);
      [group, values] = [[], 0];
    }
    if (count <= PART_VALUES) {
      group.push(entry);
      values += count;
    } else {
      yield `${written([[entry[0], []]]).slice(0, -" []\n".length)}\n`;
      yield* yamlParts(entry[1] as Tree, `${indent}  `); // Only maps and lists have several values.
    }
  }
  if (group.length > 0) yield written(group);
}

/** Stops counting above `PART_VALUES`. */
function countValues(value: unknown, depth: number): number {
  if (typeof value !== "object" || value === null) return 1;
  if (depth > PART_LEVELS) return Infinity;
  let count = 1;
  // `Object.values()` is several times slower than `Object.keys()` for a large map.
  if (!Array.isArray(value) && Object.keys(value).length > PART_VALUES) return Infinity;
  for (const inner of Array.isArray(value) ? value : Object.values(value)) {
    count += countValues(inner, depth + 1);
    if (count > PART_VALUES) break;
  }
  return count;
}

function indentLines(text: string, indent: string): string {
  return indent === "" ? text : indent + text.replaceAll(/\n(?=[^\n])/g, `\n${indent}`);
}
