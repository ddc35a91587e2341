import { describe, expect, it } from "vitest";
import { isEqual, indexesOf, union } from "./compare.ts";
import { type CelType, structType } from "./types.ts";
import { ObjectValue, UnorderedList, type Value } from "./values.ts";

const COUNT = 1_000;
const setOf = (items: readonly Value[]): UnorderedList => UnorderedList.with(items);

class ComparisonCountingValue extends ObjectValue {
  static comparisons = 0;
  readonly type: CelType = structType("Counted");
  readonly isZero = false;
  readonly #id: number;

  constructor(id: number) {
    super();
    this.#id = id;
  }

  get(): Value {
    return this.#id;
  }

  has(): boolean {
    return true;
  }

  override content(): Value {
    return this.#id;
  }

  equals(other: ObjectValue): boolean {
    ComparisonCountingValue.comparisons++;
    return other.content() === this.#id;
  }
}

const objects = (first: number): readonly Value[] =>
  Array.from({ length: COUNT }, (_, i) => new ComparisonCountingValue(first + i));

describe("sets", () => {
  it("are compared with one comparison for each item", () => {
    ComparisonCountingValue.comparisons = 0;
    expect(isEqual(setOf(objects(0)), objects(0).toReversed())).toBe(true);
    expect(ComparisonCountingValue.comparisons).toBe(COUNT);
    expect(isEqual(setOf(objects(0)), objects(1))).toBe(false);
  });

  it("are joined with one comparison for each item", () => {
    ComparisonCountingValue.comparisons = 0;
    expect(union(setOf(objects(0)), objects(10))).toHaveLength(COUNT + 10);
    expect(ComparisonCountingValue.comparisons).toBeLessThan(2 * COUNT);
  });

  it("match a list with the same items in another order", () => {
    const others = [1n, 2n, 3n, 4n];
    const places = indexesOf([[2n, 1n], ...others], [...others, [1n, 2n], setOf([1n, 2n])]);
    expect(places).toEqual([5, 0, 1, 2, 3]);
  });
});
