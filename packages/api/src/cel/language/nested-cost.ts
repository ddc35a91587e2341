/**
 * Computes the minimum cost of a call or a result by counting the items in its lists, maps and
 * objects at all depths. Kubernetes counts only the outer items. But each `.map(x, [x, x])` doubles
 * the inner items, and `==` or a conversion to JSON visits them all.
 */
import type { Run } from "./run.ts";
import { isList, MapValue, ObjectValue, Optional, type Value } from "./values.ts";

/** This many items in a call's arguments, or in a result, cost nothing. */
const FREE_ITEMS = 500;
/** At this rate, a call that reads flat lists costs no more than in Kubernetes. */
const ITEMS_PER_COST = 20;
/** Visiting one map or object takes as long as visiting this many list items. */
const ITEMS_PER_MAP = 10;
/** A string above this length counts as many items, because `format()` copies it each time. */
const LONG_CHARACTERS = 1_000;
const CHARACTERS_PER_ITEM = 2;
/**
 * The count is cached for values of at least this size. Smaller values are faster to count again.
 */
const REMEMBERED_SIZE = 32;
/** A value's size is its number of items. Each run of this many characters adds one to the size. */
const CHARACTERS_PER_SIZE = 20;
/**
 * The cost multiplier for repeated copies of a cached value, because creating those copies cost
 * nothing.
 */
const COPY_FACTOR = 5;
/** Deeper values exceed every cost limit, because functions walk them recursively. */
const LEVELS_MAX = 1_000;
/** This many characters in a call's result cost nothing. */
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
 * Counts the items of the values and charges their cost to the run. Returns the cost. Throws
 * `CostExceeded`.
 */
export function chargeForItems(run: Run, values: readonly Value[]): number {
  if (!values.some(isContainer)) return 0;
  const counter = new ItemCounter(run);
  for (const value of values) if (isContainer(value)) counter.visit(value, 0, false);
  return counter.spent;
}

type Container = readonly Value[] | MapValue | ObjectValue | Optional;

function isContainer(value: Value): value is Container {
  if (typeof value !== "object") return false;
  return (
    isList(value) ||
    value instanceof MapValue ||
    value instanceof ObjectValue ||
    value instanceof Optional
  );
}

interface NestedSize {
  readonly size: number;
  readonly levels: number;
}

/** Remembers the sizes of large values, so that counting a further copy takes one step. */
class ItemCounter {
  spent = 0;
  readonly #run: Run;
  readonly #counted = new Map<Container, NestedSize>();
  /**
   * The input's maps and objects that were already seen. The first copy is free, as in Kubernetes.
   */
  readonly #inputs = new Set<Container>();
  /** Number of items to pay for. */
  #items = -FREE_ITEMS;
  /** The total size so far, including the items and text of all copies. */
  #size = 0;

  constructor(run: Run) {
    this.#run = run;
  }

  /** Returns the value's nesting depth. `isCopy` is true inside a repeated copy of an input. */
  visit(value: Container, level: number, isCopy: boolean): number {
    const counted = this.#counted.get(value);
    if (level + (counted?.levels ?? 0) > LEVELS_MAX) this.#run.spend(Infinity);
    if (counted) {
      this.#add(counted.size * COPY_FACTOR, counted.size);
      return counted.levels;
    }
    const made = constructedChildrenOf(value);
    if (!made && !isCopy && !this.#inputs.has(value)) {
      this.#inputs.add(value);
      return 0;
    }
    const [sizeBefore, inputsBefore] = [this.#size, this.#inputs.size];
    const parts = made ?? inputChildrenOf(value);
    const items = parts.length + (isList(value) || value instanceof Optional ? 0 : ITEMS_PER_MAP);
    this.#add(items, items);
    let levels = 0;
    for (const part of parts) {
      if (typeof part === "string" || part instanceof Uint8Array) this.#addText(part.length);
      else if (isContainer(part))
        levels = Math.max(levels, 1 + this.visit(part, level + 1, isCopy || !made));
    }
    const size = this.#size - sizeBefore;
    // The size is incomplete if the value contains the free copy of an input.
    const isComplete = this.#inputs.size === inputsBefore;
    if (isComplete && size >= REMEMBERED_SIZE) this.#counted.set(value, { size, levels });
    return levels;
  }

  #addText(length: number): void {
    const items = length > LONG_CHARACTERS ? length / CHARACTERS_PER_ITEM : 0;
    this.#add(items, length / CHARACTERS_PER_SIZE);
  }

  #add(items: number, size: number): void {
    this.#items += items;
    this.#size += size;
    const due = Math.max(0, Math.floor(this.#items / ITEMS_PER_COST));
    this.#run.spend(due - this.spent);
    this.spent = due;
  }
}

/** Returns the nested values and keys, or undefined if the map or object comes from the input. */
function constructedChildrenOf(value: Container): readonly Value[] | undefined {
  if (isList(value)) return value;
  if (value instanceof Optional) return value.value === undefined ? [] : [value.value];
  return value.madeParts();
}

function inputChildrenOf(value: Container): readonly Value[] {
  if (value instanceof ObjectValue) return [value.content()];
  if (!(value instanceof MapValue)) return [];
  const parts: Value[] = [];
  for (const key of value.keys()) parts.push(key, value.get(key) ?? null);
  return parts;
}
