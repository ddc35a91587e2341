/** Starts background work on the driver whenever there may be some. At most one run is active. */
import type { Clock } from "@sagong/base";
import { END_OF_TURN, type Steps, type Wait } from "../mvcc/steps.ts";
import type { StepDriver } from "./step-driver.ts";

export interface LoopParts {
  readonly driver: StepDriver;
  readonly clock: Clock;
  readonly onError: (error: unknown) => void;
}

/** Returns a wait that ends after the time, or at the next `wake`. */
export type Pause = (durationMs: number) => Wait;

export class BackgroundLoop {
  readonly #parts: LoopParts;
  readonly #work: (pause: Pause) => Steps<void, Wait>;
  readonly #closed = new AbortController();
  #running: Promise<void> | undefined;
  #endPause: (() => void) | undefined;

  /** `work` returns when nothing is left to do. */
  constructor(parts: LoopParts, work: (pause: Pause) => Steps<void, Wait>) {
    this.#parts = parts;
    this.#work = work;
  }

  /** Called when there may be work to do. */
  wake(): void {
    const { signal } = this.#closed;
    this.#endPause?.();
    if (this.#running || signal.aborted) return;
    // The driver rejects only after `close`, or after a failed snapshot, which its installer reports.
    const run = this.#parts.driver.run(this.#steps(), { signal });
    this.#running = Promise.resolve(run).catch(() => this.close());
  }

  /** Resolves when there is no work left. */
  async waitUntilIdle(): Promise<void> {
    await this.#running;
  }

  close(): void {
    this.#closed.abort();
    this.#endPause?.();
  }

  *#steps(): Steps<void, Wait> {
    yield END_OF_TURN;
    try {
      yield* this.#work((durationMs) => this.#pause(durationMs));
    } catch (error) {
      this.close();
      this.#parts.onError(error);
    }
    // Cleared in the last step, so that no later `wake` is lost.
    this.#running = undefined;
  }

  #pause(durationMs: number): Wait {
    return new Promise<void>((resolve) => {
      const timer = this.#parts.clock.schedule(durationMs, () => this.wake());
      this.#endPause = () => {
        this.#endPause = undefined;
        timer.cancel();
        resolve();
      };
    });
  }
}
