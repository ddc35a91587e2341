import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { IndexDefinition } from "./object-index.ts";
import { ObjectStore } from "./object-store.ts";

interface ColouredItem {
  readonly id: number;
  readonly colours: readonly string[];
}

const BY_COLOUR: IndexDefinition<ColouredItem> = { keysOf: ({ colours }) => colours };
const COLOURS = ["red", "green", "blue"];

const thing = fc.record({ id: fc.nat(), colours: fc.subarray(COLOURS) });
const name = fc.constantFrom("a", "b", "c", "d");
const step = fc.oneof(
  fc.record({ name, now: fc.option(thing, { nil: undefined }) }),
  fc.record({ all: fc.array(fc.tuple(name, thing), { maxLength: 4 }) }),
);

describe("ObjectStore", () => {
  it("index() matches a full scan after any changes (OI1)", async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), fc.nat(30), (steps, askedAt) => {
        const store = new ObjectStore<ColouredItem>();
        for (const [i, one] of steps.entries()) {
          if (i === askedAt) store.index(BY_COLOUR);
          if ("all" in one) store.replace(new Map(one.all));
          else store.change(one.name, one.now);
        }
        const index = store.index(BY_COLOUR);
        const byId = (things: readonly ColouredItem[]) => things.toSorted((a, b) => a.id - b.id);
        for (const colour of COLOURS) {
          const expected = store.list().filter(({ colours }) => colours.includes(colour));
          expect(byId(index.get(colour))).toEqual(byId(expected));
          expect(index.keys().includes(colour)).toBe(expected.length > 0);
        }
      }),
    );
  });

  it("index() keeps the order of items that change", () => {
    const store = new ObjectStore<ColouredItem>();
    for (const [i, one] of ["a", "b", "c"].entries())
      store.change(one, { id: i, colours: ["red"] });
    store.change("a", { id: 9, colours: ["red", "blue"] });
    expect(
      store
        .index(BY_COLOUR)
        .get("red")
        .map(({ id }) => id),
    ).toEqual([9, 1, 2]);
  });
});
