/**
 * Merges adjacent runs into one, in steps. The merge drops the entries that a finished compaction
 * has superseded.
 */
import type { IndexRun } from "../../gen/store.ts";
import { BYTES_PER_KEY, type Steps } from "../steps.ts";
import type { StoreLimits } from "../store-limits.ts";
import type { EntryFields } from "./index-entry.ts";
import { LeafReader } from "./leaf-reader.ts";
import { type MergeInput, reorderInputs } from "./merge-queue.ts";
import { type RunSpan, RunScan } from "./run-scan.ts";
import { RunWriter } from "./run-writer.ts";

export interface MergeJob {
  readonly kind: "merge";
  /** From the oldest. */
  readonly inputs: readonly IndexRun[];
  readonly file: number;
  readonly cleanedRevision: number;
  readonly limits: StoreLimits;
}

interface Input extends MergeInput {
  readonly reader: LeafReader;
  readonly scan: RunScan;
}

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

/** The steps of a job (job.ts). Returns undefined if no entry is left. */
export function* mergeRuns(
  job: MergeJob,
): Steps<IndexRun | undefined, Uint8Array | RunSpan, Uint8Array> {
  const writer = new RunWriter(job.file, job.limits);
  const merge = new RunMerge(writer, job.cleanedRevision);
  const queue: Input[] = [];
  for (const [position, run] of job.inputs.entries()) {
    const scan = new RunScan(run, job.limits);
    queue.unshift({ scan, reader: new LeafReader(), position, common: 0 });
    openLeaf(queue, yield* scan.nextLeaf());
  }
  while (queue.length > 0) {
    const leaf = yield* merge.addUntilLeafEnds(queue).scan.nextLeaf();
    openLeaf(queue, leaf);
    yield* writer.chunks.splice(0);
    yield (leaf?.length ?? 0) / BYTES_PER_KEY;
  }
  merge.release();
  const run = writer.finish();
  yield* writer.chunks;
  return run;
}

/** Gives the first input its next leaf, or removes the input at its end. */
function openLeaf(queue: Input[], leaf: Uint8Array | undefined): void {
  if (!leaf) return void queue.shift();
  const input = queue[0] as Input; // The caller has just used it.
  input.reader.open(leaf);
  input.common = input.reader.scanNext();
  reorderInputs(queue);
}

class RunMerge {
  readonly #writer: RunWriter;
  readonly #cleanedRevision: number;
  /** An entry from before the cleaned revision. The next entry decides whether it is kept. */
  #held: EntryFields | undefined;

  constructor(writer: RunWriter, cleanedRevision: number) {
    this.#writer = writer;
    this.#cleanedRevision = cleanedRevision;
  }

  /** Returns the input whose leaf has ended. It is still the first in the queue. */
  addUntilLeafEnds(queue: Input[]): Input {
    for (;;) {
      const input = queue[0] as Input; // The queue is not empty.
      this.#add(input);
      if (input.reader.isAtEnd) return input;
      input.common = input.reader.scanNext();
      reorderInputs(queue);
    }
  }

  /** A compaction keeps all changes from its revision on, and the put that is current there. */
  #add({ reader, common }: Input): void {
    const held = this.#held;
    const next = reader.readScannedFields();
    const isSameKey = common === reader.keyBytes.length;
    let entry = next;
    if (held && isSameKey && next.main <= this.#cleanedRevision) {
      this.#held = undefined;
      // The entry takes the place of the dropped one, so that the count of keys stays right.
      const { existedBefore } = held;
      if (existedBefore !== next.existedBefore) entry = { ...next, existedBefore };
    } else this.release();
    this.#writer.setKey(reader.keyBytes, common);
    if (entry.main < this.#cleanedRevision) this.#held = entry;
    else this.#writer.add(entry);
  }

  release(): void {
    const held = this.#held;
    if (!held) return;
    this.#held = undefined;
    // A deletion must stay as long as it hides a put in an older run.
    if (held.version === 0 && !held.existedBefore) return;
    this.#writer.add(held);
  }
}
