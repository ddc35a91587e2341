/** Limits the reads on other threads. */
import type { Clock } from "@sagong/base";

/**
 * Two for each thread of libuv's pool, so that no thread waits for the event loop. The pool works in
 * order, so a write or sync of the log finds at most four reads queued before it.
 */
const RUNNING_MAX = 8;
const WAITING_MAX = 16_384;

interface Task {
  readonly read: () => Promise<void>;
  readonly resolve: () => void;
  startedMs: number;
}

export class FetchQueue {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #urgent: Task[] = [];
  readonly #others: Task[] = [];
  readonly #running = new Set<Task>();

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  get isFull(): boolean {
    return this.#urgent.length + this.#others.length >= WAITING_MAX;
  }

  /** The time for which the oldest running read has waited for the disk. 0 if there is none. */
  get stalledMs(): number {
    const [oldest] = this.#running;
    return oldest ? this.#clock.monotonicMs() - oldest.startedMs : 0;
  }

  /** `read` must not reject. */
  run(read: () => Promise<void>, isUrgent: boolean): Promise<void> {
    return new Promise((resolve) => {
      (isUrgent ? this.#urgent : this.#others).push({ read, resolve, startedMs: 0 });
      if (this.#running.size < RUNNING_MAX) void this.#work();
    });
  }

  async #work(): Promise<void> {
    for (;;) {
      const task = this.#urgent.shift() ?? this.#others.shift();
      if (!task) return;
      task.startedMs = this.#clock.monotonicMs();
      this.#running.add(task);
      await task.read();
      this.#running.delete(task);
      task.resolve();
    }
  }
}
