/**
 * The runs of the index, and the merges that keep their number small. Several merges can be under
 * way, and the newest goes first. So a long merge of old runs does not let new runs pile up.
 *
 *     planned ──mergeStep──▶ written ──finishMerge──▶ in the list of runs
 */
import type { IndexRecord, IndexRun } from "../../gen/store.ts";
import type { IndexFiles } from "../backend.ts";
import { DamagedDatabaseError } from "../damaged-database-error.ts";
import { BEFORE_ALL } from "../revision.ts";
import { type Offload, RunningJob } from "../running-job.ts";
import type { StoreLimits } from "../store-limits.ts";
import type { EntrySource } from "./index-entry.ts";
import { KeyBytes } from "./key-bytes.ts";
import { countRunsToMerge } from "./run-merge.ts";
import { RunPages } from "./run-pages.ts";
import { RunWriter } from "./run-writer.ts";
import { Run } from "./run.ts";

type StoredRuns = Pick<IndexRecord, "runs" | "cleanedRevision" | "deadEntries">;

interface Merge {
  readonly inputs: readonly Run[];
  readonly job: RunningJob;
  /** The part of `#deadEntries` that a merge of all runs settles. */
  readonly obsolete: number | undefined;
}

/** Up to this many checkpoints' entries are merged on this thread, so a small store needs no other. */
const LOCAL_CHECKPOINTS_MAX = 2;
/** Merges lag if there are more runs. Each run slows lookups down. */
const RUNS_MAX = 32;

export class RunSet {
  readonly #files: IndexFiles;
  readonly #limits: StoreLimits;
  readonly #pages: RunPages;
  #runs: readonly Run[] = [];
  /** From the oldest. */
  readonly #merges: Merge[] = [];
  readonly #numbers: { next: number };
  #cleanedRevision = 0;
  #deadEntries = 0;
  /** Increases whenever `record` changes. */
  changes = 0;

  /** Shares the cache and the numbers of files with `sibling`. */
  constructor(files: IndexFiles, limits: StoreLimits, sibling?: RunSet) {
    this.#files = files;
    this.#limits = limits;
    this.#pages = sibling ? sibling.#pages : new RunPages(files, limits.indexCacheBytes);
    this.#numbers = sibling ? sibling.#numbers : { next: Math.max(0, ...files.list()) + 1 };
  }

  /** From the oldest. */
  get runs(): readonly Run[] {
    return this.#runs;
  }

  get pages(): RunPages {
    return this.#pages;
  }

  get cleanedRevision(): number {
    return this.#cleanedRevision;
  }

