// @ts-check
import { describe, expect, it } from "vitest";
import { KeySpace } from "./key-space.mjs";

const space = new KeySpace(4_501, 40);
const numbers = Array.from({ length: space.count }, (_, i) => i);

describe("KeySpace", () => {
  it("gives each number its own key, and knows the number of keys per folder", () => {
    const keys = numbers.map((number) => space.key(number));
    expect(keys.map((key) => space.numberOf(key))).toEqual(numbers);
    for (let folder = 0; folder < space.folders; folder++) {
      const inFolder = keys.filter((key) => key.toString().startsWith(space.prefix(folder)));
      expect(inFolder).toHaveLength(space.countIn(folder));
    }
  });

  it("accepts a written value, and refuses another key or another key's value", () => {
    const key = space.key(7);
    expect(space.check(7, { key, value: space.value(7, 99) })).toBe(99);
    expect(() => space.check(7, { key, value: space.value(8, 99) })).toThrow("never written");
    expect(() => space.check(7, { key, value: new Uint8Array(0) })).toThrow("never written");
    expect(() => space.check(8, { key, value: space.value(8, 0) })).toThrow("got the key");
  });
});
