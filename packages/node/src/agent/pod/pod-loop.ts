/**
 * The loop of a pod's worker. Passes run one at a time, when something has changed or a scheduled
 * pass is due. Slow actions run in the background, at most one per name. Each action requests a
 * pass when it ends.
 */
import { type Clock, TaskGroup, type Timer } from "@sagong/base";

export interface PodLoopOptions {
  readonly clock: Clock;
  readonly pass: () => Promise<void>;
  /** Called when a pass or an action has failed. Another pass follows after a delay. */
  readonly onError: (error: unknown, action: string) => void;
}

/** Delay before a failed action is tried again. */
const RETRY_MS = 2_000;

export class PodLoop {
  readonly #options: PodLoopOptions;
  readonly #tasks: TaskGroup;
  readonly #busy = new Set<string>();
  #isLooping = false;
  #again = false;
  #hasEnded = false;
  #wake: { readonly atMs: number; readonly timer: Timer } | undefined;

  constructor(options: PodLoopOptions) {
    this.#options = options;
    this.#tasks = new TaskGroup((error, name) => {
      options.onError(error, name);
      this.requestSyncIn(RETRY_MS);
    });
  }

  /** Names of the running actions. */
  get busy(): ReadonlySet<string> {
    return this.#busy;
  }

  /** Requests another pass. */
  requestSync(): void {
    if (this.#hasEnded) return;
    this.#again = true;
    if (this.#isLooping) return;
    this.#isLooping = true;
    this.#tasks.run("sync", () => this.#loop());
  }

  /** Requests a pass after a delay. */
  requestSyncIn(delayMs: number): void {
    if (this.#hasEnded) return;
    const { clock } = this.#options;
    const atMs = clock.monotonicMs() + delayMs;
    if (this.#wake && this.#wake.atMs <= atMs) return; // The earliest wake-up wins.
    this.#wake?.timer.cancel();
    const timer = clock.schedule(delayMs, () => {
      this.#wake = undefined;
      this.requestSync();
    });
    this.#wake = { atMs, timer };
  }

  /** Runs a task in the background, alongside the loop. */
  run(name: string, task: () => Promise<void>): void {
    this.#tasks.run(name, task);
  }

  /** Runs `action` unless one with the same name is running. Afterwards the loop runs again. */
  runUnlessRunning(name: string, action: () => Promise<void>): void {
    if (this.#busy.has(name) || this.#hasEnded) return;
    this.#busy.add(name);
    this.#tasks.run(name, async () => {
      try {
        await action();
      } finally {
        this.#busy.delete(name);
      }
      this.requestSync();
    });
  }

  /** Prevents any further passes and actions from starting. */
  end(): void {
    this.#hasEnded = true;
    this.#wake?.timer.cancel();
  }

  /** Resolves when all running actions have ended. */
  settled(): Promise<void> {
    return this.#tasks.settled();
  }

  /**
   * Runs passes while they are requested. There is no await between the last check and the reset of
   * `#isLooping`, so that no kick is lost.
   */
  async #loop(): Promise<void> {
    try {
      while (this.#again && !this.#hasEnded) {
        this.#again = false;
        await this.#options.pass();
      }
    } finally {
      this.#isLooping = false;
    }
  }
}
