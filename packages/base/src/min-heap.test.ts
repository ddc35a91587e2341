import * as fc from "fast-check";
import { expect, it } from "vitest";
import { MinHeap } from "./min-heap.ts";

it("MinHeap pops the remaining items in ascending order after retain()", async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 0, max: 50 }), { maxLength: 80 }), (items) => {
      const heap = new MinHeap<number>((a, b) => a < b);
      for (const item of items) heap.push(item);
      heap.retain((item) => item % 5 !== 1);
      const taken = [];
      for (; heap.size > 0; heap.pop()) taken.push(heap.first);
      expect(taken).toEqual(items.filter((item) => item % 5 !== 1).toSorted((a, b) => a - b));
    }),
  );
});
