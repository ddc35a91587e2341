/** Merges lists for strategic merge patches: sets of scalars, and lists whose items have a key. */
import { isRecord } from "@sagong/base";
import { plainError } from "../api-status.ts";
import { writeJson } from "../codec/json.ts";
import type { Tree } from "../codec/json-tree.ts";
import type { StepCounter, Steps } from "../steps.ts";
import { sortMergedList, firstPositionsOf } from "./element-order.ts";

export function mergeScalars(
  live: readonly unknown[],
  patch: readonly unknown[],
): readonly unknown[] {
  const merged = [...new Set([...live, ...patch])];
  return sortMergedList(merged, (item) => item, { wanted: patch, live });
}

export interface KeyedMergeOptions {
  readonly mergeKey: string | undefined;
  readonly merge: (live: Tree, patch: Tree) => Steps<Tree>;
  readonly counter: StepCounter;
  /** Creates an item that is not in the live list yet. */
  readonly added: (patch: unknown) => unknown;
  /** Called before the patch merges into the same item again. */
  readonly onRepeated: (item: unknown) => void;
}

/** Merges lists by key. Items with `$patch: replace` or `delete` are directives for the live items. */
export function* mergeListsByKey(
  live: readonly unknown[],
  patch: readonly unknown[],
  { mergeKey, merge, added, onRepeated, counter }: KeyedMergeOptions,
): Steps<readonly unknown[]> {
  const keyOf = (item: unknown): unknown => keyOfItem(item, mergeKey);
  const items = patch.filter((item) => directiveOf(item) === undefined);
  const directives = patch.filter((item) => directiveOf(item) !== undefined);
  const gone = new Set<unknown>();
  for (const item of directives) {
    const directive = directiveOf(item);
    if (directive === "delete") gone.add(keyOf(item));
    else if (directive !== "replace") {
      throw plainError(`unknown patch type: ${writeJson(directive)} in map: ${writeJson(item)}`);
    }
  }
  if (directives.some((item) => directiveOf(item) === "replace")) return items;
  const kept = live.filter((item) => !gone.has(keyOf(item)));
  const keys = kept.map(keyOf);
  // Stores each key beside its item, because the merge removes a null key from a new item.
  const merged = kept.map((item, i): readonly [unknown, unknown] => [keys[i], item]);
  const known = firstPositionsOf(keys);
  const named = new Set<unknown>();
  for (const item of items) {
    const key = keyOf(item);
    const at = known.getOrInsert(key, merged.length);
    const other = merged[at]?.[1];
    if (named.has(key)) onRepeated(other);
    named.add(key);
    merged[at] = [key, isRecord(other) && isRecord(item) ? yield* merge(other, item) : added(item)];
    if (counter.add()) yield;
  }
  const orders = { wanted: items.map(keyOf), live: keys };
  return sortMergedList(merged, ([key]) => key, orders).map(([, item]) => item);
}

/**
 * Returns the keys that define a merged list's live order. Keys that the patch deletes are removed,
 * and new keys fill the freed places at the end. This matches kube-apiserver.
 */
export function liveOrder(
  live: readonly unknown[],
  patch: readonly unknown[],
  mergeKey: string | undefined,
): readonly unknown[] {
  const keyOf = (item: unknown): unknown => keyOfItem(item, mergeKey);
  const gone = new Set(patch.filter((item) => directiveOf(item) === "delete").map(keyOf));
  const kept = live.map(keyOf).filter((key) => !gone.has(key));
  const known = new Set(kept);
  const items = patch.filter((item) => directiveOf(item) === undefined).map(keyOf);
  return [...kept, ...items.filter((key) => !known.has(key))].slice(0, live.length);
}

/**
 * Returns the value of an item's merge key. In a list without a merge key, each item is a scalar
 * and serves as its own key.
 */
export function keyOfItem(item: unknown, mergeKey: string | undefined): unknown {
  if (mergeKey === undefined) return item;
  if (isRecord(item) && item[mergeKey] !== undefined) return item[mergeKey];
  throw plainError(`map: ${writeJson(item)} does not contain declared merge key: ${mergeKey}`);
}

/** Checks that `order` contains the patch's items in the same sequence. Throws `ApiError` if not. */
export function assertPatchOrder(
  patch: readonly unknown[],
  order: readonly unknown[],
  mergeKey: string | undefined,
): void {
  const items = patch.filter((item) => directiveOf(item) === undefined);
  if (order.length === 0) return;
  let at = 0;
  for (const wanted of order) {
    if (at === items.length) return;
    if (keyOfItem(items[at], mergeKey) === keyOfItem(wanted, mergeKey)) at++;
  }
  if (at === items.length) return;
  throw plainError(
    `The order in patch list:\n${writeJson(patch)}\n doesn't match $setElementOrder list:\n${writeJson(order)}\n`,
  );
}

function directiveOf(item: unknown): unknown {
  return isRecord(item) ? item["$patch"] : undefined;
}
