/**
 * Runs a member's jobs in a worker thread. The first job starts the worker, and a quiet minute ends it.
 * The worker owns no file, so it can end at any time. Its jobs then begin again on the main thread.
 */
import { Worker } from "node:worker_threads";
import { type Clock, errorText, type Logger, type Timer } from "@sagong/base";
import type { JobReply, JobRequest, JobThread } from "../mvcc/job-host.ts";

const PROGRAM = new URL("./job-worker.ts", import.meta.url);
/** An idle or hanging worker ends after this time. After a failure, none starts for this time. */
const QUIET_MS = 60_000;
/** Jobs keep almost no objects. V8's default would take 48 MiB or more. */
const YOUNG_HEAP_MIB = 4;

export class WorkerJobThread implements JobThread {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #program: URL;
  /** The worker answers in the order of the calls. */
  readonly #callers: ((reply: JobReply) => void)[] = [];
  #worker: Worker | undefined;
  #quietTimer: Timer | undefined;
  #calls = 0;
  #nextStartMs = -Infinity;

  constructor(clock: Clock, logger: Logger, program: URL = PROGRAM) {
    this.#clock = clock;
    this.#logger = logger;
    this.#program = program;
  }

  call(request: JobRequest): Promise<JobReply> {
    if (this.#clock.monotonicMs() < this.#nextStartMs) return Promise.resolve({ kind: "lost" });
    return new Promise((resolve) => {
      if (this.#callers.push(resolve) === 1) this.#restartTimer();
      try {
        this.#worker ??= this.#start();
        this.#calls++;
        this.#worker.postMessage(request, []);
      } catch (error) {
        this.#fail(errorText(error));
      }
    });
  }

  close(): Promise<void> {
    this.#nextStartMs = Infinity;
    return this.#stop();
  }

  #start(): Worker {
    const worker = new Worker(this.#program, {
      workerData: this.#calls,
      // A program that embeds the store may have flags that a worker refuses.
      execArgv: [],
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_HEAP_MIB },
    });
    const fail = (why: string): void => {
      if (worker === this.#worker) this.#fail(why);
    };
    worker.on("message", (reply: JobReply) => {
      if (worker !== this.#worker) return;
      this.#restartTimer();
      this.#callers.shift()?.(reply);
    });
    worker.on("error", (error) => fail(errorText(error)));
    worker.on("messageerror", (error) => fail(errorText(error)));
    worker.on("exit", (code) => fail(`it exited with code ${code}`));
    worker.unref();
    return worker;
  }

  #restartTimer(): void {
    this.#quietTimer?.cancel();
    this.#quietTimer = this.#clock.schedule(QUIET_MS, () => {
      if (this.#callers.length > 0) this.#fail(`it gave no answer in ${QUIET_MS} ms`);
      else void this.#stop();
    });
  }

  #fail(error: string): void {
    this.#logger.warn("the worker thread failed: the main thread does its jobs", { error });
    this.#nextStartMs = this.#clock.monotonicMs() + QUIET_MS;
    void this.#stop();
  }

  async #stop(): Promise<void> {
    const worker = this.#worker;
    this.#worker = undefined;
    this.#quietTimer?.cancel();
    for (const resolve of this.#callers.splice(0)) resolve({ kind: "lost" });
    await worker?.terminate();
  }
}
