/**
 * Simulates only raft's cores, in a group with membership changes
 * (packages/raft/src/testing/simulation.ts). For mistakes that need an order of events that occurs
 * once in thousands of runs. A run takes a few milliseconds.
 */
import { errorText } from "@sagong/base";
import { simulate } from "@sagong/raft/testing";
import type { Violation } from "../history/history.ts";

const STEPS = 1_500;

export async function simulateGroup({
  seed,
  members = 3,
}: {
  readonly seed: number;
  readonly members?: number;
}): Promise<{ readonly violations: readonly Violation[]; readonly digest: string }> {
  try {
    // A group of three loses disks only if its members do not change.
    const report = simulate({ seed, members, steps: STEPS, changes: seed % 4 !== 0 });
    return { violations: [], digest: JSON.stringify(report) };
  } catch (error) {
    const text = errorText(error);
    return { violations: [{ guarantee: "raft-group", text }], digest: text };
  }
}
