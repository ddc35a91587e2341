import * as fc from "fast-check";
import { expect, it } from "vitest";
import { findBy, indexIn } from "./list-search.ts";

it("a list search returns the same result as a linear search, in short and long lists", async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(30), { maxLength: 40, size: "max" }), fc.nat(30), (list, value) => {
      expect(indexIn(list, value)).toBe(list.indexOf(value));
      const items = list.map((name) => ({ name }));
      expect(findBy(items, "name", value)).toBe(items.find(({ name }) => name === value));
    }),
  );
});

it("reads each item once for any number of searches", () => {
  let reads = 0;
  const items = Array.from({ length: 100 }, (_, i) => ({
    get name() {
      reads++;
      return i;
    },
  }));
  for (let i = 0; i < 100; i++) findBy(items, "name", i);
  expect(reads).toBe(100);
});
