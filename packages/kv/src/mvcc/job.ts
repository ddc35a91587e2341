/**
 * Long work on immutable data, which any thread can do (docs/design/storage.md). A job is plain data. Its
 * steps touch no file: they ask their caller for input, and hand over their output.
 *
 * J1 the same job always yields the same steps. So it can begin again on another thread.
 */
import { unreachable } from "@sagong/base";
import type { IndexRun } from "../gen/store.ts";
import { type BlockToCheck, checkBlocks } from "./check-blocks.ts";
import { type MergeJob, mergeRuns } from "./keys/run-merge.ts";
import { checkRun, type RunSpan } from "./keys/run-scan.ts";
import type { Steps } from "./steps.ts";
import type { StoreLimits } from "./store-limits.ts";
import { hashBlocks, type HashJob } from "./version-hash.ts";

export type Job =
  | MergeJob
  | HashJob
  | { readonly kind: "check run"; readonly run: IndexRun; readonly limits: StoreLimits }
  | { readonly kind: "check blocks"; readonly blocks: readonly BlockToCheck[] };

/** A merge returns its run, unless no entry is left. A hash is a number. A check returns nothing. */
export type JobResult = IndexRun | number | undefined;

/**
 * A job needs its caller to write chunks of the output, and to read spans. The caller
 * passes the span's bytes to the next step. Throws `DamagedDatabaseError`.
 */
export type JobSteps = Steps<JobResult, Uint8Array | RunSpan, Uint8Array>;

export function startJob(job: Job): JobSteps {
  switch (job.kind) {
    case "merge":
      return mergeRuns(job);
    case "check run":
      return checkRun(job.run, job.limits);
    case "check blocks":
      return checkBlocks(job.blocks);
    case "hash blocks":
      return hashBlocks(job);
    default:
      return unreachable(job, "job");
  }
}
