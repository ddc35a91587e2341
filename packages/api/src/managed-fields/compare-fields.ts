/**
 * Finds the fields that differ between two versions of an object. Shared parts are skipped, so the
 * cost depends on the size of the change.
 */
import { compareText, isRecord } from "@sagong/base";
import { equalTrees, fieldOf, isScalar, type Tree } from "../codec/json-tree.ts";
import { runWithoutPauses, StepCounter, type Steps } from "../steps.ts";
import { type FieldSet, type MutableFieldSet, sortFieldSet, ITSELF, LEAF } from "./field-set.ts";
import { type FieldShape, shapeOfValue, type StructShape, WHOLE } from "./field-shape.ts";
import { isSameItem, type ItemList, itemsByStep, itemStep } from "./list-items.ts";
import { fieldStep } from "./path-element.ts";

/** The difference as two sets. No field is in both. */
export interface FieldChanges {
  /** Fields that were added or have a new value. */
  readonly written: FieldSet;
  readonly removed: FieldSet;
}

export function compareFields(shape: FieldShape, before: object, after: object): FieldChanges {
  return runWithoutPauses(compareFieldsInSteps(shape, before, after));
}

/** Like `compareFields()`. */
export function* compareFieldsInSteps(
  shape: FieldShape,
  before: object,
  after: object,
): Steps<FieldChanges> {
  const { written = LEAF, removed = LEAF } =
    (yield* new FieldComparer().compare(shape, before, after)) ?? {};
  return { written, removed };
}

/** The difference below one field. A leaf means the field itself. */
interface Difference {
  readonly written?: FieldSet | undefined;
  readonly removed?: FieldSet | undefined;
}

class DifferenceCollector implements Difference {
  written: MutableFieldSet | undefined;
  removed: MutableFieldSet | undefined;

  add(step: string, difference: Difference | undefined): void {
    if (!difference) return;
    const { written, removed } = difference;
    if (written) (this.written ??= {})[step] = written;
    if (removed) (this.removed ??= {})[step] = removed;
  }

  toSortedDifference(): Difference | undefined {
    const { written, removed } = this;
    if (!written && !removed) return undefined;
    return { written: written && sortFieldSet(written), removed: removed && sortFieldSet(removed) };
  }
}

const EMPTY_STRUCT: Tree = {};
const EMPTY_LIST: readonly unknown[] = [];

/** Each comparison returns the difference, or undefined if there is none. */
class FieldComparer {
  readonly #counter = new StepCounter();

