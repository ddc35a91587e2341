/** Reads what each member holds at the end of a run, for the checkers. */
import { type Clock, sleep } from "@sagong/base";
import { isEtcdError } from "@sagong/kv/client";
import { HashKVRequest, MaintenanceService } from "@sagong/kv/testing";
import { type Channel, RpcError } from "@sagong/rpc";
import type { FinalState } from "../check/check-context.ts";
import type { MemberHash } from "../check/compare-members.ts";
import { ALL_KEYS } from "../check/model/key-range.ts";
import { callStore } from "../history/call-store.ts";
import type { ChaosTarget } from "./chaos-target.ts";

export interface FinalRead {
  /** The revision of the last write. Every member has it, or will soon have it. */
  readonly revision: number;
  /** Whether another program may have compacted that revision. */
  readonly isShared: boolean;
  readonly limitMs: number;
  readonly clock: Clock;
}

export interface MemberEnd {
  readonly state: FinalState;
  readonly hash: MemberHash | undefined;
}

const CALL_OPTIONS = { timeoutMs: 10_000 };
const RETRY_MS = 50;

/** Rejects if a member does not answer within the limit. */
export async function readFinalStates(
  { members, connect }: ChaosTarget,
  read: FinalRead,
): Promise<readonly MemberEnd[]> {
  const untilMs = read.clock.monotonicMs() + read.limitMs;
  const readWithRetries = async (member: string): Promise<readonly MemberEnd[]> => {
    for (;;) {
      const channel = connect(member);
      try {
        return [await readMember(channel, member, read)];
      } catch (error) {
        if (!(error instanceof RpcError)) throw error;
        if (read.isShared && isEtcdError(error.message, "compacted")) return [];
        if (read.clock.monotonicMs() > untilMs) {
          const text = `${member} does not serve revision ${read.revision}: ${error.message}`;
          throw new Error(text, { cause: error });
        }
      } finally {
        await channel.close();
      }
      await sleep(read.clock, RETRY_MS);
    }
  };
  return (await Promise.all(members.map(readWithRetries))).flat();
}

/** The read is serializable, so that it returns the member's own state. */
async function readMember(
  channel: Channel,
  member: string,
  { revision, isShared }: FinalRead,
): Promise<MemberEnd> {
  const { key } = ALL_KEYS;
  const request = { kind: "range", key, rangeEnd: key, revision, serializable: true } as const;
  const answer = await callStore(channel, request, CALL_OPTIONS);
  if (answer.kind !== "range") throw new Error(`a range was answered by a ${answer.kind}`);
  const state = { member, revision, kvs: answer.kvs };
  if (isShared) return { state, hash: undefined };
  const { compactRevision, hash } = await channel.unary(
    MaintenanceService.methods.hashKv,
    HashKVRequest.create({ revision }),
    CALL_OPTIONS,
  );
  return { state, hash: { member, revision, compactRevision, hash } };
}
