/**
 * The limits of a schedule. Raft relies on synced data, so a schedule must not violate this
 * arbitrarily (Raft §5.2, §5.4, §8: votes, terms and logs are on stable storage).
 *
 * F1 a member may only lose confirmed data while a majority without it has everything;
 * F2 a disk that lies may only lose power under the condition of F1. Both rules are applied when a
 * fault strikes, in fault-context.ts;
 * F3 only members of one minority, chosen for the run, may be damaged or have a lying disk. The
 * others may be killed, paused, disconnected and lose power, even all at once: no synced data is
 * lost.
 *
 * Under a fair schedule the store never returns a wrong answer. A damaged member may refuse to
 * serve permanently. All others must serve again after the end of all faults.
 */
import type { Random } from "@sagong/base";
import { shuffle } from "../traffic/random-choices.ts";
import { findCoveredFault } from "./all-faults.ts";
import type { ScheduledFault } from "./fault.ts";

/**
 * F3: chooses the members that a run's faults may damage, as zero-based numbers. Empty for a
 * single-member cluster.
 */
export function chooseDamageable(random: Random, members: number): readonly number[] {
  const all = Array.from({ length: members }, (_, i) => i);
  return shuffle(random, all).slice(0, Math.ceil(members / 2) - 1);
}

/**
 * Describes why a schedule violates F3, as a hand-written schedule might. Returns undefined if the
 * schedule is fair.
 */
export function describeUnfairness(
  schedule: readonly ScheduledFault[],
  { members }: { readonly members: number },
): string | undefined {
  const struck = new Set(
    schedule
      .filter(({ fault }) => findCoveredFault(fault).damages)
      .map(({ parameters }) => Number(parameters["member"]) % members),
  );
  if (struck.size < members / 2) return undefined;
  return `it damages ${struck.size} of ${members} members; Raft promises nothing beyond a minority`;
}
