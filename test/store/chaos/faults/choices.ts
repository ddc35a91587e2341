/** Random choice of the members that a fault strikes. */
import { type Random, randomBelow } from "@sagong/base";
import { pick } from "../../../support/pick.ts";
import type { ChaosMember } from "../member.ts";
import type { FaultContext } from "./fault.ts";

/** Returns the items in random order (Fisher and Yates). */
export function shuffle<T>(random: Random, items: readonly T[]): T[] {
  const rest = [...items];
  return items.map(() => {
    const [item] = rest.splice(randomBelow(random, rest.length), 1);
    // `rest` is not empty: it has one item for each remaining step.
    return item as T;
  });
}

export function pickMember({ cluster, random }: FaultContext): ChaosMember {
  return pick(random, cluster.members);
}

export async function pickFollower({ cluster, random }: FaultContext): Promise<ChaosMember> {
  const leader = await cluster.leader();
  return pick(
    random,
    cluster.members.filter((member) => member !== leader),
  );
}

/** The smallest possible majority, including the leader. */
export async function pickMajority({
  cluster,
  random,
}: FaultContext): Promise<readonly ChaosMember[]> {
  const leader = await cluster.leader();
  const others = cluster.members.filter((member) => member !== leader);
  return [leader, ...shuffle(random, others)].slice(0, cluster.majority);
}
