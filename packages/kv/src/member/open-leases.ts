/**
 * Sets up lease handling: expiry on the leader, and forwarding of requests to the leader, which
 * knows the remaining TTLs.
 */
import type { ServiceImplementation } from "@sagong/rpc";
import type { PeerChannels } from "../cluster/peer-channels.ts";
import { type LeaseCheckpoint, LeaseRevocation } from "../gen/store.ts";
import { LeaderLeases, LocalLeases } from "../lease-expiry/ask-leader.ts";
import { LeaderConfirmation } from "../lease-expiry/leader-confirmation.ts";
import { LeaseCheckpoints } from "../lease-expiry/lease-checkpoints.ts";
import { LeaseExpiry } from "../lease-expiry/lease-expiry.ts";
import { PendingRevocations } from "../lease-expiry/pending-revocations.ts";
import {
  createPeerLeaseService,
  type PeerLeases,
  createPeerLeaseClient,
} from "../lease/peer-lease-service.ts";
import type { Consensus } from "./open-consensus.ts";
import type { MemberContext } from "./surroundings.ts";
import { fromBinaryString } from "../mvcc/binary-string.ts";
import { scanLease } from "../mvcc/scan-keys.ts";

export interface Leases {
  /** Sends requests to the leader, which may be this member. */
  readonly atLeader: LeaderLeases;
  /** Resolves when no former leader answers renewals any more. */
  readonly outlastFormerLeader: () => Promise<void>;
  /** Answers the other members. */
  readonly service: ServiceImplementation;
  /** Called when the store has stopped following an etcd. */
  resume(): void;
  close(): void;
}

export function openLeases(
  context: MemberContext,
  { reads, applied, log, timeoutMs }: Consensus,
  { channels, signal }: { readonly channels: PeerChannels; readonly signal: AbortSignal },
): Leases {
  const { identity, state, raft, clock, logger, metrics } = context;
  const { electionTimeoutMs, leaseCheckpointIntervalMs: intervalMs } = context.config;
  const confirmation = new LeaderConfirmation({ raft, reads, clock });
  const propose = async (checkpoints: readonly LeaseCheckpoint[], term: number): Promise<void> => {
    const checkpointIndex = applied.appliedIndex;
    await log.proposeOwn("leaseRevoke", {
      id: 0n,
      expiredInTerm: term,
      checkpoints,
      checkpointIndex,
    });
  };
  const revocations = new PendingRevocations(raft);
  const expiry = new LeaseExpiry({
    lessor: state.lessor,
    raft,
    confirmation,
    applied,
    clock,
    logger,
    electionTimeoutMs,
    // The leases of a followed etcd expire there.
    isSuspended: () => state.applier.declarations.isFollowing,
    isRevocationPending: (id) => revocations.has(id),
    readKeys: (id) => readKeys(context, id),
    termBefore: (term) => termBefore(raft, term),
    startCheckpoints:
      intervalMs === undefined
        ? undefined
        : (term) =>
            new LeaseCheckpoints(
              { lessor: state.lessor, clock, logger, intervalMs, propose },
              term,
            ),
    // The revocation takes effect only in the term in which the expiry was detected.
    revoke: async ({ id, term }) => {
      await log.proposeOwn("leaseRevoke", LeaseRevocation.create({ id, expiredInTerm: term }));
      metrics.leaseExpired.increment();
    },
  });
  const own = new LocalLeases(expiry);
  const peer = (id: bigint): PeerLeases | undefined => {
    const channel = channels.to(id);
    const timeouts = { timeoutMs: electionTimeoutMs, keysTimeoutMs: timeoutMs };
    return channel && createPeerLeaseClient(channel, timeouts);
  };
  const { memberId } = identity;
  return {
    atLeader: new LeaderLeases({ own, raft, memberId, peer, clock, timeoutMs, signal }),
    outlastFormerLeader: () => confirmation.waitOutFormerLeader(signal),
    service: createPeerLeaseService(own),
    resume: () => expiry.resume(),
    close: () => {
      expiry.close();
      confirmation.close();
    },
  };
}

async function readKeys({ state, driver }: MemberContext, id: bigint): Promise<Uint8Array[]> {
  const keys: Uint8Array[] = [];
  const steps = scanLease(state.store, id, (key) => keys.push(fromBinaryString(key)));
  await driver.run(steps, { pins: true });
  return keys;
}

/** Every leader that has answered a renewal has an entry in the log of its successors. */
function termBefore(raft: MemberContext["raft"], term: number): number {
  const { log } = raft.inspect();
  let index = log.lastIndex;
  while (log.entryAt(index)?.term === term) index--;
  return log.entryAt(index)?.term ?? log.snapshot.term;
}
