import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import {
  KvService,
  PutRequest,
  RangeRequest,
  WatchService,
  type WatchResponse,
  WatchCreateRequest,
} from "@sagong/kv/testing";
import { describe, expect, it } from "vitest";
import { SimulatedWorld } from "../world/simulated-world.ts";
import { Cluster } from "./cluster.ts";
import type { Machine } from "./machine.ts";

const { put, range } = KvService.methods;

async function startCluster(seed: number, members = 3): Promise<Cluster> {
  const world = new SimulatedWorld(seed);
  const cluster = new Cluster({ world, members });
  await world.settle(cluster.start(), 10_000);
  await waitForLeader(cluster);
  return cluster;
}

async function waitForLeader(cluster: Cluster): Promise<Machine> {
  const { world } = cluster;
  await world.runUntilTrue(() => cluster.leader !== undefined, world.nowMs + 20_000);
  const { leader } = cluster;
  if (!leader) throw new Error("nobody was elected within 20 simulated seconds");
  return leader;
}

async function write(cluster: Cluster, member: Machine, key: string, value: string): Promise<void> {
  const request = PutRequest.create({ key: encodeUtf8(key), value: encodeUtf8(value) });
  const call = member.channel("client").unary(put, request, { timeoutMs: 5_000 });
  await cluster.world.settle(call, 10_000);
}

async function read(cluster: Cluster, member: Machine, key: string): Promise<string | undefined> {
  const request = RangeRequest.create({ key: encodeUtf8(key) });
  const call = member.channel("client").unary(range, request, { timeoutMs: 5_000 });
  const { kvs } = await cluster.world.settle(call, 10_000);
  return kvs[0] && decodeUtf8(kvs[0].value);
}

function follower(cluster: Cluster): Machine {
  const { leader } = cluster;
  const other = cluster.members.find((member) => member !== leader);
  if (!other) throw new Error("there is no follower");
  return other;
}

