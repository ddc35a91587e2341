/** Opens the consensus components: proposals, linearizable reads, and leader tracking. */
import { randomBelow } from "@sagong/base";
import { ProposalRefusedError } from "@sagong/raft";
import type { ApplyResponse, ApplyResult } from "../apply/applier.ts";
import { AppliedWaiters } from "../consensus/applied-waiters.ts";
import { LeaderPresenceMonitor } from "../consensus/leader-presence.ts";
import { LinearizableReads } from "../consensus/linearizable-reads.ts";
import { Proposals } from "../consensus/proposals.ts";
import { RequestProposer } from "../consensus/request-proposer.ts";
import { lastEntryWithData, StartupGate } from "../consensus/startup-gate.ts";
import { BACKLOG_BYTES_MAX } from "../state/kv-state-machine.ts";
import { type HeaderFactory, responseOf } from "./response-headers.ts";
import type { MemberContext } from "./surroundings.ts";

export interface Consensus {
  /** Maximum duration of a request, as in etcd. */
  readonly timeoutMs: number;
  readonly applied: AppliedWaiters;
  readonly reads: LinearizableReads;
  readonly startup: StartupGate;
  readonly proposals: Proposals<ApplyResult, ApplyResponse>;
  readonly log: RequestProposer;
  readonly presence: LeaderPresenceMonitor;
  /** Makes waiting requests fail with `stopped`. */
  close(stopped: Error): void;
}

/** The fixed part of etcd's request timeout, which is 5 s plus twice the election timeout. */
const REQUEST_TIMEOUT_BASE_MS = 5_000;
/** The first proposal id is random and below 2^52, so that two runs of a member do not use the same ids. */
const FIRST_ID_HIGH = 2 ** 20;

export function openConsensus(context: MemberContext, header: HeaderFactory): Consensus {
  const { config, identity, state, raft, clock, random, afterCurrent, metrics } = context;
  const { electionTimeoutMs, maxRequestBytes } = config;
  const { medium, auth, machine } = state;
  const timeoutMs = REQUEST_TIMEOUT_BASE_MS + 2 * electionTimeoutMs;
  const applied = new AppliedWaiters(machine.appliedIndex);
  const lastSliceMs = (): number => machine.lastSliceMs;
  const reads = new LinearizableReads({
    raft,
    applied,
    clock,
    timeoutMs,
    lastSliceMs,
    defer: context.defer,
  });
  const startup = new StartupGate({
    ...context,
    reads,
    applied,
    // A member that once lost its disk may have applied entries that are no longer in its log.
    formerIndex: Math.max(lastEntryWithData(raft.inspect().log), state.rejoinPoint?.lastIndex ?? 0),
    hasServed: () => state.membership.hasPublished(identity.memberId),
    electionTimeoutMs,
    timeoutMs,
  });
  const proposals = new Proposals<ApplyResult, ApplyResponse>({
    memberId: identity.memberId,
    raft,
    clock,
    timeoutMs,
    electionTimeoutMs,
    lastSliceMs,
    isRetryable: (error) =>
      error instanceof ProposalRefusedError &&
      (error.reason === "no-leader" || error.reason === "transferring-leadership"),
    firstId: randomBelow(random, FIRST_ID_HIGH) * 2 ** 32 + random.nextUint32(),
    respond: (result) => responseOf(result, header),
    onFailed: () => metrics.proposalsFailed.increment(),
    afterCurrent,
  });
  const isBackedUp = (): boolean => medium.backlogBytes > BACKLOG_BYTES_MAX;
  const log = new RequestProposer({ proposals, auth, maxRequestBytes, isBackedUp });
  const presence = new LeaderPresenceMonitor({
    raft,
    clock,
    electionTimeoutMs,
    onNewLeader: () => metrics.leaderChanges.increment(),
  });
  return {
    timeoutMs,
    applied,
    reads,
    startup,
    proposals,
    log,
    presence,
    close: (stopped) => {
      presence.close();
      startup.close();
      proposals.close(stopped);
      reads.close();
      applied.close(stopped);
    },
  };
}
