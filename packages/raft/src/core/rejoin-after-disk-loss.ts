/**
 * Lets a member that has lost its disk rejoin the group. Raft relies on data on disk (figure 2): a
 * forgotten vote may be given twice, and a lost entry that was acknowledged may be outvoted. Such a
 * member may take part again under the conditions below. The rejoin point is the maximum of the
 * positions that all other members answered.
 *
 * J1 The member asked after its former process had ended, and every other member answered. It then
 * asked again, and every other member answered again. So few of them lack a disk, too, that a
 * majority with disks remains (kv/src/cluster/decide-bootstrap.ts).
 * J2 The member gives no vote in any term up to the rejoin point's term.
 * J3 The member neither votes nor campaigns before its log reaches the rejoin point.
 * J4 The member counts no vote that answers a request of its former process.
 *
 * Votes: every candidate that got its vote had that term on disk before it asked for the vote, and
 * has answered since. So the rejoin point's term is not lower. By J2 no vote is given twice. A
 * candidate that has lost its own disk in between may have answered with a lower term, and may
 * campaign in the same term again. By J4 it cannot use the forgotten vote.
 *
 * Entries: let e be an entry that is committed with the lost acknowledgement. Its leader sent e
 * before the first question, and may still have had e at its first answer. Otherwise it had lost e,
 * which it need not have synced, and had stopped leading. Then e was committed before the second
 * question, and another member with a disk had e when it answered that one. In both cases, the
 * rejoin point is not before e. By J3 the member votes only with a log that reaches the rejoin
 * point. Entries after e in such a log come from leaders of e's term or later terms. These leaders
 * have e, and so has the log (Log Matching, §5.3). From there on the proof of Leader Completeness
 * (§5.4.3) holds unchanged: a member that is in both majorities, the one of e and the one of a
 * vote, has e.
 *
 * New acknowledgements count at once: the entries are on the new disk, and the member follows no
 * leader of a term below the rejoin point's.
 *
 * packages/raft/model checks these rules for three members.
 */
import type { LogPosition } from "./types.ts";

/** Whether a log that ends at `log` may lack entries from a log that ends at `point`. */
export function isBehind(
  log: Pick<LogPosition, "lastTerm" | "lastIndex">,
  point: Pick<LogPosition, "lastTerm" | "lastIndex">,
): boolean {
  if (log.lastTerm !== point.lastTerm) return log.lastTerm < point.lastTerm;
  return log.lastIndex < point.lastIndex;
}

/** The maximum of the points: the highest term, and the furthest end of a log. */
export function furthestLogPoint(points: readonly LogPosition[]): LogPosition {
  let { term, lastTerm, lastIndex }: LogPosition = { term: 0, lastTerm: 0, lastIndex: 0 };
  for (const point of points) {
    term = Math.max(term, point.term);
    if (isBehind({ lastTerm, lastIndex }, point)) ({ lastTerm, lastIndex } = point);
  }
  return { term, lastTerm, lastIndex };
}
