/**
 * Leads a job through its steps, on this thread or on another, and does its reads and writes.
 *
 *     new ─▶ waiting ⇄ answered ─▶ done
 *      └───────▶ local ◀──┘ lost     ▲
 *                  └─────────────────┘
 *
 * Only `step` changes files or throws. So the owner cancels a job by not calling it again.
 */
import { EMPTY_BYTES, unreachable } from "@sagong/base";
import type { IndexFiles } from "./backend.ts";
import { DamagedDatabaseError } from "./damaged-database-error.ts";
import type { JobReply, JobThread } from "./job-host.ts";
import { type Job, type JobResult, type JobSteps, startJob } from "./job.ts";
import { BYTES_PER_KEY } from "./steps.ts";

/** Another thread for jobs. `wake` is called when a job that has waited for it can go on. */
export interface Offload {
  readonly thread: JobThread;
  readonly wake: () => void;
}

type State =
  | { readonly kind: "new" | "waiting" | "done" }
  | { readonly kind: "local"; readonly steps: JobSteps }
  | { readonly kind: "answered"; readonly reply: JobReply; readonly offload: Offload }
  | { readonly kind: "failed"; readonly error: unknown };

export class RunningJob {
  readonly #job: Job;
  readonly #files: IndexFiles;
  #state: State = { kind: "new" };
  /** Size of the output since the job last began. */
  #outputBytes = 0;
  result: JobResult;

  constructor(job: Job, files: IndexFiles) {
    this.#job = job;
    this.#files = files;
  }

  get isDone(): boolean {
    return this.#state.kind === "done";
  }

  /**
   * The first call chooses the thread. A local job processes about `bytesMax` of its input. Throws
   * `DamagedDatabaseError` and the errors of the files. Returns false while the job waits.
   */
  step(bytesMax: number, offload?: Offload): boolean {
    if (this.#state.kind === "new") this.#begin(offload);
    const state = this.#state;
    if (state.kind === "failed") throw state.error;
    if (state.kind === "answered") this.#handle(state.reply, state.offload);
    if (state.kind === "local") this.#runLocally(state.steps, bytesMax);
    return this.#state.kind !== "waiting";
  }

  #begin(offload?: Offload): void {
    this.#outputBytes = 0;
    if (offload) void this.#waitFor(offload.thread.call({ job: this.#job }), offload);
    else this.#state = { kind: "local", steps: startJob(this.#job) };
  }

  #runLocally(steps: JobSteps, bytesMax: number): void {
    try {
      for (let bytes = 0, input = EMPTY_BYTES; bytes < bytesMax;) {
        const { done, value } = steps.next(input);
        if (done) return this.#finish(value);
        if (typeof value === "number") bytes += value * BYTES_PER_KEY;
        else if ("file" in value) input = this.#files.read(value.file, value);
        else this.#append(value);
      }
    } catch (error) {
      // A generator that has thrown looks like a merge that has left no entry.
      this.#state = { kind: "failed", error };
      throw error;
    }
  }

  #handle(reply: JobReply, offload: Offload): void {
    if ("output" in reply) for (const chunk of reply.output) this.#append(chunk);
    switch (reply.kind) {
      case "read": {
        const { id, span } = reply;
        const read = this.#files.fetch(span.file, span);
        const next = read.then((bytes) => offload.thread.call({ id, bytes }));
        return void this.#waitFor(next, offload);
      }
      case "done":
        return this.#finish(reply.result);
      case "damage":
        throw new DamagedDatabaseError(reply.why);
      case "lost":
        return this.#begin();
      default:
        return unreachable(reply, "reply");
    }
  }

  async #waitFor(reply: Promise<JobReply>, offload: Offload): Promise<void> {
    this.#state = { kind: "waiting" };
    try {
      this.#state = { kind: "answered", reply: await reply, offload };
    } catch (error) {
      this.#state = { kind: "failed", error };
    }
    offload.wake();
  }

  #append(chunk: Uint8Array): void {
    if (this.#job.kind !== "merge") return;
    const { file } = this.#job;
    this.#outputBytes += chunk.length;
    // A job that has begun again repeats its chunks (J1).
    if (this.#outputBytes > this.#files.sizeOf(file)) this.#files.append(file, chunk);
  }

  #finish(result: JobResult): void {
    this.result = result;
    this.#state = { kind: "done" };
  }
}
