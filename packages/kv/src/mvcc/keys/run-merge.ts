/**
 * Merges adjacent runs into one, in steps. The merge drops the entries that a finished compaction
 * has superseded.
 */
import type { IndexRun } from "../../gen/store.js";
import { CursorQueue } from "./cursor-queue.js";
import type { IndexEntry } from "./index-entry.js";
import type { RunWriter } from "./run-writer.js";
import type { Run } from "./run.js";

/** Fewer runs are not worth a merge. */
const MERGED_RUNS_MIN = 4;

/**
 * Returns how many of the newest runs should be merged. The oldest of them is at most half as large
 * as the others together. So an entry is rewritten about once each time the index grows fourfold.
 */
export function countRunsToMerge(sizes: readonly number[]): number {
  let newer = 0;
  let count = 0;
  for (const [i, size] of sizes.toReversed().entries()) {
    if (i + 1 >= MERGED_RUNS_MIN && 2 * size <= newer) count = i + 1;
    newer += size;
  }
  return count;
}

export class RunMerge {
  readonly inputs: readonly Run[];
  readonly #writer: RunWriter;
  readonly #cleanedRevision: number;
  #queue: CursorQueue | undefined;
  /** An entry from before the cleaned revision. The next entry decides whether it is kept. */
  #held: IndexEntry | undefined;
  /** Number of entries that were left out. */
  dropped = 0;

  constructor(inputs: readonly Run[], writer: RunWriter, cleanedRevision: number) {
    this.inputs = inputs;
    this.#writer = writer;
    this.#cleanedRevision = cleanedRevision;
  }

  /** Returns true if all entries have been merged. */
  step(entriesMax: number): boolean {
    const queue = (this.#queue ??= new CursorQueue(this.inputs.map((run) => run.openScan())));
    for (let i = 0; i < entriesMax; i++) {
      const cursor = queue.first;
      if (!cursor?.entry) return true;
      this.#add(cursor.entry);
      cursor.next();
      queue.reorder();
    }
    return false;
  }

  /** Returns undefined if no entry is left. */
  finish(): IndexRun | undefined {
    this.#release();
    return this.#writer.finish();
  }

  /** A compaction keeps all changes from its revision on, and the put that is current there. */
  #add(next: IndexEntry): void {
    const held = this.#held;
    let entry = next;
    if (held?.key === next.key && next.main <= this.#cleanedRevision) {
      this.dropped++;
      this.#held = undefined;
      // The entry takes the place of the dropped one, so that the count of keys stays right.
      const { existedBefore } = held;
      if (existedBefore !== next.existedBefore) entry = { ...next, existedBefore };
    } else this.#release();
    if (entry.main < this.#cleanedRevision) this.#held = entry;
    else this.#writer.add(entry);
  }

  #release(): void {
    const held = this.#held;
    if (!held) return;
    this.#held = undefined;
    // A deletion must stay as long as it hides a put in an older run.
    if (held.version === 0 && !held.existedBefore) this.dropped++;
    else this.#writer.add(held);
  }
}
