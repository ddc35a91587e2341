/** Verifies all blocks up to a revision, and then all runs. The data may change between two steps. */
import { type BlockToCheck, checkBlocks } from "./check-blocks.ts";
import type { BlockEntry } from "./directory-page.ts";
import { type JobThread, runWithoutFiles } from "./job-host.ts";
import { BEFORE_ALL, type Revision } from "./revision.ts";
import { RunningJob } from "./running-job.ts";
import { END_OF_TURN, runAll, type Steps, type Wait } from "./steps.ts";
import type { StoredData } from "./stored-data.ts";
import type { VersionLog } from "./version-log.ts";

interface ScrubOptions {
  readonly lastRevision: number;
  readonly stepBytes: number;
  readonly thread: JobThread | undefined;
}

/** Throws `DamagedDatabaseError`. No wait rejects, so a caller may abandon data that was replaced. */
export function* scrub(data: StoredData, options: ScrubOptions): Steps<void, Wait> {
  const { runs, files, limits } = data;
  const { stepBytes, thread } = options;
  yield* scrubBlocks(data, options);
  for (const run of runs) {
    let resume: (() => void) | undefined;
    const offload = thread && { thread, wake: () => resume?.() };
    const job = new RunningJob({ kind: "check run", run: run.record, limits }, files);
    // A merge may replace the run. It verifies each page that it reads.
    while (data.runs.includes(run) && !job.isDone) {
      if (!job.step(stepBytes, offload)) yield new Promise<void>((resolve) => (resume = resolve));
      else if (!job.isDone) yield END_OF_TURN;
    }
  }
}

function* scrubBlocks({ log }: StoredData, options: ScrubOptions): Steps<void, Wait> {
  const { stepBytes, thread } = options;
  const describe = (entry: BlockEntry): Omit<BlockToCheck, "bytes"> => ({
    first: entry.first,
    dead: log.deadRevisionsOf(entry),
  });
  for (let last = BEFORE_ALL; ;) {
    const fetched = log.reads.readAhead(() => {
      for (const entry of listEntries(log, last, options)) log.wantDeadList(entry);
    });
    if (fetched) yield fetched;
    const entries = listEntries(log, last, options);
    const lastEntry = entries.at(-1);
    if (!lastEntry) return;
    if (!thread && !log.reads.isSlow) {
      let bytes = 0;
      for (const one of entries) {
        if (log.reads.isSlow) break;
        runAll(checkBlocks([{ ...describe(one), bytes: log.read(one).bytes }]));
        bytes += one.bytes;
        last = one.first;
      }
      if (bytes >= stepBytes) yield END_OF_TURN;
      continue;
    }
    last = lastEntry.first;
    const errors: unknown[] = [];
    yield Promise.all(
      entries.map(async (one) => ({ ...describe(one), bytes: (await log.fetch(one)).bytes })),
    )
      .then((blocks) =>
        thread
          ? runWithoutFiles({ kind: "check blocks", blocks }, thread)
          : runAll(checkBlocks(blocks)),
      )
      .catch((error: unknown) => errors.push(error));
    if (errors.length > 0) throw errors[0];
  }
}

/** Returns the blocks of one step. */
function listEntries(
  { directory }: VersionLog,
  after: Revision,
  { lastRevision, stepBytes }: ScrubOptions,
): BlockEntry[] {
  const entries: BlockEntry[] = [];
  for (let bytes = 0; bytes < stepBytes;) {
    const entry = directory.after(entries.at(-1)?.first ?? after);
    if (!entry || entry.first.main > lastRevision) break;
    entries.push(entry);
    bytes += entry.bytes;
  }
  return entries;
}
