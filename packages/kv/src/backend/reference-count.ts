import type { Clock, Timer } from "@sagong/base";
import type { DatabaseFolder } from "./database-folder.ts";

/** The first pause lets the member answer its first requests. */
const FIRST_PAUSE_MS = 1_000;
const PAUSE_MS = 5;

/** Counts the references to a large store's block files in the background. */
export class ReferenceCount {
  /** Resolves when the count is complete, has failed, or was stopped. */
  readonly ended: Promise<void>;
  readonly #clock: Clock;
  #pause: { readonly timer: Timer; readonly end: () => void } | undefined;
  #isStopped = false;

  constructor(folder: DatabaseFolder, clock: Clock, onError: (error: unknown) => void) {
    this.#clock = clock;
    this.ended = this.#run(folder).catch(onError);
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    this.#pause?.timer.cancel();
    this.#pause?.end();
    return this.ended;
  }

  async #run(folder: DatabaseFolder): Promise<void> {
    for (
      let ms = FIRST_PAUSE_MS;
      !this.#isStopped && !(await folder.countReferences());
      ms = PAUSE_MS
    ) {
      if (this.#isStopped) return;
      await new Promise<void>((end) => {
        this.#pause = { timer: this.#clock.schedule(ms, end), end };
      });
    }
  }
}
