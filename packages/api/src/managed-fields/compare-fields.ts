/**
 * Finds the fields that differ between two versions of an object. Parts that both share are
 * skipped, so the cost depends on the size of the change.
 */
import { compareText, isRecord } from "@sagong/base";
import { equalTrees, fieldOf, type Tree } from "../codec/json-tree.js";
import { type FieldSet, type GrowingSet, inOrder, ITSELF, LEAF } from "./field-set.js";
import { type FieldShape, shapeOfValue, type StructShape, WHOLE } from "./field-shape.js";
import { isSameItem, type ItemList, itemsByStep, itemStep } from "./list-items.js";
import { fieldStep } from "./path-element.js";

/** The difference as two sets. No field is in both. */
export interface FieldChanges {
  /** Fields that were added or have a new value. */
  readonly written: FieldSet;
  readonly removed: FieldSet;
}

export function compareFields(shape: FieldShape, before: object, after: object): FieldChanges {
  const { written = LEAF, removed = LEAF } = compare(shape, before, after) ?? {};
  return { written, removed };
}

/** The difference below one field. A leaf means the field itself. */
interface Difference {
  readonly written?: FieldSet | undefined;
  readonly removed?: FieldSet | undefined;
}

/** The difference, or undefined if there is none. */
function compare(given: FieldShape, before: unknown, after: unknown): Difference | undefined {
  if (before === after) return undefined;
  if (before === undefined) return { written: everyField(given, after) };
  if (after === undefined) return { removed: everyField(given, before) };
  const shape = shapeOfValue(given, after, before);
  if (shape.type === "struct" && isRecord(before) && isRecord(after))
    return compareStructs(shape, before, after);
  if (shape.type === "map" && isRecord(before) && isRecord(after))
    return compareMaps(shape.items, before, after);
  if ((shape.type === "keyed" || shape.type === "set") && Array.isArray(before))
    return compareLists(shape, before, Array.isArray(after) ? after : []);
  return equalTrees(before, after) ? undefined : { written: LEAF };
}

class Differences implements Difference {
  written: GrowingSet | undefined;
  removed: GrowingSet | undefined;

  add(step: string, difference: Difference | undefined): void {
    if (!difference) return;
    const { written, removed } = difference;
    if (written) (this.written ??= {})[step] = written;
    if (removed) (this.removed ??= {})[step] = removed;
  }

  inOrder(): Difference | undefined {
    const { written, removed } = this;
    if (!written && !removed) return undefined;
    return { written: written && inOrder(written), removed: removed && inOrder(removed) };
  }
}

const EMPTY_STRUCT: Tree = {};
const EMPTY_LIST: readonly unknown[] = [];

function compareStructs(
  { fields }: StructShape,
  before: Tree,
  after: Tree,
): Difference | undefined {
  const found = new Differences();
  for (const { name, step, shape, isAlwaysThere } of fields) {
    let [old, now] = [fieldOf(before, name), fieldOf(after, name)];
    if (old === now) continue;
    if (isAlwaysThere) {
      const empty = Array.isArray(old ?? now) ? EMPTY_LIST : EMPTY_STRUCT;
      old ??= empty;
      now ??= empty;
    }
    found.add(step, compare(shape, old, now));
  }
  return found.inOrder();
}

function compareMaps(items: FieldShape, before: Tree, after: Tree): Difference | undefined {
  const changed: (readonly [name: string, difference: Difference])[] = [];
  const add = (name: string, difference: Difference | undefined): void => {
    if (difference) changed.push([name, difference]);
  };
  for (const name of Object.keys(after))
    add(name, compare(items, fieldOf(before, name), after[name]));
  for (const name of Object.keys(before))
    if (fieldOf(after, name) === undefined) add(name, compare(items, before[name], undefined));
  if (changed.length === 0) return undefined;
  // Sorted first, so that each large set is built only once.
  const found = new Differences();
  for (const [name, difference] of changed.toSorted((a, b) => compareText(a[0], b[0])))
    found.add(fieldStep(name), difference);
  return found;
}

function compareLists(
  list: ItemList,
  before: readonly unknown[],
  after: readonly unknown[],
): Difference | undefined {
  const found = new Differences();
  if (
    before.length === after.length &&
    before.every((item, i) => isSameItem(list, item, after[i]))
  ) {
    if (list.type === "set") return undefined;
    for (const [i, item] of before.entries()) {
      const difference = compare(list.items, item, after[i]);
      if (difference) found.add(itemStep(list, item) ?? "", difference);
    }
    return found.inOrder();
  }
  const [old, now] = [itemsByStep(list, before), itemsByStep(list, after)];
  for (const step of new Set([...old.keys(), ...now.keys()]))
    found.add(step, compareItems(list, old.get(step) ?? [], now.get(step) ?? []));
  return found.inOrder();
}

/** Compares the items with the same step. Duplicates cannot be distinguished and count as one field. */
function compareItems(
  list: ItemList,
  before: readonly unknown[],
  after: readonly unknown[],
): Difference | undefined {
  const shape: FieldShape = list.type === "keyed" ? list.items : WHOLE;
  if (before.length <= 1 && after.length <= 1) return compare(shape, before[0], after[0]);
  return equalTrees(before, after) ? undefined : { written: LEAF };
}

/** The field itself and everything below it. */
function everyField(given: FieldShape, value: unknown): FieldSet {
  const shape = shapeOfValue(given, value);
  const all: GrowingSet = { [ITSELF]: LEAF };
  let isLeaf = true;
  const add = (step: string, below: FieldSet): void => {
    all[step] = below;
    isLeaf = false;
  };
  if (shape.type === "struct" && isRecord(value)) {
    for (const { name, step, shape: inner } of shape.fields)
      if (value[name] !== undefined) add(step, everyField(inner, value[name]));
  } else if (shape.type === "map" && isRecord(value)) {
    for (const name of Object.keys(value).toSorted(compareText))
      if (value[name] !== undefined) add(fieldStep(name), everyField(shape.items, value[name]));
  } else if ((shape.type === "keyed" || shape.type === "set") && Array.isArray(value)) {
    const items = shape.type === "keyed" ? shape.items : WHOLE;
    for (const [step, [item, ...others]] of itemsByStep(shape, value))
      add(step, others.length > 0 ? LEAF : everyField(items, item));
    return isLeaf ? LEAF : inOrder(all);
  }
  return isLeaf ? LEAF : all;
}
