/**
 * Members of a simulated group that lose their whole disk and rejoin, as in
 * core/rejoin-after-disk-loss.ts.
 */
import { furthestLogPoint } from "../core/rejoin-after-disk-loss.ts";
import type { LogPosition } from "../core/types.ts";
import { pick } from "./pick.ts";
import type { SimulatedGroup, SimulatedMember } from "./simulated-member.ts";

const NOTHING: LogPosition = { term: 0, lastTerm: 0, lastIndex: 0 };

/**
 * Whether the member may lose its disk. A majority of `voters` must remain intact. Members that are
 * still catching up count as having lost their disk.
 */
export function mayLoseDisk(
  { members }: SimulatedGroup,
  { member, voters }: { readonly member: SimulatedMember; readonly voters: number },
): boolean {
  const others = members.filter((other) => other !== member && other.isImpaired).length;
  return others + 1 < voters / 2;
}

/**
 * Whether the member may start. A member without a disk must first ask all other members twice
 * (J1 in rejoin-after-disk-loss.ts).
 */
export function mayStart({ random, members }: SimulatedGroup, member: SimulatedMember): boolean {
  const { answers } = member;
  if (!answers) return true;
  const others = members.filter((other) => other !== member && !other.hasLeft);
  const open = others.filter(({ id }) => !answers.has(id));
  if (open.length > 0) {
    const asked = pick(random, open);
    // A member that has also lost its disk has no log position to report.
    const point = asked.answers ? NOTHING : asked.node?.raft.handleRejoin(member.id);
    if (point) answers.set(asked.id, point);
  }
  if (others.some(({ id }) => !answers.has(id))) return false;
  const firstPoint = member.rejoinPoint;
  member.rejoinPoint = furthestLogPoint([...answers.values(), firstPoint ?? NOTHING]);
  member.answers = firstPoint ? undefined : new Map();
  return member.answers === undefined;
}
