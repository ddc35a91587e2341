import { manyVersionsOf } from "./block-cache.ts";
import type { BlockEntry } from "./directory-page.ts";
import type { Revision } from "./revision.ts";

/** Notices reads that follow the order of revisions, upwards or downwards. */
export class BlockWalk {
  /** Whether the reads have used much of the previous block, and have gone on near it. */
  isSequential = false;
  #checksum = -1;
  /** The versions that the reads must still use in the current block, to have used much of it. */
  #missing = Infinity;
  #enteredMain = 0;
  #main = 0;
  #sub = 0;

  /** Call it for each read of a stored version. */
  moveTo(entry: BlockEntry, { main, sub }: Revision): void {
    if (entry.checksum !== this.#checksum) {
      // A compaction leaves gaps, so "near" depends on the revisions that the previous block spans.
      const isNear = Math.abs(main - this.#main) <= Math.abs(this.#main - this.#enteredMain) + 1;
      this.isSequential = this.#missing <= 0 && isNear;
      this.#checksum = entry.checksum;
      this.#missing = manyVersionsOf(entry) - 1;
      this.#enteredMain = main;
    } else if (main !== this.#main || sub !== this.#sub) this.#missing--;
    this.#main = main;
    this.#sub = sub;
  }
}
