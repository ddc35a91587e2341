import { describe, expect, it } from "vitest";
import type { AutoCompaction } from "../config/parse-auto-compaction.ts";
import { compactionPlan } from "./auto-compaction-plan.ts";

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

/** Returns the compactions of a store with one write per minute. Each one succeeds immediately. */
function simulateCompactions(
  policy: AutoCompaction,
  forMs: number,
): { minute: number; revision: number }[] {
  const revisionAt = (nowMs: number): number => 1 + Math.floor(nowMs / MINUTE_MS);
  const plan = compactionPlan(policy, { nowMs: 0, revision: 1 });
  const found: { minute: number; revision: number }[] = [];
  for (let nowMs = plan.intervalMs; nowMs <= forMs; nowMs += plan.intervalMs) {
    const revision = plan.dueRevision({ nowMs, revision: revisionAt(nowMs) });
    if (revision === undefined) continue;
    found.push({ minute: nowMs / MINUTE_MS, revision });
    plan.onCompacted(revision, nowMs + 1);
  }
  return found;
}

describe("compactionPlan()", () => {
  it("runs every ten minutes if the retention is ten minutes", () => {
    expect(
      simulateCompactions({ mode: "periodic", periodMs: 10 * MINUTE_MS }, 31 * MINUTE_MS),
    ).toEqual([
      { minute: 10, revision: 1 },
      { minute: 20, revision: 10 },
      { minute: 30, revision: 20 },
    ]);
  });

  it("runs every hour after the first day if the retention is one day", () => {
    const found = simulateCompactions({ mode: "periodic", periodMs: 24 * HOUR_MS }, 26 * HOUR_MS);
    expect(found.map(({ minute }) => minute / 60)).toEqual([24, 25, 26]);
    expect(found.at(-1)?.revision).toBe(1 + 2 * 60 - 6);
  });

  it("retries a failed compaction after a tenth of the period", () => {
    const plan = compactionPlan({ mode: "periodic", periodMs: 1_000 }, { nowMs: 0, revision: 5 });
    const dueAt = (nowMs: number) => plan.dueRevision({ nowMs, revision: 9 });
    for (let nowMs = 100; nowMs < 1_000; nowMs += 100) expect(dueAt(nowMs)).toBeUndefined();
    expect([dueAt(1_000), dueAt(1_100), dueAt(1_200)]).toEqual([5, 5, 9]);
  });

  it("keeps the last N revisions, and checks every five minutes", () => {
    expect(simulateCompactions({ mode: "revision", revisions: 8 }, 16 * MINUTE_MS)).toEqual([
      { minute: 10, revision: 3 },
      { minute: 15, revision: 8 },
    ]);
  });
});
