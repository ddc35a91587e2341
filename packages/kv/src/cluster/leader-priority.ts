/**
 * Moves the leadership to members with a higher `--leader-priority`. Elections ignore priorities, so
 * safety and failover do not depend on them. A member that has been healthy and current for a while
 * asks the leader, which transfers the leadership. Members with the priority 0 never ask.
 */
import { type Clock, errorText, type Logger, sleep } from "@sagong/base";
import { majorityOf, type RaftNode } from "@sagong/raft";
import {
  implement,
  type MethodDescriptor,
  RpcError,
  type ServiceImplementation,
  StatusCode,
} from "@sagong/rpc";
import type { StoreConfig } from "../config/store-config.ts";
import type { LinearizableReads } from "../consensus/linearizable-reads.ts";
import { LeadRequest, LeadResponse } from "../gen/store.ts";
import { idText } from "./identity.ts";
import type { Membership } from "./membership.ts";
import type { PeerChannels } from "./peer-channels.ts";

interface LeaderPriorityOptions {
  readonly config: Pick<StoreConfig, "leaderPriority" | "electionTimeoutMs">;
  readonly memberId: bigint;
  readonly raft: Pick<RaftNode, "status" | "onLeaderChange" | "transferLeadership" | "connectedMs">;
  readonly reads: Pick<LinearizableReads, "wait">;
  readonly membership: Pick<Membership, "confState">;
  readonly channels: Pick<PeerChannels, "to">;
  /** Whether this member's data and disk are well, and it is not stopping. */
  readonly isHealthy: () => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Aborted when the member closes. */
  readonly signal: AbortSignal;
}

const LEAD: MethodDescriptor<LeadRequest, LeadResponse, "unary"> = {
  path: "/sagong.store.Priority/Lead",
  kind: "unary",
  request: LeadRequest,
  response: LeadResponse,
};

/** A member asks after this many good checks in a row. There is one in each election timeout. */
const GOOD_CHECKS_MIN = 3;
/** A member is handed the leadership at most once in this many election timeouts. */
const PAUSE_ELECTION_TIMEOUTS = 60;

/** The leader's side. It runs on every member, because the next leader must know who flaps. */
export function createPriorityService(options: LeaderPriorityOptions): ServiceImplementation {
  const { config, raft, membership, clock, logger } = options;
  const pauseMs = PAUSE_ELECTION_TIMEOUTS * config.electionTimeoutMs;
  /** The time at which each member last became the leader, or was asked to. */
  const lastTurnsMs = new Map<bigint, number>();
  let loggedTurnMs: number | undefined;
  raft.onLeaderChange(({ leaderId }) => {
    if (leaderId !== undefined) lastTurnsMs.set(leaderId, clock.monotonicMs());
  });
  const lead = async ({ memberId, priority }: LeadRequest): Promise<LeadResponse> => {
    const isHigher = priority > (config.leaderPriority ?? 0);
    const isPaused = clock.monotonicMs() - (lastTurnsMs.get(memberId) ?? -Infinity) < pauseMs;
    const isVoter = membership.confState.voters.includes(memberId);
    const turnMs = lastTurnsMs.get(memberId);
    if (isHigher && isPaused && turnMs !== loggedTurnMs) {
      loggedTurnMs = turnMs;
      logger.info("hand-over delayed, because the member has led recently", {
        to: idText(memberId),
      });
    }
    if (isHigher && isVoter && !isPaused && raft.status().role === "leader") {
      lastTurnsMs.set(memberId, clock.monotonicMs());
      const fields = { to: idText(memberId), priority };
      await raft.transferLeadership(memberId).then(
        () => logger.info("leadership handed over", fields),
        (error: unknown) =>
          logger.info("leadership not handed over", { ...fields, error: errorText(error) }),
      );
    }
    return { isHigher };
  };
  return implement({ name: "sagong.store.Priority", methods: { lead: LEAD } }, { lead });
}

/** The follower's side. Resolves when the member closes, and never rejects. */
export async function askToLead(options: LeaderPriorityOptions): Promise<void> {
  const { config, memberId, raft, channels, clock, logger, signal } = options;
  const { leaderPriority: priority = 0, electionTimeoutMs } = config;
  if (priority === 0) return;
  let goodChecks = 0;
  /** The last term whose leader is known to stay. */
  let settledTerm = 0;
  for (;;) {
    const deadlineMs = clock.monotonicMs() + 2 * electionTimeoutMs;
    await sleep(clock, electionTimeoutMs, signal);
    if (signal.aborted) return;
    const { leaderId, term } = raft.status();
    try {
      const isWanted = leaderId !== undefined && leaderId !== memberId && term !== settledTerm;
      goodChecks = isWanted && (await isFit(options, deadlineMs)) ? goodChecks + 1 : 0;
      if (leaderId === undefined || goodChecks < GOOD_CHECKS_MIN) continue;
      const limits = { timeoutMs: 2 * electionTimeoutMs, signal };
      const answer = await channels.to(leaderId)?.unary(LEAD, { memberId, priority }, limits);
      if (answer?.isHigher === false) settledTerm = term;
    } catch (error) {
      goodChecks = 0;
      // A leader that knows no priorities stays.
      if (error instanceof RpcError && error.code === StatusCode.unimplemented) settledTerm = term;
      logger.debug("failed to ask for the leadership", { error: errorText(error) });
    }
  }
}

/**
 * A linearizable read shows that this member hears the leader, and has applied its log. A member that
 * lags or was frozen misses the deadline.
 */
async function isFit(options: LeaderPriorityOptions, deadlineMs: number): Promise<boolean> {
  const { memberId, raft, reads, membership, clock } = options;
  await reads.wait();
  const isCurrent = clock.monotonicMs() < deadlineMs;
  const { voters } = membership.confState;
  const reached = voters.filter((id) => id === memberId || raft.connectedMs(id) !== undefined);
  return isCurrent && reached.length >= majorityOf(voters.length) && options.isHealthy();
}
