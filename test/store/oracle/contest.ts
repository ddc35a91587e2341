/**
 * One step in which a lease waits for a lock or leadership that another lease holds. The queue is
 * empty at the end.
 */
import { encodeUtf8 } from "@sagong/base";
import { RangeRequest } from "@sagong/kv/client";
import {
  CampaignRequest,
  DeleteRangeRequest,
  ElectionService,
  KvService,
  LeaseRevokeRequest,
  LeaseService,
  LockRequest,
  LockService,
} from "@sagong/kv/testing";
import type { CallOptions, Channel } from "@sagong/rpc";
import { retryUntil } from "../../support/until.ts";
import { answerOf, type CallStep } from "./step.ts";

/** Time after which an answer counts as missing on both servers. */
const LIMIT_MS = 10_000;

export const CONTEST_PATH = "/v3lockpb.Lock/Contest";
/** The outcome of a second lease that gives up, but keeps its key. */
export const STAYS_QUEUED = "stays in the queue";
export const SERVICES = ["lock", "election"] as const;
/**
 * Events that end the wait: the first lease leaves or is revoked, or the second one is revoked or
 * gives up.
 */
export const ENDINGS = ["first leaves", "first ends", "second ends", "second gives up"] as const;

export interface Contest {
  readonly service: (typeof SERVICES)[number];
  /** Ids of the leases. */
  readonly first: bigint;
  readonly second: bigint;
  readonly ending: (typeof ENDINGS)[number];
}

export function contestStep(contest: Contest): CallStep {
  return {
    kind: "call",
    path: CONTEST_PATH,
    request: contest,
    send: (channel, _names, options) => runContest(contest, channel, options),
  };
}

async function runContest(
  { service, first, second, ending }: Contest,
  channel: Channel,
  options: CallOptions,
): Promise<unknown> {
  const name = encodeUtf8("contest");
  const keyOf = (lease: bigint): Uint8Array => encodeUtf8(`contest/${lease.toString(16)}`);
  const enter = async (lease: bigint, signal?: AbortSignal): Promise<unknown> => {
    const how = signal ? { ...options, signal } : options;
    const asked =
      service === "lock"
        ? channel.unary(LockService.methods.lock, LockRequest.create({ name, lease }), how)
        : channel.unary(
            ElectionService.methods.campaign,
            CampaignRequest.create({ name, lease }),
            how,
          );
    return await answerOf<unknown>(asked);
  };
  const leave = (lease: bigint): Promise<unknown> => {
    const request = DeleteRangeRequest.create({ key: keyOf(lease) });
    return answerOf(channel.unary(KvService.methods.deleteRange, request, options));
  };
  const end = (id: bigint): Promise<unknown> => {
    const request = LeaseRevokeRequest.create({ id });
    return answerOf(channel.unary(LeaseService.methods.leaseRevoke, request, options));
  };
  const isThere = async (lease: bigint): Promise<boolean> => {
    const request = RangeRequest.create({ key: keyOf(lease) });
    const found = await answerOf(channel.unary(KvService.methods.range, request, options));
    return typeof found !== "string" && found.count > 0;
  };

  const held = await enter(first);
  if (typeof held === "string") return { held };
  const giving = new AbortController();
  let isAnswered = false;
  const waiting = enter(second, giving.signal).finally(() => {
    isAnswered = true;
  });
  await retryUntil("the second is in the queue or has an answer", LIMIT_MS, async () => {
    // A lease that already holds the lock does not wait.
    const isQueued = first !== second && (await isThere(second));
    if (!isAnswered && !isQueued) throw new Error("neither");
  });
  const endings: Readonly<Record<Contest["ending"], () => Promise<unknown>>> = {
    "first leaves": () => leave(first),
    "first ends": () => end(first),
    "second ends": () => end(second),
    "second gives up": async () => {
      giving.abort();
      await waiting;
      const hasLeft = retryUntil("the second has left", LIMIT_MS, async () => {
        if (first !== second && (await isThere(second))) throw new Error("it is there");
      });
      return await hasLeft.then(
        () => undefined,
        () => STAYS_QUEUED,
      );
    },
  };
  const ended = await endings[ending]();
  // If the user is not allowed to remove the holder, the second lease stops waiting.
  const left = await leave(first);
  if (typeof left === "string") giving.abort();
  return { held, ended, left, gained: await waiting, after: await leave(second) };
}
