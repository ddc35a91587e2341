/**
 * Simulates one state machine with restarts (packages/kv/src/testing/simulate-rebuilds.ts). Use it
 * for mistakes that depend on certain keys or requests and need only one member.
 */
import { simulateRebuilds } from "@sagong/kv/testing";
import type { Violation } from "../history/history.ts";

export async function simulateState({
  seed,
}: {
  readonly seed: number;
}): Promise<{ readonly violations: readonly Violation[]; readonly digest: string }> {
  const text = simulateRebuilds(seed);
  const violations = text === undefined ? [] : [{ guarantee: "rebuilt-as-served", text }];
  return { violations, digest: text ?? "" };
}