  get record(): StoredRuns {
    const runs = this.#runs.map(({ record }) => record);
    return { runs, cleanedRevision: this.#cleanedRevision, deadEntries: this.#deadEntries };
  }

  /** Removes all other files, except the sibling's. Throws `DamagedDatabaseError` if a file is incomplete. */
  load({ runs, cleanedRevision, deadEntries }: StoredRuns, sibling?: StoredRuns): void {
    this.#runs = runs.map((record) => new Run(record, this.#pages));
    for (const { file, sizeBytes } of this.#runs) {
      const actual = this.#files.sizeOf(file);
      if (actual >= sizeBytes) continue;
      throw new DamagedDatabaseError(
        `index file ${file} has ${actual} bytes, expected ${sizeBytes}`,
      );
    }
    const kept = [...runs, ...(sibling?.runs ?? [])];
    for (const file of this.#files.list()) {
      if (!kept.some((run) => run.file === file)) this.#files.remove(file);
    }
    this.#cleanedRevision = cleanedRevision;
    this.#deadEntries = deadEntries;
    this.#planMerge();
  }

  /** Writes the entries into a new run. They must be later than those of all other runs. */
  add(source: EntrySource): void {
    const file = this.#numbers.next++;
    const writer = new RunWriter(file, this.#limits);
    const key = new KeyBytes();
    const cursor = source.openCursor();
    for (cursor.seekAfter("", BEFORE_ALL); cursor.entry; cursor.next()) {
      key.setText(cursor.entry.key);
      writer.setKey(key, 0);
      writer.add(cursor.entry);
    }
    const record = writer.finish();
    for (const chunk of writer.chunks) this.#files.append(file, chunk);
    if (record) this.#runs = [...this.#runs, this.#seal(record)];
    this.changes++;
    this.#planMerge();
  }

  /** Called when the blocks are cleaned up to `revision`. Merges may then drop superseded entries. */
  markCleaned(revision: number, deadEntries: number): void {
    this.#cleanedRevision = Math.max(this.#cleanedRevision, revision);
    this.#deadEntries += deadEntries;
    this.changes++;
    this.#planMerge();
  }

  /** Merges all runs if a quarter of their entries may be dead. A crash can lose the exact number. */
  mergeToFreeSpace(liveKeys: number): void {
    const entries = countEntries(this.#runs);
    if (4 * (entries - liveKeys) >= entries) this.markCleaned(this.#cleanedRevision, entries);
  }

  get isMerging(): boolean {
    return this.#merges.length > 0;
  }

  get isLagging(): boolean {
    return this.#runs.length > RUNS_MAX;
  }

  /** Continues the newest merge. The list of runs stays the same. Returns false if there is nothing to do for now. */
  mergeStep(bytesMax: number, offload?: Offload): boolean {
    const merge = this.#merges.at(-1);
    if (!merge) return false;
    const localEntriesMax = LOCAL_CHECKPOINTS_MAX * this.#limits.recentChangesMax;
    const isLarge = countEntries(merge.inputs) > localEntriesMax;
    return merge.job.step(bytesMax, isLarge ? offload : undefined);
  }

  /** Replaces the inputs of the newest merge by its run, if that is written. */
  finishMerge(): void {
    const merge = this.#merges.at(-1);
    if (!merge?.job.isDone) return;
    this.#merges.pop();
    const { inputs, job, obsolete } = merge;
    const from = this.#runs.findIndex((run) => inputs.includes(run));
    const merged = typeof job.result === "object" ? [this.#seal(job.result)] : [];
    this.#runs = this.#runs.toSpliced(from, inputs.length, ...merged);
    const files = inputs.map(({ file }) => file);
    for (const file of files) this.#files.remove(file);
    this.#pages.forget(files);
    const dropped = countEntries(inputs) - countEntries(merged);
    this.#deadEntries = Math.max(0, this.#deadEntries - (obsolete ?? dropped));
    this.changes++;
    this.#planMerge();
  }

  #planMerge(): void {
    const entries = countEntries(this.#runs);
    const isMostlyDead = !this.isMerging && entries > 0 && 2 * this.#deadEntries >= entries;
    const lastBusy = this.#merges.at(-1)?.inputs.at(-1);
    const free = this.#runs.slice(lastBusy ? this.#runs.indexOf(lastBusy) + 1 : 0);
    // Small runs count as full ones, so that they are merged soon.
    const sizes = this.#newestThatFit(free).map(({ record }) =>
      Math.max(record.entries, this.#limits.recentChangesMax),
    );
    // A merge of dead entries frees space. Without room, its result stays in memory until it has.
    const count = isMostlyDead ? free.length : countRunsToMerge(sizes);
    if (count === 0) return;
    const inputs = free.slice(-count);
    const job = new RunningJob(
      {
        kind: "merge",
        inputs: inputs.map(({ record }) => record),
        file: this.#numbers.next++,
        cleanedRevision: this.#cleanedRevision,
        limits: this.#limits,
      },
      this.#files,
    );
    this.#merges.push({ inputs, job, obsolete: isMostlyDead ? this.#deadEntries : undefined });
  }

  #newestThatFit(runs: readonly Run[]): readonly Run[] {
    let leftBytes = this.#files.space?.mergeBytesMax ?? Infinity;
    return runs.slice(runs.findLastIndex(({ sizeBytes }) => (leftBytes -= sizeBytes) < 0) + 1);
  }

  #seal(record: IndexRun): Run {
    this.#files.seal(record.file);
    return new Run(record, this.#pages);
  }
}

function countEntries(runs: readonly Run[]): number {
  return runs.reduce((sum, { record }) => sum + record.entries, 0);
}