  *compare(given: FieldShape, before: unknown, after: unknown): Steps<Difference | undefined> {
    if (before === after) return undefined;
    if (before === undefined) return { written: yield* this.#everyField(given, after) };
    if (after === undefined) return { removed: yield* this.#everyField(given, before) };
    const shape = shapeOfValue(given, after, before);
    if (shape.type === "struct" && isRecord(before) && isRecord(after))
      return yield* this.#compareStructs(shape, before, after);
    if (shape.type === "map" && isRecord(before) && isRecord(after))
      return yield* this.#compareMaps(shape.items, before, after);
    if ((shape.type === "keyed" || shape.type === "set") && Array.isArray(before))
      return yield* this.#compareLists(shape, before, Array.isArray(after) ? after : []);
    return compareAtomic(before, after);
  }

  *#compareStructs(
    { fields }: StructShape,
    before: Tree,
    after: Tree,
  ): Steps<Difference | undefined> {
    const found = new DifferenceCollector();
    for (const { name, step, shape, isAlwaysThere } of fields) {
      let old = fieldOf(before, name);
      let now = fieldOf(after, name);
      if (old === now) continue;
      if (isAlwaysThere) {
        const empty = Array.isArray(old ?? now) ? EMPTY_LIST : EMPTY_STRUCT;
        old ??= empty;
        now ??= empty;
      }
      found.add(step, yield* this.compare(shape, old, now));
    }
    return found.toSortedDifference();
  }

  *#compareMaps(items: FieldShape, before: Tree, after: Tree): Steps<Difference | undefined> {
    const changed: (readonly [name: string, difference: Difference])[] = [];
    const removed = Object.keys(before).filter((name) => !Object.hasOwn(after, name));
    for (const name of [...Object.keys(after), ...removed]) {
      if (this.#counter.add()) yield;
      const old = fieldOf(before, name);
      const now = fieldOf(after, name);
      const difference = old === now ? undefined : yield* this.compare(items, old, now);
      if (difference) changed.push([name, difference]);
    }
    if (changed.length === 0) return undefined;
    // Sorted first, so that each large set is built only once.
    const found = new DifferenceCollector();
    for (const [name, difference] of changed.toSorted((a, b) => compareText(a[0], b[0]))) {
      found.add(fieldStep(name), difference);
      if (this.#counter.add()) yield;
    }
    return found;
  }

  *#compareLists(
    list: ItemList,
    before: readonly unknown[],
    after: readonly unknown[],
  ): Steps<Difference | undefined> {
    const found = new DifferenceCollector();
    const shape: FieldShape = list.type === "keyed" ? list.items : WHOLE;
    if (
      before.length === after.length &&
      before.every((item, i) => isSameItem(list, item, after[i]))
    ) {
      if (list.type === "set") return undefined;
      for (const [i, item] of before.entries()) {
        if (item === after[i]) continue;
        const difference = yield* this.compare(shape, item, after[i]);
        if (difference) found.add(itemStep(list, item) ?? "", difference);
        if (this.#counter.add()) yield;
      }
      return found.toSortedDifference();
    }
    const old = itemsByStep(list, before);
    if (this.#counter.add(old.size)) yield;
    const now = itemsByStep(list, after);
    for (const step of new Set([...old.keys(), ...now.keys()])) {
      const was = old.get(step) ?? EMPTY_LIST;
      const is = now.get(step) ?? EMPTY_LIST;
      // Items with the same path step cannot be told apart, so they count as one field.
      if (was.length > 1 || is.length > 1) found.add(step, compareAtomic(was, is));
      else found.add(step, yield* this.compare(shape, was[0], is[0]));
      if (this.#counter.add()) yield;
    }
    return found.toSortedDifference();
  }

  /** The field itself and everything below it. */
  *#everyField(given: FieldShape, value: unknown): Steps<FieldSet> {
    const shape = shapeOfValue(given, value);
    let all: MutableFieldSet | undefined;
    const add = (step: string, below: FieldSet): void => {
      (all ??= { [ITSELF]: LEAF })[step] = below;
    };
    if (shape.type === "struct" && isRecord(value)) {
      for (const { name, step, shape: inner } of shape.fields) {
        const item = value[name];
        if (item !== undefined)
          add(step, isScalar(item) ? LEAF : yield* this.#everyField(inner, item));
      }
    } else if (shape.type === "map" && isRecord(value)) {
      for (const name of Object.keys(value).toSorted(compareText)) {
        const item = value[name];
        if (item === undefined) continue;
        add(fieldStep(name), isScalar(item) ? LEAF : yield* this.#everyField(shape.items, item));
        if (this.#counter.add()) yield;
      }
    } else if ((shape.type === "keyed" || shape.type === "set") && Array.isArray(value)) {
      const items = shape.type === "keyed" ? shape.items : WHOLE;
      for (const [step, [item, ...others]] of itemsByStep(shape, value)) {
        add(step, others.length > 0 ? LEAF : yield* this.#everyField(items, item));
        if (this.#counter.add()) yield;
      }
      return all ? sortFieldSet(all) : LEAF;
    }
    return all ?? LEAF;
  }
}

function compareAtomic(before: unknown, after: unknown): Difference | undefined {
  return equalTrees(before, after) ? undefined : { written: LEAF };
}
