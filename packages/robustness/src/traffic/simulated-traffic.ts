/** Creates traffic for a simulated cluster, with the world's time and random numbers and the network's channels. */
import { assertDefined } from "@sagong/base";
import type { SimulatedMember } from "../member/simulated-member.ts";
import type { SimulatedWorld } from "../world/simulated-world.ts";
import { Traffic, type TrafficOptions } from "./traffic.ts";

export interface TrafficEnvironment {
  readonly world: SimulatedWorld;
  readonly members: readonly SimulatedMember[];
}

/** Returns traffic that is not started yet. */
export function createTraffic(
  { world, members }: TrafficEnvironment,
  options?: TrafficOptions,
): Traffic {
  const byName = new Map(members.map((member) => [member.name, member]));
  return new Traffic(
    {
      clock: world.clock,
      chance: (name) => world.chance(name),
      members: [...byName.keys()],
      connect: (client, name) =>
        assertDefined(byName.get(name), `${name} is a member`).channel(client),
    },
    options,
  );
}
