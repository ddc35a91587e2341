/** Removes fields from an object. */
import { isRecord } from "@sagong/base";
import { type FieldSet, includesFieldItself } from "./field-set.ts";
import { type FieldShape, shapeOfValue, WHOLE } from "./field-shape.ts";
import { itemStep } from "./list-items.ts";
import { fieldStep } from "./path-element.ts";

export function removeFields<T extends object>(shape: FieldShape, object: T, gone: FieldSet): T {
  return removeFromValue(shape, object, gone) as T; // Never empty: the object's name has no owner.
}

/** Returns what remains of the value, or undefined if a struct, map or list has become empty. */
function removeFromValue(given: FieldShape, value: unknown, gone: FieldSet): unknown {
  const shape = shapeOfValue(given, value);
  if ((shape.type === "struct" || shape.type === "map") && isRecord(value)) {
    const left: Record<string, unknown> = {};
    let changed = false;
    for (const name of Object.keys(value)) {
      const item = value[name];
      const below = gone[fieldStep(name)];
      const inner = shape.type === "map" ? shape.items : (shape.byName.get(name)?.shape ?? WHOLE);
      const rest =
        below === undefined
          ? item
          : includesFieldItself(below)
            ? undefined
            : removeFromValue(inner, item, below);
      changed ||= rest !== item;
      if (rest !== undefined) left[name] = rest;
    }
    if (!changed) return value;
    return Object.keys(left).length === 0 ? undefined : left;
  }
  if ((shape.type === "keyed" || shape.type === "set") && Array.isArray(value)) {
    const items = shape.type === "keyed" ? shape.items : WHOLE;
    const left = value.flatMap((item: unknown) => {
      const below = gone[itemStep(shape, item) ?? ""];
      if (below === undefined) return [item];
      return includesFieldItself(below) ? [] : [removeFromValue(items, item, below) ?? {}];
    });
    return left.length === 0 ? undefined : left;
  }
  return value;
}
