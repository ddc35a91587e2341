import * as fc from "fast-check";
import { expect, it, vi } from "vitest";
import { BoundedMap } from "./bounded-map.ts";

it("BoundedMap drops the key that was set longest ago", () => {
  const map = new BoundedMap<string, number>(2).set("a", 1).set("b", 2).set("a", 3);
  map.get("b");
  expect([...map.set("c", 4).keys()]).toEqual(["a", "c"]);
});

it.each(["set", "getOrInsert"] as const)("BoundedMap keeps its limit through %s()", (insert) => {
  const map = new BoundedMap<number, number>(640);
  const sizes = Array.from({ length: 2_000 }, (_, key) => (map[insert](key, key), map.size));
  expect([Math.min(...sizes.slice(640)), Math.max(...sizes)]).toEqual([640, 640]);
  expect(map.get(1_999)).toBe(1_999);
});

it("getOrInsertComputed() computes a value once, also if it is undefined", () => {
  const map = new BoundedMap<string, undefined>(2);
  const compute = vi.fn<(key: string) => undefined>();
  for (const key of ["a", "a", "b", "c"]) map.getOrInsertComputed(key, compute);
  expect(compute.mock.calls).toEqual([["a"], ["b"], ["c"]]);
  expect(map.size).toBe(2);
});

it("BoundedMap holds the newest keys after any sets, deletions and clears", async () => {
  const step = fc.tuple(fc.nat(20), fc.nat(12));
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 300, size: "max" }), (steps) => {
      const map = new BoundedMap<number, number>(5);
      let keys: number[] = [];
      for (const [action, key] of steps) {
        keys = action === 0 ? [] : keys.filter((one) => one !== key);
        if (action === 0) map.clear();
        else if (action < 4) map.delete(key);
        else map.set(key, key);
        if (action >= 4) keys = [...keys, key].slice(-5);
        expect([...map.keys()]).toEqual(keys);
      }
    }),
  );
});
