/** Reverts one change in a later version of an object, and keeps all other changes. Pure. */
import { equalTrees, type Tree } from "@sagong/api/codec";
import { sharedNames } from "@sagong/api/patch";
import { isRecord } from "@sagong/base";

export interface Reversal {
  readonly before: unknown;
  readonly after: unknown;
  /** Whether a field that has changed again since is reverted, too. */
  readonly overwrites: boolean;
}

/** Lists of named items, such as containers and variables, are reverted item by item. */
export function revertFields(now: unknown, reversal: Reversal): unknown {
  const { before, after, overwrites } = reversal;
  if (equalTrees(before, after)) return now;
  if (equalTrees(now, after)) return before;
  const versions = [before, after, now];
  if (versions.every(isRecord) || versions.every(isOptionalTextMap)) {
    const reverted = revertEntries(now, reversal);
    return before === undefined && Object.keys(reverted).length === 0 ? undefined : reverted;
  }
  if (versions.every(isOptionalNamedList)) return revertItems(now, reversal);
  return overwrites ? before : now;
}

function revertEntries(now: unknown, { before, after, overwrites }: Reversal): Tree {
  const [was, became, is] = [entriesOf(before), entriesOf(after), entriesOf(now)];
  const reverted = [...new Set([...is.keys(), ...was.keys()])].map((key) => {
    const own = { before: was.get(key), after: became.get(key), overwrites };
    return [key, revertFields(is.get(key), own)] as const;
  });
  return Object.fromEntries(reverted.filter(([, value]) => value !== undefined));
}

function revertItems(now: unknown, { before, after, overwrites }: Reversal): unknown {
  const [was, became, is] = [itemsOf(before), itemsOf(after), itemsOf(now)];
  const isReordered = (a: unknown, b: unknown): boolean =>
    !equalTrees(sharedNames(a, b), sharedNames(b, a));
  const revertsOrder = isReordered(before, after) && (overwrites || !isReordered(now, after));
  const [leading, other] = revertsOrder ? [was, is] : [is, was];
  const names = [...leading.keys()];
  // An item of the other version follows its neighbour, because the order of variables matters.
  let at = 0;
  for (const name of other.keys()) {
    if (!leading.has(name)) names.splice(at, 0, name);
    at = names.indexOf(name) + 1;
  }
  const items = names.flatMap((name) => {
    const own = { before: was.get(name), after: became.get(name), overwrites };
    const item = is.get(name);
    // An item is added or removed as a whole: a part of it would have no name.
    if (own.before && own.after && item) return [revertFields(item, own)];
    if (equalTrees(own.before, own.after)) return item ?? [];
    return (overwrites || equalTrees(item, own.after) ? own.before : item) ?? [];
  });
  return items.length === 0 && !Array.isArray(before) ? undefined : items;
}

function entriesOf(value: unknown): ReadonlyMap<string, unknown> {
  return new Map(isRecord(value) ? Object.entries(value) : []);
}

function itemsOf(value: unknown): ReadonlyMap<unknown, Tree> {
  const items = Array.isArray(value) ? value.filter(isRecord) : [];
  return new Map(items.map((item) => [item["name"], item]));
}

/** Labels, annotations and data are left out when they are empty. */
function isOptionalTextMap(value: unknown): boolean {
  if (value === undefined) return true;
  return isRecord(value) && Object.values(value).every((one) => typeof one === "string");
}

function isOptionalNamedList(value: unknown): boolean {
  if (value === undefined) return true;
  const names = [...itemsOf(value).keys()].filter((name) => typeof name === "string");
  return Array.isArray(value) && names.length === value.length;
}
