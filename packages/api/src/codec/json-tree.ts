/** Helpers for JSON values. */
import { isRecord } from "@sagong/base";

export type Tree = Readonly<Record<string, unknown>>;

/** Whether the value is neither a map nor a list. */
export function isScalar(value: unknown): boolean {
  return typeof value !== "object" || value === null;
}

/** Reads a field with a user-chosen name. Ignores inherited properties such as `constructor`. */
export function fieldOf(tree: Tree, name: string): unknown {
  const value = tree[name];
  return typeof value === "function" ? undefined : value; // JSON has no functions.
}

/** Whether the values are equal as JSON. The order of fields does not matter. */
export function equalTrees(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (Array.isArray(a) || Array.isArray(b)) {
    return (
      Array.isArray(a) &&
      Array.isArray(b) &&
      a.length === b.length &&
      a.every((item, i) => equalTrees(item, b[i]))
    );
  }
  // A large double becomes a bigint when it is written and read again.
  if (typeof a === "bigint" || typeof b === "bigint") return String(a) === String(b);
  if (!isRecord(a) || !isRecord(b)) return false;
  let fields = 0;
  for (const key of Object.keys(a)) {
    if (a[key] === undefined) continue;
    if (!equalTrees(a[key], b[key])) return false;
    fields++;
  }
  for (const key of Object.keys(b)) if (b[key] !== undefined) fields--;
  return fields === 0;
}

/** A deep copy of the value. */
export function copyTree<T>(value: T): T {
  if (Array.isArray(value)) return value.map(copyTree) as T; // The copy has the same length and items.
  if (!isRecord(value)) return value;
  // The spread operator treats a key called `__proto__` like any other.
  const copy: Record<string, unknown> = { ...value };
  for (const key in copy) {
    const part = copy[key];
    if (typeof part === "object") copy[key] = copyTree(part);
  }
  return copy as T; // The copy has the same fields.
}
