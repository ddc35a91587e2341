/** Runs simulations in separate processes: one per core, or one that contains a mutant. */
import { type ChildProcess, fork } from "node:child_process";
import { totalmem } from "node:os";
import { fileURLToPath } from "node:url";
import type { Clock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import type { MeasuredResult, SimulateOptions } from "./simulation.ts";

const PROGRAM = fileURLToPath(new URL("./worker-main.ts", import.meta.url));
const MIB = 1_048_576;
/**
 * Candidate sizes for V8's young generation. A run allocates about 200 MB and keeps little of it.
 * If the young generation holds a whole run, a collection finds almost everything dead. With 128 MB
 * a run takes 10 % longer, and 512 MB brings no gain. A process may need three times this size, so
 * smaller sizes are used when memory is short.
 */
const NURSERY_MIB: readonly number[] = [256, 128, 64];
const NURSERY_MIB_MIN = 32;
/** Growth of the old generation for a worker with a large share of the memory. V8 itself allows at most 300. */
const OLD_GROWTH_PERCENT = 1_000;
const OLD_GROWTH_SHARE_MIB = 2_048;
/** Maximum size of the young generation, as a fraction of the worker's memory share. */
const NURSERY_SHARE = 1 / 6;
/** A run may take this much longer than its simulated time. Usual runs take a few seconds. */
const OVERTIME_MS = 120_000;

export interface SimulationWorkerOptions {
  /** Flags for Node, such as `--import=<URL of a loader hook>`. */
  readonly execArgv?: readonly string[];
  /** Number of workers that run at the same time, including this one. */
  readonly workers?: number;
  readonly clock?: Clock;
}

export class SimulationWorker {
  readonly #child: ChildProcess;
  readonly #clock: Clock;
  #waiting:
    | {
        readonly resolve: (result: MeasuredResult) => void;
        readonly reject: (error: Error) => void;
      }
    | undefined;
  #ended: Error | undefined;

  constructor({ execArgv = [], workers = 1, clock = realClock() }: SimulationWorkerOptions = {}) {
    this.#clock = clock;
    this.#child = fork(PROGRAM, {
      execArgv: [...heapFlags(memoryMib() / workers), ...execArgv],
      serialization: "advanced",
    });
    this.#child.on("message", (result: MeasuredResult) => {
      // The child process sends only messages of type `MeasuredResult`.
      const waiting = this.#waiting;
      this.#waiting = undefined;
      waiting?.resolve(result);
    });
    this.#child.once("exit", (code, signal) => {
      this.#end(new Error(`a simulation's process ended with ${signal ?? `code ${code}`}`));
    });
    this.#child.once("error", (error) => this.#end(error));
  }

  /** Runs a simulation. Only one at a time. Rejects if the process ends or hangs without an answer. */
  run(options: SimulateOptions): Promise<MeasuredResult> {
    if (this.#ended) return Promise.reject(this.#ended);
    const limitMs = OVERTIME_MS + (options.safetyMs ?? 0);
    const timer = this.#clock.schedule(limitMs, () => {
      this.#end(new Error(`no result after ${limitMs / 1_000} s: suspect an endless loop`));
      this.close();
    });
    return new Promise<MeasuredResult>((resolve, reject) => {
      this.#waiting = { resolve, reject };
      this.#child.send(options);
    }).finally(() => timer.cancel());
  }

  /** Kills the process immediately. */
  close(): void {
    this.#ended ??= new Error("the worker was closed");
    this.#child.kill("SIGKILL");
  }

  #end(error: Error): void {
    this.#ended ??= error;
    this.#waiting?.reject(this.#ended);
    this.#waiting = undefined;
  }
}

/**
 * Flags for V8's heap. The garbage collector gets no threads, because there is a process on every
 * core, and the threads would wait.
 *
 * V8 allocates objects directly in the old generation if similar ones have often survived. In a run
 * they only survive if the young generation is collected during the run. Dead objects in the old
 * generation then keep young ones alive until the next full collection, which also discards
 * compiled code (an eighth of the time). For the same reason the old generation may grow more
 * before it is collected, if there is enough memory.
 */
function heapFlags(shareMib: number): readonly string[] {
  const nursery = NURSERY_MIB.find((mib) => mib <= shareMib * NURSERY_SHARE) ?? NURSERY_MIB_MIN;
  return [
    `--min-semi-space-size=${nursery}`,
    `--max-semi-space-size=${nursery}`,
    "--single-threaded-gc",
    "--no-allocation-site-pretenuring",
    ...(shareMib >= OLD_GROWTH_SHARE_MIB ? [`--heap-growing-percent=${OLD_GROWTH_PERCENT}`] : []),
  ];
}

/** The memory of the machine, or of the container. */
function memoryMib(): number {
  // The value is undefined or 0 if there is no limit.
  const limit = process.constrainedMemory() || Number.POSITIVE_INFINITY;
  return Math.min(totalmem(), limit) / MIB;
}
