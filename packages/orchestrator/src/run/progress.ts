/**
 * Prints progress lines during a start: what the start is waiting for, and how long each step took.
 */
import type { Clock } from "@sagong/base";

/** Output for progress lines. A command's `Io` satisfies this interface. */
export interface ProgressOutput {
  readonly err: (text: string) => void;
  /** Aborted by Ctrl-C. A step that ends this way is not reported as failed. */
  readonly signal?: AbortSignal | undefined;
}

/** The part of `Progress` that starting a cluster needs. */
export type ProgressReporter = Pick<Progress, "step" | "say">;

export class Progress {
  readonly #io: ProgressOutput;
  readonly #clock: Clock;
  #isLineOpen = false;

  constructor(io: ProgressOutput, clock: Clock) {
    this.#io = io;
    this.#clock = clock;
  }

  async step<T>(what: string, work: () => Promise<T>): Promise<T> {
    const startedMs = this.#clock.monotonicMs();
    this.#io.err(`${what} … `);
    this.#isLineOpen = true;
    try {
      const result = await work();
      const seconds = ((this.#clock.monotonicMs() - startedMs) / 1000).toFixed(1);
      this.#io.err(this.#isLineOpen ? `${seconds} s\n` : `${what}: ready after ${seconds} s\n`);
      return result;
    } catch (error) {
      if (this.#isLineOpen) this.#io.err(this.#io.signal?.aborted ? "stopped\n" : "failed\n");
      throw error;
    } finally {
      this.#isLineOpen = false;
    }
  }

  /** Prints a sentence on its own line. */
  readonly say = (message: string): void => {
    this.#io.err(this.#isLineOpen ? `\n${message}\n` : `${message}\n`);
    this.#isLineOpen = false;
  };
}
