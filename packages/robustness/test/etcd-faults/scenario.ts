/**
 * Runs real members in virtual time, and provides the steps that scenarios share. Each scenario
 * recreates the circumstances of one past etcd bug (see the table in etcd's
 * tests/robustness/README.md).
 */
import { deepStrictEqual } from "node:assert";
import { decodeUtf8, delay, encodeUtf8 } from "@sagong/base";
import { createEtcdClient, DefragmentRequest, type EtcdClient } from "@sagong/kv/client";
import { MaintenanceService } from "@sagong/kv/testing";
import { Cluster } from "../../src/member/cluster.ts";
import type { Machine } from "../../src/member/machine.ts";
import type { Loss, MemberFlags } from "../../src/member/simulated-member.ts";
import { SimulatedWorld } from "../../src/world/simulated-world.ts";

/** Timeout for each step, in virtual time. */
const STEP_LIMIT_MS = 60_000;
/** The logs keep few entries, so that a member that misses `LOG_OVERRUN` writes needs a snapshot. */
const SHORT_LOG: MemberFlags = { snapshotCount: 10, snapshotCatchUpEntries: 5 };
const LOG_OVERRUN = 40;
const LOAD_PAUSE_MS = 3;
const KEPT_EVENTS = 100_000;

export class Scenario {
  readonly world: SimulatedWorld = new SimulatedWorld(1, { keepEvents: KEPT_EVENTS });
  readonly cluster: Cluster;

  private constructor(members: number, flags: MemberFlags) {
    this.cluster = new Cluster({ world: this.world, members, flags: { ...SHORT_LOG, ...flags } });
  }

  static async start(members: 1 | 3, flags: MemberFlags = {}): Promise<Scenario> {
    const scenario = new Scenario(members, flags);
    await scenario.run(scenario.cluster.start());
    await scenario.waitUntil("a leader is elected", () => scenario.cluster.leader !== undefined);
    return scenario;
  }

  get leader(): Machine {
    const { leader } = this.cluster;
    if (!leader) throw new Error("The cluster has no leader");
    return leader;
  }

  get follower(): Machine {
    const follower = this.cluster.members.find((member) => member !== this.leader);
    if (!follower) throw new Error("The cluster has no follower");
    return follower;
  }

  // ── Time ─────────────────────────────────────────────────────────────────────────────────────

  run<T>(promise: Promise<T>): Promise<T> {
    return this.world.settle(promise, STEP_LIMIT_MS);
  }

  advanceTime(ms: number): Promise<void> {
    return this.world.runUntil(this.world.nowMs + ms);
  }

  async waitUntil(what: string, isTrue: () => boolean): Promise<void> {
    if (await this.world.runUntilTrue(isTrue, this.world.nowMs + STEP_LIMIT_MS)) return;
    throw new Error(`${what}: not within ${STEP_LIMIT_MS} simulated ms`);
  }

  // ── Clients ──────────────────────────────────────────────────────────────────────────────────

  /** A client of one member. While authentication is enabled, it is root unless its name is `guest`. */
  client(member: Machine = this.leader, name = "client"): EtcdClient {
    return createEtcdClient({ channels: [member.channel(name)] }, { clock: this.world.clock });
  }

  /** Resolves with the revision. */
  async put(key: string, value = "value"): Promise<number> {
    const request = { key: encodeUtf8(key), value: encodeUtf8(value) };
    return (await this.run(this.client().put(request))).header?.revision ?? 0;
  }

  /** Resolves with the revisions. Each write has its own entry in the log. */
  async putMany(count: number, value = "value"): Promise<readonly number[]> {
    const revisions: number[] = [];
    for (let index = 0; index < count; index++)
      revisions.push(await this.put(`key-${index}`, value));
    return revisions;
  }

  async delete(key: string): Promise<number> {
    const { header } = await this.run(this.client().deleteRange({ key: encodeUtf8(key) }));
    return header?.revision ?? 0;
  }

  async get(member: Machine, key: string): Promise<{ value?: string; revision: number }> {
    const { kvs, header } = await this.run(this.client(member).range({ key: encodeUtf8(key) }));
    return { ...(kvs[0] && { value: decodeUtf8(kvs[0].value) }), revision: header?.revision ?? 0 };
  }

  async compact(revision: number): Promise<void> {
    await this.run(this.client().compact({ revision, physical: true }));
  }

  defragment(member: Machine): Promise<unknown> {
    const { defragment } = MaintenanceService.methods;
    return this.client(member).call(defragment, DefragmentRequest.create());
  }

  /**
   * Writes keys through the leader, one after the other. The returned function stops the writes and
   * returns their number.
   */
  startLoad(value = "value"): () => Promise<number> {
    const client = this.client();
    const stop = new AbortController();
    const write = async (): Promise<number> => {
      let count = 0;
      while (!stop.signal.aborted) {
        await client.put({ key: encodeUtf8(`key-${count++ % 10}`), value: encodeUtf8(value) });
        await delay(this.world.clock, LOAD_PAUSE_MS);
      }
      return count;
    };
    const writing = write();
    return () => {
      stop.abort();
      return this.run(writing);
    };
  }

  // ── Faults ───────────────────────────────────────────────────────────────────────────────────

  async crashAndRestart(member: Machine, loss: Loss): Promise<void> {
    member.kill(loss);
    await this.run(member.start());
    await this.waitUntil("a leader is elected", () => this.cluster.leader !== undefined);
  }

  /**
   * Cuts the member off from its peers, and drops messages in flight. Clients can still reach the
   * member.
   */
  isolate(member: Machine): void {
    const { network, members } = this.cluster;
    for (const { name } of members.filter((other) => other !== member)) {
      network.cut(name, member.name);
      network.cut(member.name, name);
      network.breakConnections(name, member.name);
    }
  }

  /**
   * Writes more entries than the logs keep, and reconnects the isolated member. Resolves with the
   * written revisions once the member starts receiving a snapshot.
   */
  async rejoinBySnapshot(member: Machine): Promise<readonly number[]> {
    const before = this.#countSnapshots(member);
    const revisions = await this.putMany(LOG_OVERRUN);
    // A log is shortened only when the database has its entries.
    await this.advanceTime(1_000);
    this.cluster.network.heal();
    await this.waitUntil("a snapshot arrives", () => this.#countSnapshots(member) > before);
    return revisions;
  }

  // ── Checks ───────────────────────────────────────────────────────────────────────────────────

  /** Asserts that all members run, serve this revision, and have the same versions of all keys. */
  async expectMembersAt(revision: number): Promise<void> {
    const { members } = this.cluster;
    await this.waitUntil("all members have applied the same entries", () => {
      const index = this.cluster.leader?.raftStatus()?.lastIndex ?? -1;
      const working = members.filter((one) => !one.failure);
      // A digest starts reads of the disk. They are events, each of which would cause another digest.
      if (working.some((one) => one.raftStatus()?.appliedIndex !== index)) return false;
      return working.every((one) => one.appliedDigest()?.index === index);
    });
    for (const member of members) deepStrictEqual(member.failure, undefined);
    // All digests come first, because the leader may apply an entry of its own during a read.
    for (const member of members)
      deepStrictEqual(member.appliedDigest(), this.leader.appliedDigest());
    for (const member of members)
      deepStrictEqual((await this.get(member, "key")).revision, revision);
  }

  #countSnapshots({ name }: Machine): number {
    const { events } = this.world.trace;
    return events.filter(({ who, text }) => who === name && text.includes("installing an")).length;
  }
}
