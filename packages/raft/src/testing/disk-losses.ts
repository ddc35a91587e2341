/**
 * Members of a simulated group that lose their whole disk and rejoin, as in
 * core/rejoin-after-disk-loss.ts.
 */
import { furthestLogPoint } from "../core/rejoin-after-disk-loss.js";
import type { LogPoint } from "../core/types.js";
import { pick } from "./pick.js";
import type { SimulatedGroup, SimulatedMember } from "./simulated-member.js";

const NOTHING: LogPoint = { term: 0, lastTerm: 0, lastIndex: 0 };

/**
 * Whether the member may lose its disk: a majority of `voters` must remain intact. Members that have
 * not caught up yet count as lost, too.
 */
export function mayLoseDisk(
  { members }: SimulatedGroup,
  { member, voters }: { readonly member: SimulatedMember; readonly voters: number },
): boolean {
  const others = members.filter((other) => other !== member && other.isImpaired).length;
  return others + 1 < voters / 2;
}

/** Whether the member may start. Without a disk it first asks all others (J1 in rejoin-after-disk-loss.ts). */
export function mayStart({ random, members }: SimulatedGroup, member: SimulatedMember): boolean {
  const { answers } = member;
  if (!answers) return true;
  const others = members.filter((other) => other !== member && !other.hasLeft);
  const open = others.filter(({ id }) => !answers.has(id));
  if (open.length > 0) {
    const asked = pick(random, open);
    // A member that is itself without a disk has nothing to answer.
    const point = asked.answers ? NOTHING : asked.node?.raft.handleRejoin(member.id);
    if (point) answers.set(asked.id, point);
  }
  if (others.some(({ id }) => !answers.has(id))) return false;
  member.rejoinPoint = furthestLogPoint([...answers.values()]);
  member.answers = undefined;
  return true;
}
