import { describe, expect, it } from "vitest";
import { LeaseRevocation } from "../gen/store.ts";
import { StateFixture } from "../testing/state-fixture.ts";
import { fitsDeletion, type HeapUse, heapUseOf } from "./heap-use.ts";

const MEBIBYTE = 1024 * 1024;
const COUNT = 200;

function setup(): { fixture: StateFixture; usedBytes: () => number } {
  const fixture = new StateFixture();
  return { fixture, usedBytes: heapUseOf(fixture, 1_024 * MEBIBYTE).usedBytes };
}

describe("heapUseOf()", () => {
  it("limits the state to a third of the heap, after subtracting the member's overhead", () => {
    expect(heapUseOf(new StateFixture(), 348 * MEBIBYTE).limitBytes).toBe(100 * MEBIBYTE);
    expect(heapUseOf(new StateFixture(), 48 * MEBIBYTE).limitBytes).toBe(4 * MEBIBYTE);
  });

  it("does not count keys or their history", () => {
    const { fixture, usedBytes } = setup();
    for (let i = 0; i < COUNT; i++) fixture.put(`k${i % 20}`, "");
    expect(usedBytes()).toBe(0);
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
});

describe("fitsDeletion()", () => {
  const heap = (limitBytes: number): HeapUse => ({ limitBytes, usedBytes: () => 0 });

  it("allows twice the limit for the keys and their overhead", () => {
    expect(fitsDeletion({ keys: 10, keyBytes: 200 }, heap(2_500))).toBe(true);
    expect(fitsDeletion({ keys: 10, keyBytes: 201 }, heap(2_500))).toBe(false);
  });

  it("allows at most ten million keys in any heap", () => {
    expect(fitsDeletion({ keys: 10_000_000, keyBytes: 0 }, heap(Infinity))).toBe(true);
    expect(fitsDeletion({ keys: 10_000_001, keyBytes: 0 }, heap(Infinity))).toBe(false);
  });
});
