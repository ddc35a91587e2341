import { describe, expect, it } from "vitest";
import { SharedReadCache } from "./shared-reads.ts";

describe("SharedReadCache", () => {
  it("shares one read among all callers, and evicts the oldest result when full", async () => {
    const reads = new SharedReadCache<string>(6, ({ length }) => length);
    const begun: string[] = [];
    const get = (key: string): Promise<string> =>
      reads.get(key, async () => {
        begun.push(key);
        return key;
      });
    await expect(Promise.all([get("one"), get("one"), get("two")])).resolves.toEqual([
      "one",
      "one",
      "two",
    ]);
    await get("six");
    await get("two");
    expect(begun).toEqual(["one", "two", "six"]);
    await get("one");
    expect(begun).toEqual(["one", "two", "six", "one"]);
  });

  it("reads again after a failure", async () => {
    const reads = new SharedReadCache<number>(100, () => 1);
    await expect(reads.get("a", () => Promise.reject(new Error("no store")))).rejects.toThrow(
      "no store",
    );
    await expect(reads.get("a", async () => 5)).resolves.toBe(5);
  });
});
