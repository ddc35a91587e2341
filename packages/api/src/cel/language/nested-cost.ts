/**
 * Computes the minimum cost of a call from the items of its lists and maps, at all depths.
 * Kubernetes counts only the outer items. But each `.map(x, [x, x])` doubles the inner ones, and
 * `==` visits them all.
 */
import type { Run } from "./run.js";
import { isList, Optional, PlainMap, type Value } from "./values.js";

/** Number of items in a call's arguments that are free of cost. */
const FREE_ITEMS = 500;
/** At this rate, a call that reads flat lists costs no more than in Kubernetes. */
const ITEMS_PER_COST = 20;
/** A string above this length counts as many items, because `format()` copies it each time. */
const LONG_CHARACTERS = 1_000;
const CHARACTERS_PER_ITEM = 2;
/** Deeper values exceed every cost limit, because functions walk them recursively. */
const LEVELS_MAX = 1_000;
/** Number of characters in a call's result that are free of cost. */
const FREE_CHARACTERS = 10_000;
const CHARACTERS_PER_COST = 20;

/**
 * The minimum cost of a call, based on its result. `format()` can repeat a short string many times.
 */
export function resultCost(result: Value): number {
  const length = typeof result === "string" ? result.length : 0;
  return Math.floor(Math.max(0, length - FREE_CHARACTERS) / CHARACTERS_PER_COST);
}

/**
 * Counts the items of the arguments and charges their cost to the run. Returns the cost. Throws
 * `CostExceeded`.
 */
export function spendOnItems(run: Run, args: readonly Value[]): number {
  const waiting = [...args];
  const levels = args.map(() => 0);
  let [count, spent] = [-FREE_ITEMS, 0];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    const level = levels.pop() ?? 0;
    if (level > LEVELS_MAX) run.spend(Infinity);
    const items = itemsOf(next);
    count += items.length;
    for (const item of items) {
      if (typeof item === "string" && item.length > LONG_CHARACTERS)
        count += item.length / CHARACTERS_PER_ITEM;
      else if (typeof item === "object") {
        waiting.push(item);
        levels.push(level + 1);
      }
    }
    const due = Math.max(0, Math.floor(count / ITEMS_PER_COST));
    run.spend(due - spent);
    spent = due;
  }
  return spent;
}

const NO_ITEMS: readonly Value[] = [];

/**
 * Returns the nested values. Skips maps from the input, which cannot contain one value several
 * times.
 */
function itemsOf(value: Value): readonly Value[] {
  if (isList(value)) return value;
  if (value instanceof PlainMap) return Array.from(value.keys(), (key) => value.get(key) ?? null);
  return value instanceof Optional && value.value !== undefined ? [value.value] : NO_ITEMS;
}
