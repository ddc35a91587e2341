import { describe, expect, it } from "vitest";
import { TableCache } from "./table-cache.ts";

const MIB = 1024 * 1024;

describe("TableCache", () => {
  it.each([
    ["its own limit", MIB, Infinity],
    ["an eighth of the store", Infinity, 8 * MIB],
  ])("keeps the newest tables, up to %s", (_, bytesMax, storeBytes) => {
    const cache = new TableCache(bytesMax);
    const fills = Array.from({ length: 250 }, (__, i) => i);
    const positions = fills.map((i) => cache.add(new Uint8Array(10_000).fill(i), storeBytes) ?? 0);
    const kept = positions.flatMap((position) => cache.get(position, 10_000) ?? []);
    expect(kept.length).toBeGreaterThan(85);
    expect(kept.length).toBeLessThanOrEqual(MIB / 10_000);
    const expected = fills.slice(-kept.length).map((i) => [i, i]);
    expect(kept.map((table) => [table[0], table[9_999]])).toEqual(expected);
  });

  it("keeps nothing without space", () => {
    expect(new TableCache(0).add(new Uint8Array(24), MIB)).toBeUndefined();
  });
});
