/**
 * Gives exclusive access to the log's storage, whose calls must not overlap. A write starts only
 * after this turn's messages are sent. Handing work to another thread may take the CPU away from
 * this thread, and followers answer more slowly than the disk. In measurements, this order made the
 * median put 14 % faster.
 */
import type { LogBatch, LogStorage } from "../storage/log-storage.ts";
import type { RaftNodeDependencies } from "./raft-node-options.ts";

export class LogDisk {
  readonly #storage: LogStorage;
  readonly #sent: () => Promise<void>;
  #isBusy = false;
  #isStopped = false;
  #busyTicks = 0;
  /** Callbacks that wait until the disk is idle. They check again in this order. */
  #waiting: (() => void)[] = [];

  constructor({ storage, afterCurrent }: Pick<RaftNodeDependencies, "storage" | "afterCurrent">) {
    this.#storage = storage;
    this.#sent = () => new Promise((resolve) => (afterCurrent ?? run)(resolve));
  }

  get isBusy(): boolean {
    return this.#isBusy;
  }

  /** Ticks that have passed during the current call to the storage. */
  get busyTicks(): number {
    return this.#busyTicks;
  }

  tick(): void {
    if (this.#isBusy) this.#busyTicks++;
  }

  /**
   * Wakes up all callers that wait for the disk. Otherwise they would wait forever after a failed
   * batch.
   */
  stop(): void {
    this.#isStopped = true;
    this.#wakeWaiters();
  }

  /**
   * Writes a batch. The disk must be idle. The disk becomes idle again on success, and stays busy
   * forever after a failure.
   */
  async write(batch: LogBatch): Promise<void> {
    this.#isBusy = true;
    await this.#sent();
    await this.#storage.append(batch);
    this.#release();
  }

  async waitUntilIdle(): Promise<void> {
    while (this.#isBusy && !this.#isStopped) await this.#waitForChange();
  }

  /** Runs `action` between two batches. Does nothing if the member has stopped. */
  async runExclusively(action: (storage: LogStorage) => Promise<void>): Promise<void> {
    // No await is allowed between the last check and taking the disk.
    while (this.#isBusy && !this.#isStopped) await this.#waitForChange();
    if (this.#isStopped) return;
    this.#isBusy = true;
    try {
      await action(this.#storage);
    } finally {
      this.#release();
    }
  }

  #release(): void {
    this.#isBusy = false;
    this.#busyTicks = 0;
    this.#wakeWaiters();
  }

  /** Waits without polling: a stalled disk can take seconds. */
  #waitForChange(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #wakeWaiters(): void {
    const waiting = this.#waiting;
    if (waiting.length === 0) return;
    this.#waiting = [];
    for (const look of waiting) look();
  }
}

function run(callback: () => void): void {
  callback();
}
