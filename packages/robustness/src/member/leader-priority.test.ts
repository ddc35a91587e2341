import { describe, expect, it } from "vitest";
import { callStore } from "../history/call-store.ts";
import { SimulatedWorld } from "../world/simulated-world.ts";
import { Cluster } from "./cluster.ts";

const LIMIT_MS = 60_000;

/** The members have the priorities 0, 1 and 2. */
async function start() {
  const world = new SimulatedWorld(1);
  const cluster = new Cluster({ world, members: 3 });
  for (const [leaderPriority, member] of cluster.members.entries())
    member.flags = { leaderPriority };
  await world.settle(cluster.start(), LIMIT_MS);
  const [low, middle, high] = cluster.members;
  const elapse = (ms) => world.runUntil(world.nowMs + ms);
  await elapse(70_000);
  expect(cluster.leader).toBe(high);
  return { world, cluster, low, middle, high, elapse };
}

describe("leader priorities", () => {
  it("move the leadership to the highest member that runs, and back", async () => {
    const { world, cluster, middle, high, elapse } = await start();
    high.kill("process");
    await elapse(10_000);
    expect(cluster.leader).toBe(middle);
    await world.settle(high.start(), LIMIT_MS);
    await elapse(5_000);
    expect(cluster.leader).toBe(high);
    const { term } = high.raftStatus();
    await elapse(120_000);
    expect(high.raftStatus().term).toBe(term);
  });

  it("hand over at most once a minute to a member that flaps, also under other leaders", async () => {
    const { world, cluster, high, elapse } = await start();
    const turnsMs = [];
    while (turnsMs.length < 4) {
      high.kill("process");
      await elapse(3_000);
      await world.settle(high.start(), LIMIT_MS);
      while (cluster.leader !== high) await elapse(100);
      turnsMs.push(world.nowMs);
    }
    const gapsMs = turnsMs.slice(1).map((ms, i) => ms - turnsMs[i]);
    expect(Math.min(...gapsMs)).toBeGreaterThanOrEqual(59_900);
    expect(Math.max(...gapsMs)).toBeLessThan(62_000);
  });

  it("pass over a member that is often silent", async () => {
    const { world, cluster, middle, high, elapse } = await start();
    high.kill("process");
    await elapse(10_000);
    await world.settle(high.start(), LIMIT_MS);
    const { term } = middle.raftStatus();
    for (let round = 0; round < 10; round++) {
      high.pause(2_500);
      await elapse(3_500);
    }
    expect([cluster.leader?.name, middle.raftStatus().term]).toEqual([middle.name, term]);
  });

  it("fail no request in 100 returns of the preferred leader", async () => {
    const { world, cluster, high, elapse } = await start();
    const channels = cluster.members.map((member) => member.channel("client"));
    const work = async (channel) => {
      let calls = 0;
      for (; cluster.leader !== high; calls++) {
        await callStore(channel, { kind: "put", key: "a", value: "b" }, {});
        await callStore(channel, { kind: "range", key: "a" }, {});
      }
      return calls;
    };
    for (let round = 0; round < 100; round++) {
      await world.settle(high.stop(), LIMIT_MS);
      await world.settle(high.start(), LIMIT_MS);
      await elapse(2_950);
      const calls = await world.settle(Promise.all(channels.map(work)), LIMIT_MS);
      expect(Math.min(...calls)).toBeGreaterThan(0);
      await elapse(60_000);
    }
  });
});
