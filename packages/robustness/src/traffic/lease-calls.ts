/**
 * The calls that lease owners make. Each call is recorded. An unknown outcome is returned as
 * undefined.
 */
import {
  LeaseGrantRequest,
  LeaseKeepAliveRequest,
  LeaseLeasesRequest,
  LeaseRevokeRequest,
  LeaseService,
  LeaseTimeToLiveRequest,
} from "@sagong/kv/testing";
import { RpcError } from "@sagong/rpc";
import { randomId } from "@sagong/base";
import type { RecordedLease } from "../history/recording.ts";
import { randomChance, pickWeighted } from "./random-choices.ts";
import { TrafficClient } from "./traffic-client.ts";
import type { TrafficRun } from "./traffic-run.ts";

const { leaseGrant, leaseKeepAlive, leaseLeases, leaseRevoke, leaseTimeToLive } =
  LeaseService.methods;
const MS_PER_SECOND = 1_000;

/** Shorter than the shortest lease, so that a renewal can be retried on another member. */
const RENEWAL_TIMEOUT_MS = 1_000;
const LEASES_LOOK_MS = 500;
/**
 * A small delay that makes a call visibly later than the previous answer. The checkers order lease
 * operations by time.
 */
const LATER_MS = 0.001;

export class OwnedLease {
  readonly id: bigint;
  readonly record: RecordedLease;
  readonly #client: TrafficClient;
  #ttlMs: number;

  constructor(client: TrafficClient, { ttlSeconds }: { readonly ttlSeconds: number }) {
    this.#client = client;
    this.id = randomId(client.random);
    this.#ttlMs = ttlSeconds * MS_PER_SECOND;
    const { recorder } = client.run;
    this.record = recorder.lease({ client: client.name, id: this.id, ttlMs: this.#ttlMs });
  }

  get ttlMs(): number {
    return this.#ttlMs;
  }

  /**
   * Grants the lease. Returns false if it is not known to exist. Sent only once, because a retry
   * would be another grant.
   */
  async grant(): Promise<boolean> {
    const request = LeaseGrantRequest.create({ id: this.id, ttl: this.#ttlMs / MS_PER_SECOND });
    const client = this.#client;
    const answer = await callOrSwitchMember(client, () =>
      client.channel().unary(leaseGrant, request, { timeoutMs: client.timeoutMs() }),
    );
    if (!answer) return false;
    this.#ttlMs = answer.ttl * MS_PER_SECOND;
    this.record.recordGrant({ ttlMs: this.#ttlMs });
    return true;
  }

  /** Sends one renewal, by default to the client's current member. Returns "gone" only if the store says so. */
  async renew(member?: string): Promise<"renewed" | "gone" | "unknown"> {
    const answered = this.record.recordRenewal();
    const answer = await callOrSwitchMember(this.#client, async () => {
      const call = this.#client
        .channel(member)
        .duplex(leaseKeepAlive, { timeoutMs: RENEWAL_TIMEOUT_MS });
      await call.send(LeaseKeepAliveRequest.create({ id: this.id }));
      call.end();
      for await (const response of call.responses) return response;
      return undefined;
    });
    if (!answer) return "unknown";
    answered({ ttlMs: Math.max(0, answer.ttl) * MS_PER_SECOND });
    return answer.ttl > 0 ? "renewed" : "gone";
  }

  /** Renews the lease three times per TTL (like clientv3) until `untilMs` or until it is gone. */
  async keepAlive(untilMs: number): Promise<"kept" | "gone"> {
    const { run } = this.#client;
    while (run.nowMs < untilMs && !run.isStopping) {
      const renewed = await this.renew();
      if (renewed === "gone") return "gone";
      // Retry soon if the outcome is unknown, because the lease is running out.
      const pauseMs = renewed === "renewed" ? this.#ttlMs / 3 : this.#ttlMs / 10;
      await run.sleep(Math.min(pauseMs, Math.max(0, untilMs - run.nowMs)));
    }
    return "kept";
  }

  async revoke(): Promise<void> {
    const client = this.#client;
    const acknowledged = this.record.revoke();
    const request = LeaseRevokeRequest.create({ id: this.id });
    const answer = await callOrSwitchMember(client, () =>
      client.channel().unary(leaseRevoke, request, { timeoutMs: client.timeoutMs() }),
    );
    if (!answer) return;
    acknowledged();
    await this.lookUpOnAllMembers();
  }

  /**
   * Asks all members about the lease at once, using one of three kinds of request for each. This
   * also reaches a former leader that other clients no longer use.
   */
  async lookUpOnAllMembers(): Promise<void> {
    const { run, random } = this.#client;
    const questions = {
      renewal: (member: string) => this.renew(member),
      timeToLive: (member: string) => this.askTimeToLive(member),
      list: (member: string) => this.#listLeases(member),
    };
    await run.sleep(LATER_MS);
    await Promise.all(
      run.surroundings.members.map(async (member) => {
        await questions[pickWeighted(random, { renewal: 3, timeToLive: 1, list: 1 })](member);
      }),
    );
  }

  /** Reads the remaining TTL. After a change of leader it may be longer than the granted one, as in etcd. */
  async askTimeToLive(member?: string): Promise<void> {
    const client = this.#client;
    const answered = this.record.recordLookup();
    const request = LeaseTimeToLiveRequest.create({
      id: this.id,
      keys: randomChance(client.random, 0.5),
    });
    const answer = await callOrSwitchMember(client, () =>
      client.channel(member).unary(leaseTimeToLive, request, { timeoutMs: RENEWAL_TIMEOUT_MS }),
    );
    if (answer) answered({ exists: answer.ttl >= 0, ttlMs: answer.ttl * MS_PER_SECOND });
  }

  async #listLeases(member: string): Promise<void> {
    const client = this.#client;
    const answered = this.record.recordLookup();
    const answer = await callOrSwitchMember(client, () =>
      client.channel(member).unary(leaseLeases, {}, { timeoutMs: RENEWAL_TIMEOUT_MS }),
    );
    if (answer) answered({ exists: answer.leases.some(({ id }) => id === this.id) });
  }
}

/**
 * Waits until all leases have ended. Must be called when nobody renews them any more. Returns false
 * after `withinMs`. A damaged member may never answer, so the members are asked one after the
 * other.
 */
export async function awaitNoLeases(run: TrafficRun, withinMs: number): Promise<boolean> {
  const client = new TrafficClient("bailiff", run);
  const untilMs = run.nowMs + withinMs;
  const request = LeaseLeasesRequest.create();
  for (;;) {
    const answer = await callOrSwitchMember(client, () =>
      client.channel().unary(leaseLeases, request, { timeoutMs: client.timeoutMs() }),
    );
    const isDone = answer?.leases.length === 0;
    if (isDone || run.nowMs >= untilMs) {
      await client.close();
      return isDone;
    }
    client.switchMember();
    await run.sleep(LEASES_LOOK_MS);
  }
}

/**
 * Returns the answer; undefined if there was none or the call was refused. The client then switches
 * to another member.
 */
async function callOrSwitchMember<T>(
  client: TrafficClient,
  call: () => Promise<T>,
): Promise<T | undefined> {
  try {
    return await call();
  } catch (error) {
    if (!(error instanceof RpcError)) throw error;
    client.switchMember();
    return undefined;
  }
}
