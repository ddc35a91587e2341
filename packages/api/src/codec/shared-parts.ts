/**
 * Lets cached objects share their equal parts. Pods of one template differ in little more than
 * their names, so each then needs a fraction of its memory.
 *
 * A table of fixed size remembers recent parts by their hash. Parts are shared only at the same
 * path, so no part appears twice in one object. The order of fields never changes.
 */
import type { Tree } from "./json-tree.js";

/** Size of the table. A power of two. */
const SLOTS = 16_384;
/** Larger parts are not remembered, so that the table retains little of deleted objects. */
const MAX_PART_CHARACTERS = 2_048;
/** Size that each value adds to its part, besides its text. */
const VALUE_CHARACTERS = 8;
/** The storage already shares these sets, and finds their stored form by identity. */
const MANAGED_FIELD_SET = "fieldsV1";

export class SharedParts {
  readonly #parts: (object | undefined)[] = Array.from({ length: SLOTS });
  /** Hash of the path at which each part was found. */
  readonly #paths = new Int32Array(SLOTS);
  /** Hash of the last visited value. */
  #hash = 0;
  /** Size of all visited values of the current object. */
  #characters = 0;

  /** Returns an equal object, and does not modify the given one. Nobody may modify the result. */
  share<T extends object>(object: T): T {
    this.#characters = 0;
    return this.#visit(object, 0) as T; // Only equal parts are replaced.
  }

  #visit(value: unknown, path: number): unknown {
    const start = this.#characters;
    this.#characters += VALUE_CHARACTERS + (typeof value === "string" ? value.length : 0);
    if (typeof value !== "object" || value === null) {
      this.#hash = typeof value === "string" ? mixText(0, value) : Number(value) | 0;
      return value;
    }
    const part = Array.isArray(value)
      ? this.#visitList(value, path)
      : this.#visitTree(value as Tree, path); // JSON has no other objects.
    if (this.#characters - start > MAX_PART_CHARACTERS) return part;
    const slot = this.#hash & (SLOTS - 1);
    const known = this.#parts[slot];
    if (known && this.#paths[slot] === path && hasSameChildren(known, part)) return known;
    this.#parts[slot] = part;
    this.#paths[slot] = path;
    return part;
  }

  #visitList(list: readonly unknown[], path: number): readonly unknown[] {
    let hash = path;
    let copy: unknown[] | undefined;
    for (let i = 0; i < list.length; i++) {
      const item = this.#visit(list[i], mix(path, i + 1));
      if (item !== list[i]) (copy ??= list.slice())[i] = item;
      hash = mix(hash, this.#hash);
    }
    this.#hash = hash;
    return copy ?? list;
  }

  #visitTree(tree: Tree, path: number): Tree {
    let hash = path;
    let copy: Record<string, unknown> | undefined;
    for (const key in tree) {
      if (key === MANAGED_FIELD_SET) continue;
      const given = tree[key];
      const inner = mixText(path, key);
      this.#characters += key.length;
      const value = this.#visit(given, inner);
      if (value !== given) (copy ??= { ...tree })[key] = value;
      hash = mix(hash ^ inner, this.#hash);
    }
    this.#hash = hash;
    return copy ?? tree;
  }
}

/** Whether both have the same keys in the same order, with identical values. */
function hasSameChildren(a: object, b: object): boolean {
  if (Array.isArray(a) || Array.isArray(b)) {
    if (!Array.isArray(a) || !Array.isArray(b) || a.length !== b.length) return false;
    return a.every((item, i) => Object.is(item, b[i]));
  }
  const [one, other] = [a as Tree, b as Tree]; // JSON has no other objects.
  const keys = Object.keys(one);
  let count = 0;
  for (const key in other)
    if (key !== keys[count++] || !Object.is(one[key], other[key])) return false;
  return count === keys.length;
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
