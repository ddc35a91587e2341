import { expect, test } from "vitest";
import { HighChurnMap } from "./busy-map.ts";
import { randomBelow, seededRandom } from "./random.ts";

test("HighChurnMap behaves like a Map through many random sets and deletes", () => {
  const random = seededRandom(7);
  const [busy, plain] = [new HighChurnMap(), new Map()];
  for (let step = 0; step < 20_000; step++) {
    const key = randomBelow(random, 40);
    const change = randomBelow(random, 2) === 0 ? "set" : "delete";
    const [answer, expected] = [busy, plain].map((map) => map[change](key, step));
    expect(answer === busy || answer).toBe(expected === plain || expected);
    expect([busy.size, busy.has(key), busy.get(key)]).toEqual([
      plain.size,
      plain.has(key),
      plain.get(key),
    ]);
  }
  expect([...busy]).toEqual([...plain]);
  expect([[...busy.keys()], [...busy.values()]]).toEqual([[...plain.keys()], [...plain.values()]]);
  busy.clear();
  expect([busy.size, [...busy]]).toEqual([0, []]);
});

test("entries can be removed during iteration", () => {
  const busy = new HighChurnMap();
  for (let i = 0; i < 5_000; i++) busy.set(i, i);
  for (const [key] of busy) busy.delete(key);
  expect(busy.size).toBe(0);
});
