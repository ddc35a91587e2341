/**
 * Reads the fields of a map with their expected types. An error names the field, its value and the
 * expected type. Fields that were never read are reported at the end, so that nothing is lost
 * silently.
 */
import { didYouMean } from "@sagong/base";
import { ImportError } from "./import-error.ts";
import type { Remarks } from "./remarks.ts";
import {
  entryOf,
  isSourceList,
  isSourceMap,
  type SourceMap,
  type SourceTree,
} from "./source-tree.ts";

export class Fields {
  readonly path: string;
  readonly remarks: Remarks;
  readonly #map: SourceMap;
  readonly #read = new Set<string>();
  /**
   * Cached readers for nested maps. All callers share them, so a field that any caller reads counts
   * as read.
   */
  readonly #inner = new Map<string, Fields>();

  /** A null `tree` means no fields. */
  constructor(tree: SourceTree | undefined, path: string, remarks: Remarks) {
    if (tree !== undefined && tree !== null && !isSourceMap(tree)) {
      throw unexpectedValueError(path, tree, "a map");
    }
    this.#map = tree ?? {};
    this.path = path;
    this.remarks = remarks;
  }

  get keys(): readonly string[] {
    return Object.keys(this.#map);
  }

  /** Path of a field. */
  at(key: string): string {
    return memberPath(this.path, key);
  }

  /** Undefined if the field is missing or null. */
  tree(key: string): SourceTree | undefined {
    this.#read.add(key);
    return entryOf(this.#map, key) ?? undefined;
  }

  text(key: string): string | undefined {
    return this.#scalar(key, "a text");
  }

  number(key: string): number | undefined {
    const text = this.#scalar(key, "a number");
    if (text === undefined || text === "") return undefined;
    const value = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$/i.test(text)
      ? Number(text)
      : Number.NaN;
    if (Number.isFinite(value)) return value;
    throw unexpectedValueError(this.at(key), text, "a number");
  }

  /** A non-negative integer. */
  integer(key: string): number | undefined {
    const value = this.number(key);
    if (value === undefined || (Number.isSafeInteger(value) && value >= 0)) return value;
    throw unexpectedValueError(this.at(key), String(value), "a whole number");
  }

  flag(key: string): boolean | undefined {
    const text = this.#scalar(key, "true or false");
    if (text === undefined || text === "") return undefined;
    if (/^(?:true|yes|on|y|1)$/i.test(text)) return true;
    if (/^(?:false|no|off|n|0)$/i.test(text)) return false;
    throw unexpectedValueError(this.at(key), text, "true or false");
  }

  /** A list of texts. A single text counts as a list with one element. */
  texts(key: string): readonly string[] {
    const tree = this.tree(key);
    if (tree === undefined) return [];
    if (typeof tree === "string") return [tree];
    return this.list(key).map((item, index) => {
      if (typeof item === "string") return item;
      throw unexpectedValueError(`${this.at(key)}[${index}]`, item, "a text");
    });
  }

  list(key: string): readonly SourceTree[] {
    const tree = this.tree(key) ?? [];
    if (isSourceList(tree)) return tree;
    throw unexpectedValueError(this.at(key), tree, "a list");
  }

  /** Texts by name. Null for a name without a value. */
  pairs(key: string): Readonly<Record<string, string | null>> {
    const fields = this.fields(key);
    const pairs = fields.keys.map((name): readonly [string, string | null] => [
      name,
      fields.text(name) ?? null,
    ]);
    return Object.fromEntries(pairs);
  }

  /** The fields of the map at `key`; empty if it is missing. */
  fields(key: string): Fields {
    const inner = this.#inner.get(key) ?? new Fields(this.tree(key), this.at(key), this.remarks);
    this.#inner.set(key, inner);
    return inner;
  }

  /** The maps in the list at `key`. */
  mapList(key: string): readonly Fields[] {
    return this.list(key).map(
      (item, index) => new Fields(item, `${this.at(key)}[${index}]`, this.remarks),
    );
  }

  /**
   * Returns a reader for another map. Errors refer to that map as `place` below this map's path.
   */
  nestedFields(tree: SourceTree, place: string): Fields {
    return new Fields(tree, this.path === "" ? place : `${this.path}.${place}`, this.remarks);
  }

  /**
   * Marks fields as read. Use it only for fields that can be dropped without changing the behavior.
   */
  markRead(...keys: readonly string[]): void {
    for (const key of keys) this.#read.add(key);
  }

  /** Reports each field that was never read, with a reason if there is one. */
  reportUnreadFields(reasons: Readonly<Record<string, string>> = {}): void {
    for (const key of this.keys) {
      const tree = this.#map[key];
      if (this.#read.has(key) || key.startsWith("x-") || isEmptyValue(tree)) continue;
      const reason = entryReason(reasons, key);
      // The listed flags are false by default. An unknown one may be true by default.
      if (tree === "false" && reason !== undefined) continue;
      const known = [...this.#read, ...Object.keys(reasons)];
      this.remarks.addWarning(this.at(key), reason ?? `is unknown${didYouMean(key, known)}`);
    }
  }

  #scalar(key: string, expected: string): string | undefined {
    const tree = this.tree(key);
    if (tree === undefined || typeof tree === "string") return tree;
    throw unexpectedValueError(this.at(key), tree, expected);
  }
}

export function unexpectedValueError(
  path: string,
  found: SourceTree | undefined,
  expected: string,
): ImportError {
  return new ImportError(`${path} is ${previewText(found)}, expected ${expected}`);
}

/** Returns `a.b`, or `a["b c"]` if the key has special characters. */
export function memberPath(path: string, key: string): string {
  if (!/^[\w-]+$/.test(key)) return `${path}[${JSON.stringify(key)}]`;
  return path === "" ? key : `${path}.${key}`;
}

function isEmptyValue(tree: SourceTree | undefined): boolean {
  if (tree === undefined || tree === null || tree === "") return true;
  return typeof tree === "object" && Object.keys(tree).length === 0;
}

function entryReason(reasons: Readonly<Record<string, string>>, key: string): string | undefined {
  return Object.hasOwn(reasons, key) ? reasons[key] : undefined;
}

const SHOWN_LENGTH = 60;

function previewText(tree: SourceTree | undefined): string {
  const text = JSON.stringify(tree ?? null);
  return text.length > SHOWN_LENGTH ? `${text.slice(0, SHOWN_LENGTH)}…` : text;
}
