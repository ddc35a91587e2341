/**
 * The first phase of a clean-up. It walks all keys in steps, and removes from the index the
 * versions that a compaction has superseded.
 */
import { historyHeapBytes } from "./history-heap-bytes.js";
import type { KeyHistory } from "./key-history.js";
import type { KeyIndex } from "./key-index.js";

interface IndexWalkOptions {
  readonly index: KeyIndex;
  /** The compacted revision. It may increase during the walk. */
  readonly revision: () => number;
  readonly kill: (main: number, sub: number) => void;
}

export class IndexCompaction {
  readonly #options: IndexWalkOptions;
  /** The next key, and the number of revisions in its history that are already marked as dead. */
  #cursor: string | undefined;
  #killed = 0;
  /**
   * Whether another walk is needed, because the compacted revision increased after some keys were
   * visited.
   */
  #isAgainNeeded = false;
  /**
   * Heap bytes of keys that are kept only because they were deleted at the compacted revision.
   * Measured by the last walk.
   */
  keptDeletionBytes = 0;
  /** Like `keptDeletionBytes`, for the keys that the current walk has visited. */
  #deletionBytes = 0;

  constructor(options: IndexWalkOptions) {
    this.#options = options;
  }

  get isUnderWay(): boolean {
    return this.#cursor !== undefined;
  }

  /** Called when the compacted revision has increased: all keys must be visited. */
  start(): void {
    if (this.#cursor === undefined) this.#cursor = "";
    else this.#isAgainNeeded = true;
  }

  /** Called when the index has been replaced. */
  restart(): void {
    this.#cursor = this.#options.revision() > 0 ? "" : undefined;
    this.#killed = 0;
    this.#deletionBytes = 0;
    this.#isAgainNeeded = false;
  }

  /** Continues the walk with at most `versionsMax` keys and versions. */
  step(versionsMax: number): void {
    const start = this.#cursor;
    if (start === undefined) return;
    const { index } = this.#options;
    const empty: KeyHistory[] = [];
    let seen = 0;
    this.#cursor = undefined;
    index.forEach({ start, end: undefined }, (key, history) => {
      if (seen >= versionsMax) {
        this.#cursor = key;
        return true;
      }
      const from = key === start ? this.#killed : 0;
      this.#killed = 0;
      const killed = this.#markDead(history, from, versionsMax - seen);
      seen += 1 + killed - from;
      if (killed < history.keepFrom(this.#options.revision())) {
        this.#cursor = key;
        this.#killed = killed;
        return true;
      }
      index.dropBefore(history, killed);
      if (history.isEmpty) empty.push(history);
      else if (history.count === 1 && history.isDeleted)
        this.#deletionBytes += historyHeapBytes(history);
      return false;
    });
    for (const history of empty) index.remove(history);
    if (this.#cursor !== undefined) return;
    this.keptDeletionBytes = this.#deletionBytes;
    this.#deletionBytes = 0;
    if (!this.#isAgainNeeded) return;
    this.#isAgainNeeded = false;
    this.#cursor = "";
  }

  /**
   * Marks superseded revisions as dead, and returns the position after the last one. Reads at these
   * revisions are already refused.
   */
  #markDead(history: KeyHistory, from: number, versionsMax: number): number {
    const { revision, kill } = this.#options;
    const to = Math.min(history.keepFrom(revision()), from + versionsMax);
    for (let at = from; at < to; at++) kill(history.mainAt(at), history.subAt(at));
    return Math.max(from, to);
  }
}
