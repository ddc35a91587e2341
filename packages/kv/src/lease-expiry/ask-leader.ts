/**
 * Renews leases and reads their remaining TTLs, which only the leader knows. A leader answers
 * locally, and any other member asks the leader. If the leader changes, the request is retried, as
 * in etcd. Retrying is safe for both operations.
 */
import { type Clock, delay } from "@sagong/base";
import type { RaftNode } from "@sagong/raft";
import { RpcError, StatusCode } from "@sagong/rpc";
import { StoreError } from "../errors/store-error.ts";
import type {
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
} from "../gen/rpc.ts";
import type { LeaseExpiry } from "./lease-expiry.ts";
import type { PeerLeases } from "../lease/peer-lease-service.ts";

/**
 * Answers lease requests locally, including those forwarded by peers. Throws "not leader" if this
 * member is not the leader.
 */
export class LocalLeases implements PeerLeases {
  readonly #expiry: LeaseExpiry;

  constructor(expiry: LeaseExpiry) {
    this.#expiry = expiry;
  }

  renew({ id }: LeaseKeepAliveRequest): LeaseKeepAliveResponse | Promise<LeaseKeepAliveResponse> {
    if (!this.#expiry.isPrimary) throw new StoreError("notLeader");
    const ttl = this.#expiry.renew(id);
    if (typeof ttl === "number") return { header: undefined, id, ttl };
    return ttl.then((later) => ({ header: undefined, id, ttl: later }));
  }

  async timesOf({ id, keys }: LeaseTimeToLiveRequest): Promise<LeaseTimeToLiveResponse> {
    if (!this.#expiry.isPrimary) throw new StoreError("notLeader");
    const times = await this.#expiry.timesOf(id, { withKeys: keys });
    return {
      header: undefined,
      id,
      ttl: times.ttlSeconds,
      grantedTtl: times.grantedSeconds,
      keys: times.keys,
    };
  }
}

interface LeaderLeasesOptions {
  readonly own: PeerLeases;
  readonly raft: Pick<RaftNode, "status">;
  readonly memberId: bigint;
  /** Returns the leases of another member, over its peer port. */
  readonly peer: (memberId: bigint) => PeerLeases | undefined;
  readonly clock: Clock;
  readonly timeoutMs: number;
  /** Aborted when the member closes. Waiting requests fail with the abort reason. */
  readonly signal: AbortSignal;
}

/** Delay before the next request to the leader, as in etcd. */
const RETRY_MS = 50;

export class LeaderLeases implements PeerLeases {
  readonly #options: LeaderLeasesOptions;

  constructor(options: LeaderLeasesOptions) {
    this.#options = options;
  }

  /** Throws or rejects if the request is refused. */
  renew(request: LeaseKeepAliveRequest): LeaseKeepAliveResponse | Promise<LeaseKeepAliveResponse> {
    const { raft, memberId, own } = this.#options;
    if (raft.status().leaderId === memberId) {
      try {
        const answer = own.renew(request);
        if (!(answer instanceof Promise)) return answer;
        return this.#callLeader((leases) => leases.renew(request), answer);
      } catch (error) {
        if (!isTransient(error)) throw error;
      }
    }
    return this.#callLeader((leases) => leases.renew(request));
  }

  timesOf(request: LeaseTimeToLiveRequest): Promise<LeaseTimeToLiveResponse> {
    return this.#callLeader((leases) => leases.timesOf(request));
  }

  /** `first` is the answer to a request that has already been sent. */
  async #callLeader<T>(
    question: (leases: PeerLeases) => T | Promise<T>,
    first?: Promise<T>,
  ): Promise<T> {
    const { clock, timeoutMs, signal } = this.#options;
    const deadlineMs = clock.monotonicMs() + timeoutMs;
    let answer: T | Promise<T> | undefined = first;
    for (;;) {
      signal.throwIfAborted();
      const leases = this.#leaderLeases();
      try {
        if (answer === undefined && leases) answer = question(leases);
        if (answer !== undefined) return await answer;
      } catch (error) {
        if (!isTransient(error)) throw error;
      }
      answer = undefined;
      if (clock.monotonicMs() >= deadlineMs) {
        throw new StoreError(leases ? "timeout" : "noLeader");
      }
      await delay(clock, RETRY_MS, signal);
    }
  }

  #leaderLeases(): PeerLeases | undefined {
    const { raft, memberId, own, peer } = this.#options;
    const { leaderId } = raft.status();
    if (leaderId === undefined) return undefined;
    return leaderId === memberId ? own : peer(leaderId);
  }
}

/** Whether the request may succeed later or at another leader. */
function isTransient(error: unknown): boolean {
  if (error instanceof StoreError) return ["notLeader", "leaderChanged"].includes(error.code);
  if (!(error instanceof RpcError)) return false;
  const { code } = error;
  return (
    code === StatusCode.unavailable ||
    code === StatusCode.failedPrecondition ||
    code === StatusCode.deadlineExceeded
  );
}
