import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type CachedItem, PageCache } from "./page-cache.ts";

const item = (cachedBytes: number): CachedItem => ({ cachedBytes, isUsed: false });
const KEYS = [0, 1, 2, 3, 4, 5, 6, 7];

/** The same policy on an array. */
class QueueModel {
  queue: { readonly key: number; readonly bytes: number; isUsed: boolean }[] = [];

  get(key: number): number | undefined {
    const found = this.queue.find((one) => one.key === key);
    if (found) found.isUsed = true;
    return found?.bytes;
  }

  delete(key: number): void {
    this.queue = this.queue.filter((one) => one.key !== key);
  }

  set(key: number, bytes: number, bytesMax: number): void {
    this.delete(key);
    this.queue.push({ key, bytes, isUsed: false });
    while (this.queue.reduce((sum, one) => sum + one.bytes, 0) > bytesMax) {
      const first = this.queue.shift();
      if (first?.isUsed) this.queue.push({ ...first, isUsed: false });
    }
  }
}

describe("PageCache", () => {
  it("evicts the oldest item that was not used", () => {
    const cache = new PageCache<number, CachedItem>(30);
    for (const key of [0, 1, 2]) cache.set(key, item(10));
    cache.get(0);
    cache.set(3, item(10));
    expect(KEYS.filter((key) => cache.get(key))).toEqual([0, 2, 3]);
  });

  it("holds the same items as a queue with second turns", async () => {
    const step = fc.record({
      kind: fc.constantFrom("set", "set", "set", "get", "get", "delete", "deleteLarger"),
      key: fc.constantFrom(...KEYS),
      bytes: fc.integer({ min: 1, max: 40 }),
    });
    const steps = fc.array(step, { maxLength: 60, size: "max" });
    const property = fc.property(fc.nat(120), steps, (bytesMax, all) => {
      const [cache, model] = [new PageCache<number, CachedItem>(bytesMax), new QueueModel()];
      const answers: (readonly [number | undefined, number | undefined])[] = [];
      const get = (key: number): void => {
        answers.push([cache.get(key)?.cachedBytes, model.get(key)]);
      };
      for (const { kind, key, bytes } of all) {
        if (kind === "get") get(key);
        else if (kind === "delete") for (const one of [cache, model]) one.delete(key);
        else if (kind === "set") {
          cache.set(key, item(bytes));
          model.set(key, bytes, bytesMax);
        } else {
          cache.deleteWhere(({ cachedBytes }) => cachedBytes > bytes);
          model.queue = model.queue.filter((one) => one.bytes <= bytes);
        }
      }
      for (const key of KEYS) get(key);
      expect(answers.filter(([actual, expected]) => actual !== expected)).toEqual([]);
    });
    await fc.assert(property, { numRuns: 60 });
  });
});
