/** Verifies all blocks up to a revision, and then all runs. The data may change between two steps. */
import type { IndexFiles } from "./backend.js";
import type { BlockToCheck } from "./check-blocks.js";
import type { BlockEntry } from "./directory-page.js";
import { runWithoutFiles } from "./job-host.js";
import type { Run } from "./keys/run.js";
import { BEFORE_ALL, type Revision } from "./revision.js";
import { type JobProgress, type Offload, RunningJob } from "./running-job.js";
import type { StoreLimits } from "./store-limits.js";
import type { VersionLog } from "./version-log.js";

interface ScrubbedData {
  readonly log: VersionLog;
  readonly runs: readonly Run[];
  readonly files: IndexFiles;
  readonly limits: StoreLimits;
}

export class Scrub {
  readonly #data: ScrubbedData;
  readonly #lastRevision: number;
  readonly #uncheckedRuns: Run[];
  #lastBlock: Revision = BEFORE_ALL;
  #isWaiting = false;
  #failure: { readonly error: unknown } | undefined;
  #job: RunningJob | undefined;
  /** The run that the job reads. */
  #run: Run | undefined;

  constructor(data: ScrubbedData, lastRevision: number) {
    this.#data = data;
    this.#lastRevision = lastRevision;
    this.#uncheckedRuns = [...data.runs];
  }

  /** Verifies about `bytesMax` of blocks, or a part of a run. Throws `DamagedDatabaseError`. */
  step(bytesMax: number, offload?: Offload): JobProgress {
    if (this.#failure) throw this.#failure.error;
    while (!this.#isWaiting) {
      // A merge may replace the run. It verifies each page that it reads.
      if (this.#run && !this.#data.runs.includes(this.#run)) this.#job = undefined;
      const progress = this.#job?.step(bytesMax, offload) ?? "done";
      if (progress !== "done") return progress;
      if (!this.#beginNextJob(bytesMax, offload)) return "done";
    }
    return "waiting";
  }

  #beginNextJob(bytesMax: number, offload?: Offload): boolean {
    const { log, files, limits } = this.#data;
    const entries = this.#run ? [] : this.#takeBlocks(bytesMax);
    if (entries.length === 0) {
      this.#run = this.#uncheckedRuns.shift();
      if (!this.#run) return false;
      this.#job = new RunningJob({ kind: "check run", run: this.#run.record, limits }, files);
    } else if (offload) void this.#fetchAndCheck(entries, offload);
    else
      this.#check(entries.map((one) => ({ ...this.#describe(one), bytes: log.read(one).bytes })));
    return true;
  }

  #takeBlocks(bytesMax: number): BlockEntry[] {
    const entries: BlockEntry[] = [];
    for (let bytes = 0; bytes < bytesMax;) {
      const entry = this.#data.log.directory.after(this.#lastBlock);
      if (!entry || entry.first.main > this.#lastRevision) break;
      entries.push(entry);
      bytes += entry.bytes;
      this.#lastBlock = entry.first;
    }
    return entries;
  }

  async #fetchAndCheck(entries: readonly BlockEntry[], offload: Offload): Promise<void> {
    this.#isWaiting = true;
    const fetch = async (entry: BlockEntry): Promise<BlockToCheck> => ({
      ...this.#describe(entry),
      bytes: (await this.#data.log.fetch(entry)).bytes,
    });
    try {
      const blocks = await Promise.all(entries.map(fetch));
      await runWithoutFiles({ kind: "check blocks", blocks }, offload.thread);
    } catch (error) {
      this.#failure = { error };
    }
    this.#isWaiting = false;
    offload.wake();
  }

  #describe(entry: BlockEntry): Omit<BlockToCheck, "bytes"> {
    return { first: entry.first, dead: this.#data.log.deadRevisionsOf(entry) };
  }

  #check(blocks: readonly BlockToCheck[]): void {
    this.#job = new RunningJob({ kind: "check blocks", blocks }, this.#data.files);
  }
}
