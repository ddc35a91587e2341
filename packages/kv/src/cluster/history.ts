/**
 * Tells apart histories that have one cluster id. A takeover, a restore and `--force-new-cluster`
 * keep the ids, but each begins a history of its own. Raft cannot notice that: two such logs have
 * different entries with the same index and term, and would be mixed.
 *
 * The founders of a history start without talking to each other, so they cannot share a random id.
 * Members exchange what they know instead, and refuse each other if one of these rules is broken:
 *
 * H1 both have the same origin.
 * H2 both know the same copy of each founder's data. A history needs a majority of the founders, so
 *    two histories have a founder in common, whose data was made twice.
 * H3 etcd has committed nothing after a majority of the founders has left it. Such an entry would
 *    have a higher term than all entries of that majority.
 *
 * A cluster that began empty has the origin 0, and all its members count as founders. So H2 also
 * refuses the old members if a majority has lost its data and begun again. Release 0.3.0 describes
 * the empty history.
 */
import { type FounderCopy, History } from "../gen/store.ts";
import { idText } from "./identity.ts";

export const EMPTY_HISTORY: History = History.create();
/** The origin of every history that began with a takeover. */
export const FROM_ETCD = 1n;

/** Returns the reason why the two members must not work together, or undefined. */
export function findConflict(a: History, b: History): string | undefined {
  if (a.originId !== b.originId) {
    return "they do not come from the same takeover, snapshot or --force-new-cluster";
  }
  const twice = a.copies.find(({ memberId, copyId }) =>
    b.copies.some((other) => other.memberId === memberId && other.copyId !== copyId),
  );
  if (twice) {
    const how = a.originId === 0n ? "has begun without data" : "was taken over or restored";
    return `member ${idText(twice.memberId)} ${how} twice`;
  }
  const hasOutrun = (one: History, other: History): boolean =>
    hasQuorum(other) && one.etcdCommitTerm > other.etcdLastTerm;
  if (hasOutrun(a, b) || hasOutrun(b, a)) return "etcd has gone on after the takeover";
  return undefined;
}

/** Returns what two members without a conflict know together. */
export function mergeHistories(a: History, b: History): History {
  const isNew = ({ memberId }: FounderCopy): boolean =>
    !a.copies.some((known) => known.memberId === memberId);
  return {
    originId: a.originId,
    copies: [...a.copies, ...b.copies.filter(isNew)],
    quorum: Math.max(a.quorum, b.quorum),
    etcdLastTerm: Math.max(a.etcdLastTerm, b.etcdLastTerm),
    etcdCommitTerm: Math.max(a.etcdCommitTerm, b.etcdCommitTerm),
  };
}

/** Adds a member's copy to the history of a cluster that began empty, unless it has one. */
export function withFounder(history: History, copy: FounderCopy): History {
  if (history.originId !== 0n) return history;
  return mergeHistories(history, { ...EMPTY_HISTORY, copies: [copy] });
}

/** Whether the member may have a write that its etcd lacks: it has met another founder, or needs none. */
export function hasLeftEtcd(history: History): boolean {
  return history.copies.length > 1 || hasQuorum(history);
}

function hasQuorum({ copies, quorum }: History): boolean {
  return copies.length >= quorum;
}
