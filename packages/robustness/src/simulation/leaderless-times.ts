/**
 * Additional input for the checkers: the periods in which leases cannot be expected to end, and the
 * final content of the members.
 */
import type { CheckContext, FinalState } from "../check/check-context.ts";
import { leaseBounds, type LeaseBounds } from "../check/lease-bounds.ts";
import { callStore } from "../history/call-store.ts";
import type { SimulatedMember } from "../member/simulated-member.ts";

/**
 * Fraction by which a fault may speed up a member's clock: 2 %, plus a margin for the start of the
 * fault.
 */
const DRIFT_SHARE = 0.03;
/** The longest election timeout with which members are started (faults/version-faults.ts). */
const ELECTION_MS_MAX = 3_000;
const READ_TIMEOUT_MS = 5_000;

/**
 * Tracks periods in which no leader can commit. The time limits for leases depend on these periods.
 */
export class LeaderlessTimes {
  readonly #times: { readonly fromMs: number; readonly toMs: number }[] = [];

  add(fromMs: number, toMs: number = fromMs): void {
    this.#times.push({ fromMs, toMs });
  }

  /** `delayMs` is the time that the run's conditions add to a revocation. */
  leaseBounds(delayMs: number): LeaseBounds {
    const unsettled = this.#times.toSorted((a, b) => a.fromMs - b.fromMs);
    const bounds = leaseBounds({ electionMs: ELECTION_MS_MAX, driftShare: DRIFT_SHARE, unsettled });
    return { ...bounds, outliveMs: bounds.outliveMs + delayMs };
  }
}

/** The final state of each running member, read from its own copy. */
export async function finalStatesOf(
  members: readonly SimulatedMember[],
): Promise<NonNullable<CheckContext["finalStates"]>> {
  return await Promise.all(
    members.filter(({ isRunning }) => isRunning).map(async (member) => await stateOf(member)),
  );
}

async function stateOf(member: SimulatedMember): Promise<FinalState> {
  const request = { kind: "range", key: "\0", rangeEnd: "\0", serializable: true } as const;
  const channel = member.channel("judge");
  try {
    const answer = await callStore(channel, request, { timeoutMs: READ_TIMEOUT_MS });
    if (answer.kind !== "range") throw new Error(`A range was answered by a ${answer.kind}`);
    return { member: member.name, revision: answer.revision, kvs: answer.kvs };
  } finally {
    await channel.close();
  }
}
