/** Finds lists in an applied configuration with duplicate items (structured-merge-diff, typed/validate.go). */
import { isRecord } from "@sagong/base";
import { MAX_LISTED_ERRORS } from "../limits.ts";
import { type FieldShape, shapeOfValue, WHOLE } from "./field-shape.ts";
import { type ItemList, itemStep } from "./list-items.ts";
import { fieldStep, pathText } from "./path-element.ts";

/** Each error with its path, for example `.spec.ports: duplicate entries for key [port=80,protocol="TCP"]`. */
export function duplicateItemErrors(shape: FieldShape, config: unknown): readonly string[] {
  const errors: string[] = [];
  collectErrors(shape, config, { steps: [], errors });
  return errors;
}

interface FieldContext {
  readonly steps: readonly string[];
  readonly errors: string[];
}

function collectErrors(given: FieldShape, value: unknown, place: FieldContext): void {
  const shape = shapeOfValue(given, value);
  const below = (step: string): FieldContext => ({ ...place, steps: [...place.steps, step] });
  if (shape.type === "struct" && isRecord(value)) {
    for (const { name, step, shape: inner } of shape.fields)
      if (value[name] !== undefined) collectErrors(inner, value[name], below(step));
  } else if (shape.type === "map" && isRecord(value)) {
    for (const name of Object.keys(value))
      if (typeof value[name] === "object")
        collectErrors(shape.items, value[name], below(fieldStep(name)));
  } else if ((shape.type === "keyed" || shape.type === "set") && Array.isArray(value)) {
    collectItemErrors(shape, value, place);
  }
}

function collectItemErrors(list: ItemList, items: readonly unknown[], place: FieldContext): void {
  const { steps, errors } = place;
  const seen = new Set<string>();
  for (const [i, item] of items.entries()) {
    const step = itemStep(list, item);
    if (step === undefined) {
      const keys = list.type === "keyed" ? list.keys.map((key) => JSON.stringify(key)) : [];
      const why = `associative list with keys has an element that omits all key fields [${keys.join(" ")}] (and doesn't have default values for any key fields)`;
      errors.push(`${pathText(steps)}: element ${i}: ${why}`);
      return; // Items below have no path.
    }
    if (seen.has(step) && errors.length < MAX_LISTED_ERRORS)
      errors.push(`${pathText(steps)}: duplicate entries for key ${pathText([step])}`);
    seen.add(step);
    const shape = list.type === "keyed" ? list.items : WHOLE;
    collectErrors(shape, item, { errors, steps: [...steps, step] });
  }
}
