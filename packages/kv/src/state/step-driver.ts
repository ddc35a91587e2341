/**
 * Runs a member's long reads and background work in slices. All of it shares one budget per turn of the
 * event loop, so small requests, heartbeats and watchers are served in between, however much work waits.
 * Owners take turns, and so do the pieces of one owner. No step runs while the store cannot be read.
 */
import type { Clock } from "@sagong/base";
import { StoreError } from "../errors/store-error.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import type { Steps, Wait } from "../mvcc/steps.ts";
import { WorkBudget } from "../mvcc/work-budget.ts";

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
  /** The client that the work is for, compared by identity. Default: the member itself. */
  readonly owner?: unknown;
}

type Work<Result> = Steps<Result | Promise<Result>, Wait>;
/** Must not throw. */
type Slice = (budget: WorkBudget) => void;

/** Time that all long work together may use in one turn. */
const TURN_MS = 2;
/** A first slice does not wait for its turn, so it gets only this part of a turn's budget. */
const FIRST_SLICE_SHARE = 1 / 8;

export class StepDriver {
  readonly #parts: StepDriverParts;
  /** The waiting slices of each owner, in the order in which they will run. No list is empty. */
  readonly #waiting = new Map<unknown, Slice[]>();
  #isDeferred = false;
  #turns = 0;

  constructor(parts: StepDriverParts) {
    this.#parts = parts;
  }

  /** The first slice runs at once, so short work needs neither a promise nor a pin. */
  run<Result>(steps: Work<Result>, options: RunOptions = {}): Result | Promise<Result> {
    return this.#parts.store.phase.whenReadable(() => {
      const { done, value } = this.#openBudget(FIRST_SLICE_SHARE).runSlice(steps);
      return done ? value : this.#runLaterSlices(steps, value, options);
    });
  }

  async #runLaterSlices<Result>(
    steps: Work<Result>,
    first: number | Wait,
    { signal, pins, owner }: RunOptions,
  ): Promise<Result> {
    const { store } = this.#parts;
    const { phase } = store;
    const { generation } = phase;
    const unpin = pins ? store.pin(store.revision) : undefined;
    const runSlice = (budget: WorkBudget): ReturnType<typeof steps.next> => {
      const isReplaced = !phase.canRead || phase.generation !== generation;
      // Clients repeat a read after this error.
      if (pins && isReplaced) throw new StoreError("leaderChanged");
      if (!phase.canRead) return { value: Promise.resolve(phase.whenReadable(() => {})) };
      signal?.throwIfAborted();
      return budget.runSlice(steps);
    };
    try {
      for (let yielded = first; ;) {
        if (typeof yielded !== "number") await yielded;
        const { done, value } = await this.#inTurn(owner, runSlice);
        if (done) return await value;
        yielded = value;
      }
    } finally {
      unpin?.();
    }
  }

  #inTurn<T>(owner: unknown, run: (budget: WorkBudget) => T): Promise<T> {
    return new Promise((resolve, reject) => {
      const slices = this.#waiting.get(owner) ?? [];
      slices.push((budget) => {
        try {
          resolve(run(budget));
        } catch (error) {
          reject(error);
        }
      });
      this.#waiting.set(owner, slices);
      this.#deferTurn();
    });
  }

  #deferTurn(): void {
    if (this.#isDeferred || this.#waiting.size === 0) return;
    this.#isDeferred = true;
    this.#parts.defer(() => this.#runTurn());
  }

  #runTurn(): void {
    const budget = this.#openBudget();
    // Watchers and compactions must keep pace with any number of clients, so they begin every second turn.
    if (this.#turns++ % 2 === 0) this.#runNextOf(undefined, budget);
    // An owner with further slices moves to the end of the map, where this loop finds it again.
    for (const owner of this.#waiting.keys()) {
      if (budget.isSpent) break;
      this.#runNextOf(owner, budget);
    }
    this.#isDeferred = false;
    this.#deferTurn();
  }

  #runNextOf(owner: unknown, budget: WorkBudget): void {
    const slices = this.#waiting.get(owner) ?? [];
    const slice = slices.shift();
    this.#waiting.delete(owner);
    if (slices.length > 0) this.#waiting.set(owner, slices);
    slice?.(budget);
  }

  #openBudget(share: number = 1): WorkBudget {
    const { store, clock } = this.#parts;
    return new WorkBudget(store, { clock, timeMs: TURN_MS, share });
  }
}
