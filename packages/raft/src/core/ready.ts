/**
 * The effects that the core requests, and their order. The owner's duties for one `Ready`:
 *
 *   1. send `messages` at once: they depend on nothing that still has to be written
 *   2. write `hardState` and `entries` to disk, in one record, with one fsync
 *   3. only then send `afterPersist`: votes, and acknowledgements of entries (figure 2: "Updated on
 *      stable storage before responding to RPCs")
 *   4. apply `committed`, in order
 *   5. call `advance` with this Ready
 *
 * During step 2 the owner continues to step the core and to send `takeMessages()`. The next Ready
 * is taken after `advance`. A leader's appends are therefore sent in parallel with its own fsync.
 * The leader counts itself towards the quorum only after the fsync (thesis §10.2.1).
 */
import type { Message } from "./message.ts";
import type { ReadAnswer } from "./leader-reads.ts";
import type { Entry, HardState } from "./types.ts";

export interface Ready {
  /** Set if the term, the vote or the commit index changed since the last Ready. */
  readonly hardState: HardState | undefined;
  /**
   * Whether step 2 must be durable before step 3. True for entries, a term or a vote; false for a
   * commit index alone.
   */
  readonly mustSync: boolean;
  /** Entries to write. If the first index is already on disk, it and everything after it are replaced. */
  readonly entries: readonly Entry[];
  readonly messages: readonly Message[];
  readonly afterPersist: readonly Message[];
  readonly committed: readonly Entry[];
  readonly reads: readonly ReadAnswer[];
}
