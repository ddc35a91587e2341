/**
 * Fields that a configuration sets to null. The applier owns them as if they had a value. A field
 * that is owned as a whole, such as a scalar, is removed. A struct, map or list keeps the entries
 * that other managers added.
 */
import { isRecord } from "@sagong/base";
import {
  type FieldSet,
  type MutableFieldSet,
  sortFieldSet,
  isEmptySet,
  LEAF,
} from "./field-set.ts";
import { type FieldShape, shapeOfValue } from "./field-shape.ts";
import { itemsByStep } from "./list-items.ts";
import { fieldStep } from "./path-element.ts";

export interface NullFields {
  readonly all: FieldSet;
  /** The fields that are owned as a whole. */
  readonly unset: FieldSet;
}

/** Finds the nulls. `tree` must be the configuration as sent, because decoding removes nulls. */
export function nullFields(shape: FieldShape, tree: unknown): NullFields {
  const all = nullsBelow(shape, tree, () => true);
  if (isEmptySet(all)) return { all, unset: LEAF };
  return { all, unset: nullsBelow(shape, tree, ({ type }) => type === "whole") };
}

function nullsBelow(
  given: FieldShape,
  value: unknown,
  counts: (shape: FieldShape) => boolean,
): FieldSet {
  if (typeof value !== "object") return LEAF;
  const shape = shapeOfValue(given, value);
  const nulls: MutableFieldSet = {};
  const add = (step: string, inner: FieldShape, item: unknown): void => {
    const below = nullsBelow(inner, item, counts);
    if (!isEmptySet(below)) nulls[step] = below;
  };
  if (shape.type === "struct" && isRecord(value)) {
    for (const { name, step, shape: inner, isUnlisted } of shape.fields) {
      const item = value[name];
      // A null in data without a schema is a value like any other.
      if (item !== null || isUnlisted) add(step, inner, item);
      else if (counts(inner)) nulls[step] = LEAF;
    }
  } else if (shape.type === "map" && isRecord(value)) {
    for (const name of Object.keys(value)) add(fieldStep(name), shape.items, value[name]);
  } else if (shape.type === "keyed" && Array.isArray(value)) {
    for (const [step, [item]] of itemsByStep(shape, value)) add(step, shape.items, item);
  }
  return sortFieldSet(nulls);
}
