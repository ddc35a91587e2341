import { describe, expect, it } from "vitest";
import { EventType } from "../gen/kv.ts";
import type { Change } from "../mvcc/change.ts";
import { RecentChanges } from "./recent-changes.ts";

const change = (revision: number, bytes: Uint8Array = new Uint8Array(1)): Change => ({
  key: "k",
  type: EventType.PUT,
  revision,
  bytes,
  byteLength: bytes.length,
  event: { type: EventType.PUT, kv: undefined, prevKv: undefined },
});

/** The limit in bytes. */
const LIMIT = 10_000_000;

describe("RecentChanges", () => {
  it("holds every revision since the first one appended", () => {
    const recent = new RecentChanges(LIMIT);
    expect(recent.isEmpty).toBe(true);
    expect(recent.has(0)).toBe(false);
    for (const revision of [7, 8, 9]) recent.append([change(revision)], revision);
    expect([6, 7, 9, 10].map((revision) => recent.has(revision))).toEqual([
      false,
      true,
      true,
      false,
    ]);
    expect(recent.at(8)[0]?.revision).toBe(8);
    recent.clear();
    expect(recent.has(8)).toBe(false);
    recent.append([change(20)], 20);
    expect([recent.first, recent.last]).toEqual([20, 20]);
  });

  it("append() refuses a gap", () => {
    const recent = new RecentChanges(LIMIT);
    recent.append([change(2)], 2);
    expect(() => recent.append([change(4)], 4)).toThrow("revision 4 come behind those of 2");
  });

  it("expire() drops the changes that were added before the previous expire() call", () => {
    const recent = new RecentChanges(LIMIT);
    for (const revision of [7, 8, 9]) recent.append([change(revision)], revision);
    recent.expire();
    expect(recent.first).toBe(7);
    recent.append([change(10)], 10);
    recent.expire();
    expect([recent.first, recent.last]).toEqual([10, 10]);
    recent.expire();
    expect(recent.isEmpty).toBe(true);
    recent.append([change(11)], 11);
    expect([10, 11].map((revision) => recent.has(revision))).toEqual([false, true]);
  });

  it("drops the oldest changes when it is full, and leaves no gaps", () => {
    const recent = new RecentChanges(LIMIT);
    const bytes = new Uint8Array(10_000);
    for (let revision = 2; revision < 5_000; revision++) {
      recent.append([change(revision, bytes)], revision);
    }
    const { first } = recent;
    expect(first).toBeGreaterThan(2);
    expect(recent.last).toBe(4_999);
    const kept = Array.from({ length: 5_000 - first }, (_, i) => first + i);
    expect(kept.map((revision) => recent.at(revision)[0]?.revision)).toEqual(kept);
    expect(kept.length * 10_200).toBeLessThanOrEqual(LIMIT);
  });
});
