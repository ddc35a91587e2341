import { describe, expect, it } from "vitest";
import { LeaseRevocation } from "../gen/store.js";
import { StateFixture } from "../testing/state-fixture.js";
import { heapUseOf } from "./heap-use.js";

const MEBIBYTE = 1024 * 1024;
const COUNT = 200;

function setup(): { fixture: StateFixture; usedBytes: () => number; compact: () => void } {
  const fixture = new StateFixture();
  const compact = (): void => {
    fixture.compact(fixture.store.revision);
    fixture.cleanUp();
  };
  return { fixture, usedBytes: heapUseOf(fixture, 1_024 * MEBIBYTE).usedBytes, compact };
}

describe("heapUseOf()", () => {
  it("limits the state to a third of the heap, after subtracting the member's overhead", () => {
    expect(heapUseOf(new StateFixture(), 348 * MEBIBYTE).limitBytes).toBe(100 * MEBIBYTE);
    expect(heapUseOf(new StateFixture(), 48 * MEBIBYTE).limitBytes).toBe(4 * MEBIBYTE);
  });

  it("counts the history of a key until it is compacted", () => {
    const { fixture, usedBytes, compact } = setup();
    fixture.put("a", "");
    const before = usedBytes();
    for (let i = 0; i < COUNT; i++) fixture.put("a", "");
    expect(usedBytes()).toBeGreaterThan(before + COUNT * 16);
    compact();
    expect(usedBytes()).toBe(before);
  });

  it("counts leases until they are revoked", () => {
    const { fixture, usedBytes } = setup();
    for (let id = 1n; id <= COUNT; id++) fixture.grant(id, 60);
    expect(usedBytes()).toBeGreaterThan(COUNT * 300);
    for (let id = 1n; id <= COUNT; id++) {
      fixture.apply({ kind: "leaseRevoke", value: LeaseRevocation.create({ id }) });
    }
    expect(usedBytes()).toBe(0);
  });

  it("counts a deleted key at half its size after one compaction, and not at all after two", () => {
    const { fixture, usedBytes, compact } = setup();
    for (let i = 0; i < COUNT; i++) fixture.put(`k${i}`.padEnd(1_000), "");
    const full = usedBytes();
    fixture.delete("k", "l");
    expect(usedBytes()).toBeGreaterThan(full);
    compact();
    expect(usedBytes() / full).toBeCloseTo(0.5, 1);
    fixture.put("a", "");
    compact();
    expect(usedBytes() / full).toBeCloseTo(0, 1);
  });
});
