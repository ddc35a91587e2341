/**
 * The runs of the index, and the merges that keep their number small. Several merges can be under
 * way, and the newest goes first. So a long merge of old runs does not let new runs pile up.
 */
import type { IndexRecord } from "../../gen/store.js";
import type { IndexFiles } from "../backend.js";
import { DamagedDatabaseError } from "../damaged-database-error.js";
import { BEFORE_ALL } from "../revision.js";
import type { StoreLimits } from "../store-limits.js";
import type { EntrySource } from "./index-entry.js";
import { countRunsToMerge, RunMerge } from "./run-merge.js";
import { RunPages } from "./run-pages.js";
import { RunWriter } from "./run-writer.js";
import { Run } from "./run.js";

type StoredRuns = Pick<IndexRecord, "runs" | "cleanedRevision" | "deadEntries">;

export class RunSet {
  readonly #files: IndexFiles;
  readonly #limits: StoreLimits;
  readonly #pages: RunPages;
  #runs: readonly Run[] = [];
  /** From the oldest. `obsolete` is the part of `#deadEntries` that a merge of all runs settles. */
  readonly #merges: { readonly merge: RunMerge; readonly obsolete: number | undefined }[] = [];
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
    const writer = this.#createWriter();
    const cursor = source.openCursor();
    for (cursor.seekAfter("", BEFORE_ALL); cursor.entry; cursor.next()) writer.add(cursor.entry);
    const record = writer.finish();
    if (record) this.#runs = [...this.#runs, new Run(record, this.#pages)];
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
    const entries = this.#entries;
    if (4 * (entries - liveKeys) >= entries) this.markCleaned(this.#cleanedRevision, entries);
  }

  get #entries(): number {
    return this.#runs.reduce((sum, { record }) => sum + record.entries, 0);
  }

  get isMerging(): boolean {
    return this.#merges.length > 0;
  }

  mergeStep(entriesMax: number): void {
    const newest = this.#merges.at(-1);
    if (!newest?.merge.step(entriesMax)) return;
    this.#merges.pop();
    const { merge, obsolete } = newest;
    const record = merge.finish();
    const from = this.#runs.findIndex((run) => merge.inputs.includes(run));
    const merged = record ? [new Run(record, this.#pages)] : [];
    this.#runs = this.#runs.toSpliced(from, merge.inputs.length, ...merged);
    for (const { file } of merge.inputs) {
      this.#files.remove(file);
      this.#pages.forget(file);
    }
    this.#deadEntries = Math.max(0, this.#deadEntries - (obsolete ?? merge.dropped));
    this.changes++;
    this.#planMerge();
  }

  #planMerge(): void {
    const entries = this.#entries;
    const isMostlyDead = !this.isMerging && entries > 0 && 2 * this.#deadEntries >= entries;
    const lastBusy = this.#merges.at(-1)?.merge.inputs.at(-1);
    const free = this.#runs.slice(lastBusy ? this.#runs.indexOf(lastBusy) + 1 : 0);
    // Small runs count as full ones, so that they are merged soon.
    const sizes = this.#newestThatFit(free).map(({ record }) =>
      Math.max(record.entries, this.#limits.recentChangesMax),
    );
    // A merge of dead entries frees space. Without room, its result stays in memory until it has.
    const count = isMostlyDead ? free.length : countRunsToMerge(sizes);
    if (count === 0) return;
    const merge = new RunMerge(free.slice(-count), this.#createWriter(), this.#cleanedRevision);
    this.#merges.push({ merge, obsolete: isMostlyDead ? this.#deadEntries : undefined });
  }

  #newestThatFit(runs: readonly Run[]): readonly Run[] {
    let leftBytes = this.#files.space?.mergeBytesMax ?? Infinity;
    return runs.slice(runs.findLastIndex(({ sizeBytes }) => (leftBytes -= sizeBytes) < 0) + 1);
  }

  #createWriter(): RunWriter {
    return new RunWriter(this.#files, this.#numbers.next++, this.#limits);
  }
}
