import { describe, expect, it } from "vitest";
import { OwnWriteCache } from "./own-write-cache.ts";

const object = { metadata: { name: "web" } };
const bytesOf = (length: number): Uint8Array => new Uint8Array(length).fill(7);

describe("OwnWriteCache", () => {
  it("returns an object once, and only for the same key and bytes", () => {
    const known = new OwnWriteCache();
    known.put("/pods/web", { bytes: bytesOf(10), object });
    expect(known.take("/pods/other", bytesOf(10))).toBeUndefined();
    expect(known.take("/pods/web", bytesOf(11))).toBeUndefined();
    expect(known.take("/pods/web", bytesOf(10))).toBe(object);
    expect(known.take("/pods/web", bytesOf(10))).toBeUndefined();
  });

  it("caches at most 1,000 small objects, and never a large object", () => {
    const known = new OwnWriteCache();
    for (let i = 0; i <= 1_000; i++) known.put(`/pods/${i}`, { bytes: bytesOf(10), object });
    expect(known.take("/pods/0", bytesOf(10))).toBeUndefined();
    expect(known.take("/pods/1", bytesOf(10))).toBe(object);
    known.put("/pods/2", { bytes: bytesOf(1_000_000), object });
    expect(known.take("/pods/2", bytesOf(1_000_000))).toBeUndefined();
  });
});
