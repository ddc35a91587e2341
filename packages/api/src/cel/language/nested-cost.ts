/**
 * The minimum cost of a call with lists and maps, by their items at all depths. Kubernetes counts
 * only the outer items. But each `.map(x, [x, x])` doubles the inner ones, and `==` visits them all.
 */
import type { Run } from "./run.js";
import { isList, Optional, PlainMap, type Value } from "./values.js";

/** Items of a call's arguments that cost nothing. */
const FREE_ITEMS = 500;
/** At this rate, a call that reads flat lists costs no more than in Kubernetes. */
const ITEMS_PER_COST = 20;
/** A string above this length counts as many items, because `format()` copies it each time. */
const LONG_CHARACTERS = 1_000;
const CHARACTERS_PER_ITEM = 2;

/** Spends the cost while it counts, and returns it. Throws `CostExceeded`. */
export function spendOnItems(run: Run, args: readonly Value[]): number {
  const waiting = [...args];
  let [count, spent] = [-FREE_ITEMS, 0];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    const items = itemsOf(next);
    count += items.length;
    for (const item of items) {
      if (typeof item === "string" && item.length > LONG_CHARACTERS)
        count += item.length / CHARACTERS_PER_ITEM;
      else if (typeof item === "object") waiting.push(item);
    }
    const due = Math.max(0, Math.floor(count / ITEMS_PER_COST));
    run.spend(due - spent);
    spent = due;
  }
  return spent;
}

const NO_ITEMS: readonly Value[] = [];

/** Maps of the input are not walked: they cannot contain one value several times. */
function itemsOf(value: Value): readonly Value[] {
  if (isList(value)) return value;
  if (value instanceof PlainMap) return Array.from(value.keys(), (key) => value.get(key) ?? null);
  return value instanceof Optional && value.value !== undefined ? [value.value] : NO_ITEMS;
}
