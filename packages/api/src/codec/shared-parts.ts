/**
 * Lets cached objects share their equal parts. Pods of one template differ in little more than
 * their names, so each then needs a fraction of its memory.
 *
 * A part is compared with the same part of the object's previous version, and then with recent
 * parts of other objects. Tables of fixed size remember those by their hash. Parts are shared only
 * at the same path, so no part appears twice in one object. The order of fields never changes.
 */
import { isRecord } from "@sagong/base";
import type { Tree } from "./json-tree.ts";

/** Size of the tables of parts and strings. A power of two. */
const SLOTS = 16_384;
/** Larger parts are not remembered, so that the tables retain little of deleted objects. */
const MAX_PART_CHARACTERS = 2_048;
/** Size that each value adds to its part, besides its text. */
const VALUE_CHARACTERS = 8;
/** The storage already shares these sets, and finds their stored form by identity. */
const MANAGED_FIELD_SET = "fieldsV1";
/** Hash of a value that equals the previous version. Its text is not read, which saves time. */
const UNCHANGED = 0;
/** A part that is identical to the previous version is skipped. Its unknown size counts as large. */
const SKIPPED_CHARACTERS = 1_000_000;

export class SharedParts {
  readonly #parts: (object | undefined)[] = Array.from({ length: SLOTS });
  /** Hash of the path at which each part was found. */
  readonly #paths = new Int32Array(SLOTS);
  readonly #strings: (string | undefined)[] = Array.from({ length: SLOTS });
  /** The shared children of all parts that are being visited, up to index `#top`. */
  #children: unknown[] = [];
  #top = 0;
  /** Hash of the last visited value. */
  #hash = 0;
  /** Size of all visited values of the current object. */
  #characters = 0;
  readonly #intern: (text: string) => string;

  /** `intern` finds an equal string that the table has forgotten. */
  constructor(intern = (text: string): string => text) {
    this.#intern = intern;
  }

  /**
   * Returns an equal object, and does not modify the given one. Nobody may modify the result.
   * `previous` is the result for another version of the object. It is returned if both are equal.
   */
  share<T extends object>(object: T, previous?: T): T {
    [this.#characters, this.#top] = [0, 0];
    const shared = this.#visit(object, previous, 0) as T; // Only equal parts are replaced.
    this.#children = [];
    return shared;
  }

  /** Approximate length of the last object's text. */
  get lastCharacters(): number {
    return this.#characters;
  }

  #visit(value: unknown, previous: unknown, path: number): unknown {
    const start = this.#characters;
    this.#characters += VALUE_CHARACTERS;
    if (typeof value === "string") return this.#visitString(value, previous);
    if (typeof value !== "object" || value === null) {
      this.#hash = typeof value === "function" ? 0 : Number(value) | 0;
      return value;
    }
    if (value === previous) return this.#skip(value);
    const first = this.#top;
    if (Array.isArray(value)) this.#visitItems(value, previous, path);
    else this.#visitFields(value as Tree, previous, path); // JSON has no other objects.
    this.#top = first;
    if (this.#matches(previous, value)) {
      this.#hash = UNCHANGED;
      return previous;
    }
    const isSmall = this.#characters - start <= MAX_PART_CHARACTERS;
    return isSmall ? this.#findOrRemember(value, path) : this.#copy(value);
  }

  #visitString(text: string, previous: unknown): unknown {
    this.#characters += text.length;
    this.#hash = UNCHANGED;
    if (text === previous) return previous;
    if (text.length > MAX_PART_CHARACTERS) return text;
    this.#hash = mixText(0, text);
    const slot = this.#hash & (SLOTS - 1);
    const known = this.#strings[slot];
    return known === text ? known : (this.#strings[slot] = this.#intern(text));
  }

  #skip(part: object): object {
    this.#hash = UNCHANGED;
    this.#characters += SKIPPED_CHARACTERS;
    return part;
  }

  #visitItems(list: readonly unknown[], previous: unknown, path: number): void {
    const old: readonly unknown[] | undefined = Array.isArray(previous) ? previous : undefined;
    let hash = path;
    for (let i = 0; i < list.length; i++) {
      const item = this.#visit(list[i], old?.[i], mix(path, i + 1));
      this.#children[this.#top++] = item;
      hash = mix(hash, this.#hash);
    }
    this.#hash = hash;
  }

  #visitFields(tree: Tree, previous: unknown, path: number): void {
    const old = isRecord(previous) ? previous : undefined;
    let hash = path;
    for (const key in tree) {
      let value = tree[key];
      if (key !== MANAGED_FIELD_SET) {
        const inner = mixText(path, key);
        this.#characters += key.length;
        value = this.#visit(value, key === "__proto__" ? undefined : old?.[key], inner);
        hash = mix(hash ^ inner, this.#hash);
      }
      this.#children[this.#top++] = value;
    }
    this.#hash = hash;
  }

  #findOrRemember(part: object, path: number): object {
    const slot = this.#hash & (SLOTS - 1);
    const known = this.#parts[slot];
    if (known && this.#paths[slot] === path && this.#matches(known, part)) return known;
    this.#paths[slot] = path;
    return (this.#parts[slot] = this.#copy(part));
  }

  /** Whether `other` has the keys of the last visited part in their order, and its shared children. */
  #matches(other: unknown, part: object): boolean {
    const [children, first] = [this.#children, this.#top];
    if (Array.isArray(part)) {
      if (!Array.isArray(other) || other.length !== part.length) return false;
      for (let i = 0; i < part.length; i++)
        if (!Object.is(other[i], children[first + i])) return false;
      return true;
    }
    if (!isRecord(other)) return false;
    const keys = Object.keys(part);
    let count = 0;
    for (const key in other)
      if (key !== keys[count] || !Object.is(other[key], children[first + count++])) return false;
    return count === keys.length;
  }

  /** Copies the last visited part, with its shared children. A copied list has no spare capacity. */
  #copy(part: object): object {
    let next = this.#top;
    if (Array.isArray(part)) return this.#children.slice(next, next + part.length);
    const copy: Record<string, unknown> = { ...part };
    for (const key in copy) copy[key] = this.#children[next++];
    return copy;
  }
}

function mixText(seed: number, text: string): number {
  let hash = seed;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(hash, 31) + text.charCodeAt(i)) | 0;
  return mix(hash, text.length);
}

function mix(hash: number, value: number): number {
  const product = Math.imul(hash ^ value, 0x9e3779b1);
  return product ^ (product >>> 15);
}
