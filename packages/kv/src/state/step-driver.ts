/**
 * Runs a member's long reads and background work, one slice per turn of the event loop. Small
 * requests, heartbeats and watchers are served in between. No step runs while the store cannot be read.
 */
import type { Clock } from "@sagong/base";
import { StoreError } from "../errors/store-error.js";
import type { MvccStore } from "../mvcc/mvcc-store.js";
import { runSlice, type Steps, type Wait } from "../mvcc/steps.js";

interface StepDriverParts {
  readonly store: MvccStore;
  readonly clock: Pick<Clock, "monotonicMs">;
  /** Runs a callback in the next turn of the event loop. */
  readonly defer: (callback: () => void) => void;
}

interface RunOptions {
  /** Cancels the work between two turns. */
  readonly signal?: AbortSignal | undefined;
  /** Keeps the revision of the first step. A snapshot may lack it, and so ends the work. */
  readonly pins?: boolean;
  /** Ends a slice after this time, whatever its cost. */
  readonly turnMs?: number;
}

type Work<Result> = Steps<Result | Promise<Result>, Wait>;

export class StepDriver {
  readonly #parts: StepDriverParts;

  constructor(parts: StepDriverParts) {
    this.#parts = parts;
  }

  /** The first slice runs at once, so short work needs neither a promise nor a pin. */
  run<Result>(steps: Work<Result>, options: RunOptions = {}): Result | Promise<Result> {
    return this.#parts.store.phase.whenReadable(() => {
      const { done, value } = this.#runSlice(steps, options);
      return done ? value : this.#runLaterSlices(steps, value, options);
    });
  }

  async #runLaterSlices<Result>(
    steps: Work<Result>,
    first: number | Wait,
    options: RunOptions,
  ): Promise<Result> {
    const { store, defer } = this.#parts;
    const { phase } = store;
    const { generation } = phase;
    const unpin = options.pins ? store.pin(store.revision) : undefined;
    try {
      for (let yielded = first; ;) {
        if (typeof yielded !== "number") await yielded;
        await new Promise<void>((resolve) => defer(resolve));
        const isReplaced = !phase.canRead || phase.generation !== generation;
        // Clients repeat a read after this error.
        if (options.pins && isReplaced) throw new StoreError("leaderChanged");
        const { done, value } = await phase.whenReadable(() => {
          options.signal?.throwIfAborted();
          return this.#runSlice(steps, options);
        });
        if (done) return await value;
        yielded = value;
      }
    } finally {
      unpin?.();
    }
  }

  #runSlice<Result>(
    steps: Steps<Result, Wait>,
    { turnMs }: RunOptions,
  ): IteratorResult<number | Wait, Result> {
    const { store, clock } = this.#parts;
    if (turnMs === undefined) return runSlice(steps, store.limits.sliceKeys);
    const endMs = clock.monotonicMs() + turnMs;
    return runSlice(steps, store.limits.sliceKeys, () => clock.monotonicMs() >= endMs);
  }
}
