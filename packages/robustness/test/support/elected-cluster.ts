/** A simulated cluster of three members that has elected a leader, for scenarios. */
import { Cluster, type ClusterOptions } from "../../src/member/cluster.ts";
import type { Machine } from "../../src/member/machine.ts";
import { SimulatedWorld } from "../../src/world/simulated-world.ts";

/** Maximum duration of a step, in simulated time. */
export const LIMIT_MS = 30_000;

export interface ElectedCluster {
  readonly cluster: Cluster;
  readonly world: SimulatedWorld;
  readonly leader: Machine;
  readonly follower: Machine;
  /** Runs the world until `work` has ended. */
  readonly done: <T>(work: Promise<T>) => Promise<T>;
  /** Cuts all links between `member` and the other members. Clients still reach it. */
  readonly isolate: (member: Machine) => void;
}

export async function startElectedCluster(
  options: Partial<ClusterOptions> = {},
): Promise<ElectedCluster> {
  const world = new SimulatedWorld(1);
  const cluster = new Cluster({ world, members: 3, ...options });
  await world.settle(cluster.start(), LIMIT_MS);
  await world.runUntil(world.nowMs + 6_000); // Members count as healthy after five seconds.
  const { leader, members, network } = cluster;
  const follower = members.find((member) => member !== leader);
  if (!leader || !follower) throw new Error("nobody was elected in 6 s");
  const isolate = (member: Machine): void => {
    for (const { name } of members.filter((other) => other !== member)) {
      network.cut(name, member.name);
      network.cut(member.name, name);
    }
  };
  return {
    cluster,
    world,
    leader,
    follower,
    isolate,
    done: (work) => world.settle(work, LIMIT_MS),
  };
}