describe("Cluster", () => {
  for (const members of [1, 3, 5]) {
    it(`with ${members} members elects a leader and serves writes and reads on each`, async () => {
      const cluster = await startCluster(members, members);
      for (const member of cluster.members) await write(cluster, member, member.name, "here");
      for (const member of cluster.members) {
        for (const { name } of cluster.members) {
          expect(await read(cluster, member, name)).toBe("here");
        }
      }
    });
  }

  it("keeps acknowledged writes when all members lose power at once", async () => {
    const cluster = await startCluster(1);
    for (let i = 0; i < 20; i++) await write(cluster, follower(cluster), `k${i}`, `v${i}`);
    for (const member of cluster.members) member.kill("power");
    expect(cluster.leader).toBeUndefined();
    await cluster.world.runUntil(cluster.world.nowMs + 1_000);
    await cluster.world.settle(cluster.start(), 10_000);
    await waitForLeader(cluster);
    for (let i = 0; i < 20; i++) {
      expect(await read(cluster, follower(cluster), `k${i}`)).toBe(`v${i}`);
    }
  });

  it("elects a new leader when the first is killed, and lets it rejoin", async () => {
    const cluster = await startCluster(2);
    const first = await waitForLeader(cluster);
    await write(cluster, first, "a", "1");
    first.kill("process");
    const second = await waitForLeader(cluster);
    expect(second).not.toBe(first);
    await write(cluster, second, "a", "2");
    await cluster.world.settle(first.start(), 5_000);
    await cluster.world.runUntil(cluster.world.nowMs + 2_000);
    expect(await read(cluster, first, "a")).toBe("2");
    const digests = new Set(cluster.members.map((member) => member.appliedDigest()?.digest));
    expect(digests.size).toBe(1);
  });

  it("continues without a partitioned leader, which catches up after the partition heals", async () => {
    const cluster = await startCluster(3);
    const { world, network } = cluster;
    const first = await waitForLeader(cluster);
    network.cut(first.name, "*");
    network.cut("*", first.name);
    const isSuperseded = (): boolean => cluster.leader !== undefined && cluster.leader !== first;
    expect(await world.runUntilTrue(isSuperseded, world.nowMs + 20_000)).toBe(true);
    const second = await waitForLeader(cluster);
    await expect(write(cluster, first, "b", "in doubt")).rejects.toThrow("Deadline exceeded");
    await write(cluster, second, "a", "kept");
    network.heal();
    await world.runUntil(world.nowMs + 5_000);
    expect(first.raftStatus()?.role).toBe("follower");
    expect(await read(cluster, first, "a")).toBe("kept");
  });

  it("serves no stale reads when a paused leader resumes after it was replaced", async () => {
    const cluster = await startCluster(4);
    const { world } = cluster;
    const first = await waitForLeader(cluster);
    first.pause(10_000);
    expect(first.isPaused).toBe(true);
    const isSuperseded = (): boolean => cluster.leader !== undefined && cluster.leader !== first;
    expect(await world.runUntilTrue(isSuperseded, world.nowMs + 9_000)).toBe(true);
    await write(cluster, await waitForLeader(cluster), "a", "newer");
    await world.runUntil(world.nowMs + 10_000);
    expect(first.isPaused).toBe(false);
    expect(await read(cluster, first, "a")).toBe("newer");
  });

  it("ends open watches of a member that is killed, and calls to it fail at once", async () => {
    const cluster = await startCluster(5);
    const { world } = cluster;
    const member = follower(cluster);
    const watch = member.channel("watcher").duplex(WatchService.methods.watch);
    const seen: WatchResponse[] = [];
    const over = (async () => {
      for await (const response of watch.responses) seen.push(response);
    })();
    over.catch(() => {});
    const request = WatchCreateRequest.create({ key: encodeUtf8("a") });
    void watch.send({ requestUnion: { kind: "createRequest", value: request } });
    await world.runUntilTrue(() => seen.length > 0, world.nowMs + 1_000);
    await write(cluster, member, "a", "1");
    await world.runUntilTrue(() => seen.length > 1, world.nowMs + 1_000);
    expect(seen[1]?.events).toHaveLength(1);
    member.kill("process");
    await expect(world.settle(over, 1_000)).rejects.toThrow("reset");
    await expect(write(cluster, member, "a", "2")).rejects.toThrow("ECONNREFUSED");
  });

  it("blocks a member at its next log line while nothing reads its log output", async () => {
    const cluster = await startCluster(9);
    const { world } = cluster;
    const first = await waitForLeader(cluster);
    const others = cluster.members.filter((member) => member !== first);
    // The member has logged everything about its election.
    await world.runUntil(world.nowMs + 5_000);
    first.isLogBlocked = true;
    await write(cluster, first, "a", "1"); // A write logs nothing.
    expect(first.isPaused).toBe(false);
    for (const member of others) member.kill("process"); // Lost streams are logged.
    await world.runUntilTrue(() => first.isPaused, world.nowMs + 5_000);
    expect(first.isPaused).toBe(true);
    for (const member of others) await world.settle(member.start(), 10_000);
    const isSuperseded = (): boolean =>
      others.some((member) => member.raftStatus()?.role === "leader");
    expect(await world.runUntilTrue(isSuperseded, world.nowMs + 20_000)).toBe(true);
    first.isLogBlocked = false;
    expect(first.isPaused).toBe(false);
    await world.runUntil(world.nowMs + 3_000); // Until it has heard of the other.
    await write(cluster, first, "a", "2");
    expect(await read(cluster, follower(cluster), "a")).toBe("2");
  });

  it("stops a member when a read finds its database damaged, and refills it from peers", async () => {
    const cluster = await startCluster(8);
    const { world } = cluster;
    const member = follower(cluster);
    const keys = Array.from({ length: 100 }, (_, i) => `k${i}`);
    for (const key of keys) await write(cluster, member, key, "v".repeat(4_000));
    await world.runUntil(world.nowMs + 1_000);
    let what = "";
    while (!what.includes("cannot be read")) what = member.disk.flipBit("database") ?? "";
    const readAll = async (): Promise<void> => {
      for (const key of keys) await read(cluster, member, key);
    };
    await expect(readAll()).rejects.toThrow("Cannot read the database");
    await world.runUntilTrue(() => !member.isRunning, world.nowMs + 20_000);
    // The earlier flips may have hit the index, which a read meets first.
    expect(String(member.failure)).toMatch(
      /^(?:Backend|DamagedDatabase)Error: Cannot read the database/,
    );
    await world.settle(member.start(), 5_000);
    const others = cluster.members.filter((one) => one !== member);
    const isFilled = (): boolean => {
      const { index, digest } = member.appliedDigest() ?? {};
      const same = others.map((one) => one.appliedDigest()).find((one) => one?.index === index);
      return same !== undefined && same.digest === digest;
    };
    // The digest covers all data and is slow, so it is not checked after each event.
    for (let i = 0; i < 5 && !isFilled(); i++) await world.runUntil(world.nowMs + 4_000);
    expect(isFilled()).toBe(true);
    for (const key of keys) expect(await read(cluster, member, key)).toHaveLength(4_000);
  });

  it("transfers leadership on a graceful shutdown", async () => {
    const cluster = await startCluster(6);
    const { world } = cluster;
    const first = await waitForLeader(cluster);
    await world.settle(first.stop(), 10_000);
    expect(first.isRunning).toBe(false);
    expect(first.failure).toBeUndefined();
    expect(cluster.leader).toBeDefined();
    await world.settle(first.start(), 5_000);
    await write(cluster, first, "a", "1");
  });

  it("tolerates lost, duplicated and reordered messages", async () => {
    const cluster = await startCluster(7);
    const { network, members } = cluster;
    for (const { name: from } of members) {
      for (const { name: to } of members) {
        const bad = { dropShare: 0.1, duplicateShare: 0.2, reorderShare: 0.3 };
        if (from !== to) network.setLink(from, to, { ...bad, delayMs: [1, 40] });
      }
    }
    // A proposal can be lost on its way to the leader. Its client then gets an unknown outcome.
    let acknowledged = 0;
    for (let i = 0; i < 30; i++) {
      await write(cluster, follower(cluster), `k${i}`, "here").then(
        () => acknowledged++,
        (error: unknown) => expect(error).toMatchObject({ message: "Deadline exceeded" }),
      );
    }
    expect(acknowledged).toBeGreaterThan(15);
    network.heal();
    await write(cluster, follower(cluster), "last", "here");
    const digests = async (): Promise<number> => {
      await cluster.world.runUntil(cluster.world.nowMs + 2_000);
      return new Set(members.map((member) => member.appliedDigest()?.digest)).size;
    };
    expect(await digests()).toBe(1);
  });

  it("produces an identical run for the same seed", async () => {
    const run = async (seed: number): Promise<string> => {
      const cluster = await startCluster(seed);
      for (let i = 0; i < 5; i++) await write(cluster, follower(cluster), "a", `${i}`);
      cluster.leader?.kill("power");
      await waitForLeader(cluster);
      await cluster.world.runUntil(cluster.world.nowMs + 5_000);
      return cluster.world.digestValue();
    };
    const first = await run(11);
    expect(await run(11)).toBe(first);
    expect(await run(12)).not.toBe(first);
  });
});
