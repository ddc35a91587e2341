import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { SortedKeys } from "./sorted-keys.ts";

describe("SortedKeys", () => {
  it("range() matches a sorted set after any inserts and deletes", async () => {
    const key = fc.stringMatching(/^\/[ab]{1,2}\/[a-c]{1,2}$/);
    const steps = fc.array(fc.tuple(key, fc.boolean()), { maxLength: 60 });
    const prefix = fc.constantFrom("/", "/a/", "/ab/", "/b", "/c/");
    await fc.assert(
      fc.property(steps, prefix, key, (changes, start, after) => {
        const keys = new SortedKeys();
        const expected = new Set<string>();
        for (const [one, isRead] of changes) {
          if (expected.delete(one)) keys.remove(one);
          else {
            expected.add(one);
            keys.add(one);
          }
          if (isRead) keys.range("/");
        }
        const within = [...expected].toSorted().filter((one) => one.startsWith(start));
        expect(keys.range(start)).toEqual(within);
        expect(keys.range(start, after)).toEqual(within.filter((one) => one > after));
      }),
      { seed: 1, numRuns: 300 },
    );
  });
});
