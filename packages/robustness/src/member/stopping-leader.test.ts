import { assertDefined } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { callStore } from "../history/call-store.ts";
import { SimulatedWorld } from "../world/simulated-world.ts";
import { Cluster } from "./cluster.ts";
import type { Machine } from "./machine.ts";

const LIMIT_MS = 60_000;

function put(member: Machine): Promise<unknown> {
  return callStore(member.channel("client"), { kind: "put", key: "a", value: "b" }, {});
}

describe.each([0, 1])("a leader that stops while follower %i is paused", (index) => {
  async function start(): Promise<{ world: SimulatedWorld; leader: Machine; follower: Machine }> {
    const world = new SimulatedWorld(1);
    const cluster = new Cluster({ world, members: 3 });
    await world.settle(cluster.start(), LIMIT_MS);
    for (const member of cluster.members) await world.settle(put(member), LIMIT_MS);
    const leader = assertDefined(cluster.leader, "a write was acknowledged");
    const followers = cluster.members.filter((member) => member !== leader);
    return { world, leader, follower: assertDefined(followers[index], "there are two") };
  }

  it("passes on the write that the follower forwards late", async () => {
    const { world, leader, follower } = await start();
    follower.pause(700);
    const written = put(follower);
    await world.runUntil(world.nowMs + 50);
    const both = Promise.all([written, leader.stop()]);
    await expect(world.settle(both, LIMIT_MS)).resolves.toBeDefined();
  });

  it("waits only for a limited time", async () => {
    const { world, leader, follower } = await start();
    follower.pause(LIMIT_MS);
    const startMs = world.nowMs;
    await world.settle(leader.stop(), LIMIT_MS);
    expect(world.nowMs - startMs).toBeLessThan(5_000);
  });
});
