/**
 * Merges an applied configuration into an object. Applied values win, and omitted fields stay.
 * Lists get the order of the configuration. An item that is missing from the configuration stays in
 * front of the next shared item.
 */
import { isRecord } from "@sagong/base";
import { fieldOf } from "../codec/json-tree.ts";
import { firstPositionsOf } from "../patch/element-order.ts";
import { type FieldShape, shapeOfValue, WHOLE } from "./field-shape.ts";
import { type ItemList, itemStep } from "./list-items.ts";

export function mergeApplied<T extends object>(shape: FieldShape, live: T, applied: T): T {
  return mergeValues(shape, live, applied) as T; // The result has the type of both.
}

function mergeValues(given: FieldShape, live: unknown, applied: unknown): unknown {
  if (applied === undefined) return live;
  if (live === undefined) return applied;
  const shape = shapeOfValue(given, applied);
  if (shape.type === "struct" && isRecord(live) && isRecord(applied)) {
    const result: Record<string, unknown> = { ...live, ...applied };
    for (const { name, shape: inner } of shape.fields)
      if (applied[name] !== undefined) result[name] = mergeValues(inner, live[name], applied[name]);
    return result;
  }
  if (shape.type === "map" && isRecord(live) && isRecord(applied)) {
    const result: Record<string, unknown> = { ...live };
    for (const name of Object.keys(applied))
      result[name] = mergeValues(shape.items, fieldOf(live, name), applied[name]);
    return result;
  }
  if ((shape.type === "keyed" || shape.type === "set") && Array.isArray(live))
    return Array.isArray(applied) ? mergeLists(shape, live, applied) : applied;
  return applied;
}

function mergeLists(
  list: ItemList,
  live: readonly unknown[],
  applied: readonly unknown[],
): readonly unknown[] {
  const steps = live.map((item) => itemStep(list, item));
  const firstPlaces = firstPositionsOf(steps);
  const repeated = new Set(steps.filter((step, place) => firstPlaces.get(step) !== place));
  const wanted = new Set(applied.map((item) => itemStep(list, item)));
  const shape = list.type === "keyed" ? list.items : WHOLE;
  const result: unknown[] = [];
  let at = 0;
  /** Copies items that are not in the configuration, up to this position in the live list. */
  const takeOthers = (end: number): void => {
    for (; at < end; at++) if (!wanted.has(steps[at])) result.push(live[at]);
  };
  let added: unknown[] = [];
  for (const item of applied) {
    const step = itemStep(list, item);
    const place = firstPlaces.get(step);
    if (place === undefined) {
      added.push(item);
      continue;
    }
    // If this item comes earlier in the live list, the two orders differ. All remaining items of
    // other managers then go before it.
    takeOthers(place < at ? live.length : place);
    for (const one of added) result.push(one);
    added = [];
    // Duplicates in the live list cannot be distinguished. The applied item replaces them.
    result.push(repeated.has(step) ? item : mergeValues(shape, live[place], item));
  }
  takeOthers(live.length);
  return [...result, ...added];
}
