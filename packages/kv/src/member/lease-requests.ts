/**
 * Answers the requests of etcd's Lease service. Grants and revocations go through the log. Renewals
 * and remaining times come from the leader. The list of leases is a linearizable read.
 */
import { EMPTY_BYTES, type Random, randomId } from "@sagong/base";
import { type GuardedKeys, isReservedLease, reservedLease } from "../apply/guarded-keys.ts";
import type { Access } from "../authentication/access.ts";
import type { Caller } from "../authentication/authenticator.ts";
import type { LinearizableReads } from "../consensus/linearizable-reads.ts";
import { Lane } from "../fairness/client.ts";
import type { Fairness } from "../fairness/open-fairness.ts";
import type {
  LeaseGrantRequest,
  LeaseGrantResponse,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseLeasesResponse,
  LeaseRevokeRequest,
  LeaseRevokeResponse,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
} from "../gen/rpc.ts";
import { LeaseRevocation } from "../gen/store.ts";
import type { Lease, Lessor } from "../lease/lessor.ts";
import { minTtlSeconds } from "../lease/min-ttl.ts";
import type { PeerLeases } from "../lease/peer-lease-service.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import type { StepDriver } from "../state/step-driver.ts";
import type { ClientProposer } from "./client-proposer.ts";
import type { GuardedKeyAccess } from "./guarded-key-access.ts";
import type { HeaderFactory } from "./response-headers.ts";
import type { ReadableState } from "../apply/range-cursor.ts";
import type { Steps } from "../mvcc/steps.ts";

interface LeaseRequestsParts extends ReadableState {
  readonly driver: StepDriver;
  readonly electionTimeoutMs: number;
  readonly header: HeaderFactory;
  readonly lessor: Lessor;
  readonly log: ClientProposer;
  readonly reads: Pick<LinearizableReads, "wait">;
  /** Must be awaited before a lease is reported as gone (C3 in lease-expiry/leader-confirmation.ts). */
  readonly outlastFormerLeader: () => Promise<void>;
  /** Sends lease requests to the leader. */
  readonly leaderLeases: PeerLeases;
  readonly access: Access;
  readonly fairness: Fairness;
  /** Undefined if every caller may access all keys. */
  readonly guard: GuardedKeyAccess | undefined;
  readonly random: Random;
}

export class LeaseRequests {
  readonly #parts: LeaseRequestsParts;

  constructor(parts: LeaseRequestsParts) {
    this.#parts = parts;
  }

  /**
   * Increases a TTL that is too short before the request is proposed. Members may have different
   * flags, but they must apply the same request.
   */
  async grant(request: LeaseGrantRequest, caller?: Caller): Promise<LeaseGrantResponse> {
    const { electionTimeoutMs, guard, random, log } = this.#parts;
    const closed = this.#guardedKeysFor(caller);
    closed?.checkLease(request.id);
    const minTtl = minTtlSeconds(electionTimeoutMs);
    const isReserved = guard !== undefined && closed === undefined;
    const newId = (): bigint => (isReserved ? reservedLease(randomId(random)) : randomId(random));
    const id = request.id === 0n ? newId() : request.id;
    const granted = { ttl: Math.max(request.ttl, minTtl), id };
    return await log.propose("leaseGrant", granted, caller);
  }

  async revoke({ id }: LeaseRevokeRequest, caller?: Caller): Promise<LeaseRevokeResponse> {
    const { store, log } = this.#parts;
    const closed = this.#guardedKeysFor(caller);
    if (closed) await store.phase.whenReadable(() => closed.checkLease(id, store.leases));
    const response = await log.propose("leaseRevoke", LeaseRevocation.create({ id }), caller);
    await this.#parts.outlastFormerLeader();
    return response;
  }

  keepAlive(
    request: LeaseKeepAliveRequest,
    caller?: Caller,
  ): LeaseKeepAliveResponse | Promise<LeaseKeepAliveResponse> {
    const { clients, turns } = this.#parts.fairness;
    return turns.run(clients.admit(caller, Lane.renewal), () => this.#renew(request, caller));
  }

  #renew(
    request: LeaseKeepAliveRequest,
    caller: Caller | undefined,
  ): LeaseKeepAliveResponse | Promise<LeaseKeepAliveResponse> {
    this.#guardedKeysFor(caller)?.checkLease(request.id);
    const { auth, authenticator, authorization } = this.#parts.access;
    if (auth.isEnabled) {
      const { phase } = this.#parts.store;
      if (!phase.canRead) return phase.whenReadable(() => this.#renew(request, caller));
      authorization.checkLeaseWritable(authenticator.requesterOf(caller), request.id);
    }
    const renewed = this.#parts.leaderLeases.renew(request);
    if (!(renewed instanceof Promise)) return this.#withHeader(renewed);
    return renewed.then((later) =>
      later.ttl > 0
        ? this.#withHeader(later)
        : this.#parts.outlastFormerLeader().then(() => this.#withHeader(later)),
    );
  }

  async timeToLive(
    request: LeaseTimeToLiveRequest,
    caller?: Caller,
  ): Promise<LeaseTimeToLiveResponse> {
    const closed = this.#guardedKeysFor(caller);
    closed?.checkLease(request.id);
    const response = await this.#parts.leaderLeases.timesOf(request);
    if (response.ttl < 0) await this.#parts.outlastFormerLeader();
    for (const key of response.keys) closed?.hiddenRangeFor({ key, rangeEnd: EMPTY_BYTES });
    const { auth, authenticator, authorization } = this.#parts.access;
    if (auth.isEnabled) {
      const keys = response.keys.map((key) => toBinaryString(key));
      authorization.checkReadable(authenticator.requesterOf(caller), keys);
    }
    return { ...response, header: this.#parts.header() };
  }

  async leases(caller?: Caller): Promise<LeaseLeasesResponse> {
    await this.#parts.reads.wait();
    await this.#parts.outlastFormerLeader();
    const owner = this.#parts.fairness.clients.ticketOf(caller, Lane.other).client;
    const options = { pins: true, signal: caller?.signal, owner };
    const found = await this.#parts.driver.run(this.#listLeases(caller), options);
    const closed = this.#guardedKeysFor(caller);
    const leases = found.flatMap(({ id }) => (closed && isReservedLease(id) ? [] : [{ id }]));
    return { header: this.#parts.header(), leases };
  }

  *#listLeases(caller: Caller | undefined): Steps<readonly Lease[]> {
    const { auth, authenticator, authorization } = this.#parts.access;
    const found = this.#parts.lessor.sortedByExpiry();
    if (!auth.isEnabled) return found;
    const requester = authenticator.requesterOf(caller);
    for (const { id } of found) {
      authorization.checkLeaseReadable(requester, id);
      yield 1;
    }
    return found;
  }

  #withHeader({ id, ttl }: LeaseKeepAliveResponse): LeaseKeepAliveResponse {
    return { header: this.#parts.header(), id, ttl };
  }

  #guardedKeysFor(caller: Caller | undefined): GuardedKeys | undefined {
    return this.#parts.guard?.keysForbiddenTo(caller);
  }
}
