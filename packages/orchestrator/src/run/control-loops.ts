/** The scheduler and the controllers of a cluster in this process, which a reset stops for a moment. */
import type { RunningComponent } from "@sagong/client/controller";

export interface LoopStart {
  readonly isRestart: boolean;
  /** Called when every controller works. */
  readonly onStarted: () => void;
}

type StartLoops = (start: LoopStart) => readonly RunningComponent[];

export class ControlLoops implements RunningComponent {
  readonly #startLoops: StartLoops;
  #running: readonly RunningComponent[] = [];
  #started: Promise<void> = Promise.resolve();

  constructor(start: StartLoops) {
    this.#startLoops = start;
    this.#start(false);
  }

  /** Resolves when every controller works. Some start half a second after the others. */
  started(): Promise<void> {
    return this.#started;
  }

  async whileStopped<T>(work: () => Promise<T>): Promise<T> {
    await this.close();
    try {
      return await work();
    } finally {
      this.#start(true);
    }
  }

  async close(): Promise<void> {
    for (const loop of this.#running.toReversed()) await loop.close();
    this.#running = [];
  }

  #start(isRestart: boolean): void {
    const { promise, resolve: onStarted } = Promise.withResolvers<void>();
    this.#started = promise;
    this.#running = this.#startLoops({ isRestart, onStarted });
  }
}
