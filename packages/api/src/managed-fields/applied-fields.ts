/** The fields that an applied configuration sets. */
import { compareText, isRecord } from "@sagong/base";
import { isScalar } from "../codec/json-tree.ts";
import { runWithoutPauses, StepCounter, type Steps } from "../steps.ts";
import {
  difference,
  type FieldSet,
  type MutableFieldSet,
  sortFieldSet,
  isEmptySet,
  ITSELF,
  LEAF,
} from "./field-set.ts";
import { type FieldShape, shapeOfValue, WHOLE } from "./field-shape.ts";
import { itemsByStep } from "./list-items.ts";
import { fieldStep } from "./path-element.ts";

export function appliedFields(shape: FieldShape, object: object): FieldSet {
  return runWithoutPauses(appliedFieldsInSteps(shape, object));
}

/** Like `appliedFields()`. */
export function* appliedFieldsInSteps(shape: FieldShape, object: object): Steps<FieldSet> {
  const fields = yield* ownedFieldsBelow(shape, object, {
    isOwned: false,
    counter: new StepCounter(),
  });
  return difference(fields ?? LEAF, METADATA);
}

/** The `metadata` struct itself. Every object has it, so it has no owner. */
export const METADATA: FieldSet = { "f:metadata": LEAF };

interface FieldContext {
  /** Whether the applier owns the value itself, in addition to the fields below it. */
  readonly isOwned: boolean;
  readonly counter: StepCounter;
}

/**
 * Returns the owned fields below a value, or undefined if the value is owned as a whole. The
 * applier does not own a struct, map or list itself, because other managers may add to it. The
 * applier does own the list items and map entries that it sets.
 */
function* ownedFieldsBelow(
  given: FieldShape,
  value: unknown,
  { isOwned, counter }: FieldContext,
): Steps<FieldSet | undefined> {
  const shape = shapeOfValue(given, value);
  const owned = { isOwned: true, counter };
  let fields: MutableFieldSet | undefined;
  const add = (step: string, below: FieldSet = LEAF): void => {
    (fields ??= isOwned ? { [ITSELF]: LEAF } : {})[step] = below;
  };
  if (shape.type === "struct" && isRecord(value)) {
    for (const { name, step, shape: inner, isUnlisted = false } of shape.fields) {
      const item = value[name];
      if (item === undefined) continue;
      const below = isScalar(item)
        ? undefined
        : yield* ownedFieldsBelow(inner, item, { isOwned: isUnlisted, counter });
      if (isUnlisted || !below || !isEmptySet(below) || isEmptyTree(item)) add(step, below);
    }
    return fields ?? LEAF;
  }
  if (shape.type === "map" && isRecord(value)) {
    for (const name of Object.keys(value).toSorted(compareText)) {
      const item = value[name];
      if (item === undefined) continue;
      add(
        fieldStep(name),
        isScalar(item) ? LEAF : yield* ownedFieldsBelow(shape.items, item, owned),
      );
      if (counter.add()) yield;
    }
    return fields ?? LEAF;
  }
  if ((shape.type === "keyed" || shape.type === "set") && Array.isArray(value)) {
    const items = shape.type === "keyed" ? shape.items : WHOLE;
    for (const [step, [item, ...others]] of itemsByStep(shape, value)) {
      add(step, others.length > 0 ? LEAF : yield* ownedFieldsBelow(items, item, owned));
      if (counter.add()) yield;
    }
    return fields ? sortFieldSet(fields) : LEAF;
  }
  return undefined;
}

function isEmptyTree(value: unknown): boolean {
  return isRecord(value) && Object.keys(value).length === 0;
}
