/**
 * Computes the fields of a new object, which all belong to its creator. Pods from the same template
 * have the same fields, so their field set is reused. The check for reuse allocates no memory.
 */
import { isRecord } from "@sagong/base";
import { fieldOf } from "../codec/json-tree.js";
import { runWithoutPauses, type Steps } from "../steps.js";
import { compareFieldsInSteps, type FieldChanges } from "./compare-fields.js";
import { type FieldShape, shapeOfValue, type StructShape } from "./field-shape.js";
import { isSameItem } from "./list-items.js";

/**
 * Maximum number of cached sets. This is enough when objects from several templates are created in
 * turn.
 */
const MAX_REMEMBERED = 8;

interface CachedFields {
  readonly object: object;
  readonly changes: FieldChanges;
}

export class InitialFields {
  readonly #shape: StructShape;
  /** Sorted by last use, the latest first. */
  #remembered: readonly CachedFields[] = [];

  constructor(shape: StructShape) {
    this.#shape = shape;
  }

  of(object: object): FieldChanges {
    return runWithoutPauses(this.inSteps(object));
  }

  /** Like `of()`. */
  *inSteps(object: object): Steps<FieldChanges> {
    const known = this.#remembered.find((one) => hasSameFields(this.#shape, one.object, object));
    if (known && known === this.#remembered[0]) return known.changes;
    const found = known ?? {
      object,
      changes: yield* compareFieldsInSteps(this.#shape, { metadata: {} }, object),
    };
    const others = this.#remembered.filter((one) => one !== known);
    this.#remembered = [found, ...others.slice(0, MAX_REMEMBERED - 1)];
    return found.changes;
  }
}

function hasSameFields(given: FieldShape, a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (a === undefined || b === undefined) return false;
  const shape = shapeOfValue(given, a, b);
  if (isRecord(a) && isRecord(b)) {
    if (shape.type === "struct")
      return shape.fields.every(({ name, shape: inner }) =>
        hasSameFields(inner, fieldOf(a, name), fieldOf(b, name)),
      );
    if (shape.type === "map") {
      const names = Object.keys(a);
      return (
        names.length === Object.keys(b).length &&
        names.every((name) => hasSameFields(shape.items, a[name], fieldOf(b, name)))
      );
    }
  }
  if (shape.type !== "keyed" && shape.type !== "set") return isRecord(a) === isRecord(b);
  if (!Array.isArray(a) || !Array.isArray(b)) return false;
  const items: readonly unknown[] = b;
  return (
    a.length === items.length &&
    a.every(
      (item, i) =>
        isSameItem(shape, item, items[i]) &&
        (shape.type === "set" || hasSameFields(shape.items, item, items[i])),
    )
  );
}
