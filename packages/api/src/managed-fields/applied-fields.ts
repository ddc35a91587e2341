/** The fields that an applied configuration sets. */
import { compareText, isRecord } from "@sagong/base";
import {
  difference,
  type FieldSet,
  type GrowingSet,
  inOrder,
  isEmptySet,
  ITSELF,
  LEAF,
} from "./field-set.js";
import { type FieldShape, shapeOfValue, WHOLE } from "./field-shape.js";
import { itemsByStep } from "./list-items.js";
import { fieldStep } from "./path-element.js";

export function appliedFields(shape: FieldShape, object: object): FieldSet {
  return difference(fieldsBelow(shape, object) ?? LEAF, METADATA);
}

/** The `metadata` struct itself. Every object has it, so it has no owner. */
export const METADATA: FieldSet = { "f:metadata": LEAF };

/**
 * The owned fields below a value. Undefined if the value is owned as a whole. The applier does not
 * own a struct, map or list itself, because other managers may add to it. The applier does own its
 * list items and map entries, because it wants them to exist.
 */
function fieldsBelow(given: FieldShape, value: unknown): FieldSet | undefined {
  const shape = shapeOfValue(given, value);
  const fields: GrowingSet = {};
  if (shape.type === "struct" && isRecord(value)) {
    for (const { name, step, shape: inner, isUnlisted } of shape.fields) {
      const item = value[name];
      if (item === undefined) continue;
      const below = fieldsBelow(inner, item);
      if (isUnlisted) fields[step] = withItself(below);
      else if (!below || !isEmptySet(below) || isEmptyTree(item)) fields[step] = below ?? LEAF;
    }
    return fields;
  }
  if (shape.type === "map" && isRecord(value)) {
    for (const name of Object.keys(value).toSorted(compareText))
      if (value[name] !== undefined)
        fields[fieldStep(name)] = withItself(fieldsBelow(shape.items, value[name]));
    return fields;
  }
  if ((shape.type === "keyed" || shape.type === "set") && Array.isArray(value)) {
    const items = shape.type === "keyed" ? shape.items : WHOLE;
    for (const [step, [item, ...others]] of itemsByStep(shape, value))
      fields[step] = others.length > 0 ? LEAF : withItself(fieldsBelow(items, item));
    return inOrder(fields);
  }
  return undefined;
}

function withItself(below: FieldSet | undefined): FieldSet {
  return !below || isEmptySet(below) ? LEAF : { [ITSELF]: LEAF, ...below };
}

function isEmptyTree(value: unknown): boolean {
  return isRecord(value) && Object.keys(value).length === 0;
}
