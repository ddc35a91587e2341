/** JSON merge patch (RFC 7386), with Kubernetes' handling of null in lists. */
import { isRecord } from "@sagong/base";
import { equalTrees, fieldOf, type Tree } from "../codec/json-tree.ts";

export function mergePatch(document: unknown, patch: unknown): unknown {
  if (Array.isArray(patch)) return withoutNulls(patch);
  if (!isRecord(patch)) return patch;
  const result: Record<string, unknown> = isRecord(document) ? { ...document } : {};
  for (const key of Object.keys(patch)) {
    const value = patch[key];
    if (value === null) delete result[key];
    else result[key] = mergePatch(result[key], value);
  }
  return result satisfies Tree;
}

/**
 * Removes null fields from the objects in lists, like the patch library of kube-apiserver. Items that
 * are null stay.
 */
export function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (!isRecord(value)) return value;
  const present = Object.entries(value).filter(([, inner]) => inner !== null);
  return Object.fromEntries(present.map(([key, inner]) => [key, withoutNulls(inner)]));
}

/**
 * The patch that changes `before` to `after`, with null for removed fields. Undefined if there is
 * no difference. An undefined field counts as missing.
 */
export function mergePatchBetween(before: unknown, after: unknown): unknown {
  if (!isRecord(before) || !isRecord(after)) return equalTrees(before, after) ? undefined : after;
  const patch: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(after)) {
    if (value === undefined) continue;
    const old = fieldOf(before, key);
    const change = old === undefined ? value : mergePatchBetween(old, value);
    if (change !== undefined) patch[key] = change;
  }
  for (const [key, value] of Object.entries(before)) {
    if (value !== undefined && fieldOf(after, key) === undefined) patch[key] = null;
  }
  return Object.keys(patch).length === 0 ? undefined : patch;
}
