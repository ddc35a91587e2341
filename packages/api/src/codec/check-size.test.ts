import { encodeUtf8 } from "@sagong/base";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { MAX_MANAGED_VALUES, MAX_MAP_ENTRIES, MAX_OBJECT_VALUES } from "../limits.ts";
import { checkJsonBytes, checkObjectSize, checkTreeSize } from "./check-size.ts";

const valuesIn = (value: unknown): number =>
  typeof value === "object" && value !== null
    ? Object.values(value).reduce((sum: number, inner) => sum + valuesIn(inner), 1)
    : 1;

it("counts the values in any JSON text without parsing the text", async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), fc.nat(2), (value, indent) => {
      const bytes = encodeUtf8(JSON.stringify(value, undefined, indent));
      expect(checkJsonBytes(bytes, "it")).toBe(valuesIn(value));
    }),
  );
});

it("refuses many values nested under a long key, in JSON text and in parsed JSON", () => {
  const value = { ["k".repeat(100_000)]: Array(400).fill(1) };
  const why = "it exceeds the limit of 33554432 characters in the paths of all values";
  expect(() => checkJsonBytes(encodeUtf8(JSON.stringify(value)), "it")).toThrow(why);
  expect(() => checkTreeSize(value, "it")).toThrow(why);
});

it("limits the number of keys per map, not the total across maps", () => {
  const map = (keys: number): object =>
    Object.fromEntries(Array.from({ length: keys }, (_, i) => [`k${i}`, 1]));
  const fitting = [map(MAX_MAP_ENTRIES), map(10)];
  expect(checkJsonBytes(encodeUtf8(JSON.stringify(fitting)), "it")).toBe(
    checkTreeSize(fitting, "it"),
  );
  const large = map(MAX_MAP_ENTRIES + 2);
  const why = "it exceeds the limit of 20000 keys in one map";
  expect(() => checkJsonBytes(encodeUtf8(JSON.stringify(large)), "it")).toThrow(why);
  expect(() => checkTreeSize(large, "it")).toThrow(why);
});

it("stops early on a value whose shared parts expand to 2^100 values", () => {
  let value: unknown = 1;
  for (let i = 0; i < 100; i++) value = [value, value];
  expect(() => checkTreeSize(value, "it")).toThrow("it exceeds the limit");
});

it("counts an object and its managed fields separately", () => {
  const object = (own: number, managed: number): object => ({
    metadata: { managedFields: [Array(managed - 2).fill(1)] },
    list: Array(own - 4).fill(1),
  });
  checkObjectSize(object(MAX_OBJECT_VALUES, MAX_MANAGED_VALUES), "it");
  expect(() => checkObjectSize(object(MAX_OBJECT_VALUES + 1, 2), "it")).toThrow("100000 values");
  expect(() => checkObjectSize(object(4, MAX_MANAGED_VALUES + 1), "it")).toThrow(
    "metadata.managedFields exceeds the limit of 150000 values",
  );
});
