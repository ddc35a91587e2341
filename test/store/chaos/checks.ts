/**
 * Reads the final data of all members for the history checkers (packages/robustness). Also checks
 * one thing that those checkers cannot see: whether HashKV is equal at the same revision.
 */
import { HashKVRequest, MaintenanceService } from "@sagong/kv/testing";
import {
  callStore,
  checkHashes,
  checkHistory,
  type FinalState,
  type History,
  type LeaseBounds,
  leaseBounds,
  type MemberHash,
  type Violation,
} from "@sagong/robustness";
import type { Channel } from "@sagong/rpc";
import { retryUntil } from "../../support/until.ts";
import type { ChaosCluster } from "./cluster.ts";

type UnsettledPeriods = NonNullable<LeaseBounds["unsettled"]>;

/** The longest election timeout that any fault gives a member (faults/version-faults.ts). */
const ELECTION_MS_MAX = 2_000;
const LIMIT_MS = 30_000;
const CALL_TIMEOUT_MS = 10_000;
/** Selects all keys when used as both key and range end (etcd's API). */
const ALL_KEYS = "\0";

export interface FinalCheck {
  readonly states: readonly FinalState[];
  readonly violations: readonly Violation[];
}

/**
 * Reads the state of all members. Nobody writes any more, and every member has all revisions or
 * will soon have them.
 */
export async function readFinalStates(
  cluster: ChaosCluster,
  revision: number,
): Promise<FinalCheck> {
  const looks = await Promise.all(
    cluster.members.map(async (member) => {
      const channel = cluster.channel(member);
      try {
        return {
          // A member that has not applied this revision yet returns an error.
          hash: await retryUntil(`${member.name} has a hash`, LIMIT_MS, () =>
            hashOf(channel, member.name, revision),
          ),
          state: await stateOf(channel, member.name),
        };
      } finally {
        await channel.close();
      }
    }),
  );
  return {
    states: looks.map(({ state }) => state),
    violations: checkHashes(looks.map(({ hash }) => hash)),
  };
}

/**
 * Checks everything that clients were told against the final data of the members. `unsettled`
 * contains the periods from the start of each fault until all members made progress again.
 */
export function checkChaosHistory(
  history: History,
  {
    finalStates,
    unsettled,
  }: { readonly finalStates: readonly FinalState[]; readonly unsettled: UnsettledPeriods },
): readonly Violation[] {
  return checkHistory(history, {
    ...(finalStates.length > 0 && { finalStates }),
    leaseBounds: leaseBounds({ electionMs: ELECTION_MS_MAX, unsettled }),
  });
}

async function hashOf(channel: Channel, member: string, revision: number): Promise<MemberHash> {
  const { hashKv } = MaintenanceService.methods;
  const request = HashKVRequest.create({ revision });
  const answer = await channel.unary(hashKv, request, { timeoutMs: CALL_TIMEOUT_MS });
  return { member, revision, compactRevision: answer.compactRevision, hash: answer.hash };
}

/** Reads the member's own state with a serializable read, not the leader's state. */
async function stateOf(channel: Channel, member: string): Promise<FinalState> {
  const request = {
    kind: "range",
    key: ALL_KEYS,
    rangeEnd: ALL_KEYS,
    serializable: true,
  } as const;
  const answer = await callStore(channel, request, { timeoutMs: CALL_TIMEOUT_MS });
  if (answer.kind !== "range") throw new Error(`a range was answered by a ${answer.kind}`);
  return { member, revision: answer.revision, kvs: answer.kvs };
}
