/**
 * Chooses the followers to which a busy leader may send appends late. An entry is committed when
 * the leader and some of its followers have it. Each additional follower costs a wake-up, a write
 * with its sync and a turn of applying per append. So a follower that no majority needs and no
 * client uses gets several appends in one. It is some hundredths of a second behind, and no
 * acknowledged write depends on it.
 *
 * P1 the other followers, together with the leader, are a majority, and receive every append at
 * once.
 * P2 the least advanced followers are chosen: if one of the others falls behind, the next choice
 * replaces it.
 * P3 no majority needs a learner: all idle learners are chosen.
 * P4 appends are delayed only while there are many: a single write goes to all, and the fastest
 * followers answer it.
 */
import type { Configuration } from "./configuration.ts";
import type { Progress } from "./progress.ts";
import { majorityOf } from "./quorum.ts";
import type { NodeId } from "./types.ts";

export interface IdleFollowerLimits {
  /**
   * A leader counts as busy if it makes at least this many appends or read rounds per tick. With 0,
   * it is always busy.
   */
  readonly appendsATick: number;
  /** Milliseconds for which the owner may hold back entries. */
  readonly heldMs: number;
  /** Maximum number of entries that are held back. */
  readonly heldEntriesMax: number;
  /** Maximum bytes of entries that are held back. */
  readonly heldBytesMax: number;
}

/** Marks the followers that may receive appends late from now on. */
export function markDelayedFollowers(
  progress: ReadonlyMap<NodeId, Progress>,
  { isBusy, configuration }: { readonly isBusy: boolean; readonly configuration: Configuration },
): void {
  const taking = [...progress].filter(([, { state }]) => state === "replicate");
  const voting = taking.filter(([id]) => configuration.isVoter(id)).map(([, one]) => one);
  const idle = voting.filter(({ isIdle }) => isIdle);
  // If several followers are equal, keep the previous choice.
  idle.sort((a, b) => a.match - b.match || Number(b.isDelayed) - Number(a.isDelayed));
  // The leader has every entry that it sends, and is normally a voter.
  const having = configuration.voters.filter((voter) => !progress.has(voter)).length;
  const needed = majorityOf(configuration.voters.length) - having;
  const delayed = new Set(idle.slice(0, Math.max(0, voting.length - needed)));
  for (const [id, one] of taking) {
    one.isDelayed = isBusy && (delayed.has(one) || (one.isIdle && !configuration.isVoter(id)));
  }
}
