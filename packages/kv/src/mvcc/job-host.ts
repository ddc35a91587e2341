/** Runs jobs for another thread. The worker and the simulator both use it. */
import { assert, EMPTY_BYTES } from "@sagong/base";
import { DamagedDatabaseError } from "./damaged-database-error.ts";
import { type Job, type JobResult, type JobSteps, startJob } from "./job.ts";
import type { RunSpan } from "./keys/run-scan.ts";

/** A thread with a `JobHost`. */
export interface JobThread {
  /** Never rejects. A thread that has failed answers "lost". */
  call(request: JobRequest): Promise<JobReply>;
}

/** Begins a job, or continues one with the bytes that it has asked for. */
export type JobRequest =
  | { readonly job: Job }
  | { readonly id: number; readonly bytes: Uint8Array };

export type JobReply =
  | { readonly kind: "read"; readonly output: Chunks; readonly id: number; readonly span: RunSpan }
  | { readonly kind: "done"; readonly output: Chunks; readonly result: JobResult }
  | { readonly kind: "damage"; readonly why: string }
  | { readonly kind: "lost" };

type Chunks = readonly Uint8Array[];

/** Nobody cancels an obsolete job. Above this number, the job that has waited longest is dropped. */
const WAITING_JOBS_MAX = 32;

/** Runs a short job that brings its input along. Rejects with `DamagedDatabaseError`. */
export async function runWithoutFiles(job: Job, thread: JobThread): Promise<JobResult> {
  let reply = await thread.call({ job });
  if (reply.kind === "lost") reply = new JobHost(0).answer({ job });
  if (reply.kind === "damage") throw new DamagedDatabaseError(reply.why);
  assert(reply.kind === "done", "a job without files ends in one call");
  return reply.result;
}

export class JobHost {
  readonly #waiting = new Map<number, JobSteps>();
  #nextId: number;

  /** Each request takes at most one id. A host must not use the ids of the hosts that it replaces. */
  constructor(firstId: number) {
    this.#nextId = firstId;
  }

  answer(request: JobRequest): JobReply {
    try {
      if ("job" in request) return this.#run(startJob(request.job), EMPTY_BYTES);
      const steps = this.#waiting.get(request.id);
      this.#waiting.delete(request.id);
      return steps ? this.#run(steps, request.bytes) : { kind: "lost" };
    } catch (error) {
      if (error instanceof DamagedDatabaseError) return { kind: "damage", why: error.why };
      throw error;
    }
  }

  #run(steps: JobSteps, input: Uint8Array): JobReply {
    const output: Uint8Array[] = [];
    for (;;) {
      const { done, value } = steps.next(input);
      if (done) return { kind: "done", output, result: value };
      if (typeof value === "number") continue;
      if ("file" in value) return { kind: "read", output, id: this.#keep(steps), span: value };
      output.push(value);
    }
  }

  #keep(steps: JobSteps): number {
    const [oldest = 0] = this.#waiting.keys();
    if (this.#waiting.size === WAITING_JOBS_MAX) this.#waiting.delete(oldest);
    this.#waiting.set(this.#nextId, steps);
    return this.#nextId++;
  }
}
