import { describe, expect, it } from "vitest";
import { Cluster } from "../member/cluster.ts";
import { SimulatedWorld } from "../world/simulated-world.ts";
import type { ScheduledFault } from "./fault.ts";
import { FaultInjector } from "./fault-injector.ts";

async function injectFaults(
  plan: (cluster: Cluster) => readonly ScheduledFault[],
): Promise<{ readonly cluster: Cluster; readonly injector: FaultInjector }> {
  const world = new SimulatedWorld(1);
  const cluster = new Cluster({ world, members: 3 });
  await world.settle(cluster.start(), 10_000);
  expect(await world.runUntilTrue(() => cluster.leader !== undefined, 10_000)).toBe(true);
  const injector = new FaultInjector({ cluster, onForget: () => {} });
  injector.start(plan(cluster));
  return { cluster, injector };
}

describe("FaultInjector", () => {
  it("heal() waits until the flags that a fault changed are restored on all members", async () => {
    const { cluster, injector } = await injectFaults(() => [
      {
        fault: "quota-hit",
        atMs: 1_000,
        durationMs: 20_000,
        parameters: { quotaBytes: 64 * 1024 },
      },
    ]);
    const { world, members } = cluster;
    const quotas = (): unknown[] => members.map(({ flags }) => flags.quotaBackendBytes);
    await world.runUntilTrue(() => injector.isAtRest && world.nowMs > 1_000, 20_000);
    expect(quotas()).toEqual([65_536, 65_536, 65_536]);

    injector.heal();
    expect(injector.isAtRest).toBe(false);
    expect(await world.runUntilTrue(() => injector.isAtRest, world.nowMs + 30_000)).toBe(true);
    expect(quotas()).toEqual(members.map(({ ownFlags }) => ownFlags.quotaBackendBytes));
    let ended = 0;
    for (const member of members) member.onEnded(() => ended++);
    await world.runUntil(world.nowMs + 30_000);
    expect(ended).toBe(0);
  });

  it("leaves a member unchanged if the store refuses to remove it because another member is damaged", async () => {
    const { cluster, injector } = await injectFaults(({ members, leader }) => {
      // Members count as healthy only after five seconds, so the log is damaged before the leader
      // can be removed.
      const member = members.findIndex((one) => one !== leader);
      return [
        { fault: "remove-leader", atMs: 1_000, durationMs: 5_000, parameters: { next: "nothing" } },
        { fault: "bit-flip-log", atMs: 2_000, durationMs: 1_000, parameters: { member } },
      ];
    });
    const { world, members, leader } = cluster;
    await world.runUntil(10_000);
    injector.heal();
    expect(await world.runUntilTrue(() => injector.isAtRest, world.nowMs + 60_000)).toBe(true);

    const standings = members.map((member) => injector.standingOf(member));
    expect(standings.toSorted()).toEqual(["damaged", "sound", "sound"]);
    expect(members.some((member) => injector.wasEmptied(member))).toBe(false);
    expect(cluster.leader).toBe(leader);
    expect(leader?.raftView()?.configuration.voters).toHaveLength(3);
  });
});
