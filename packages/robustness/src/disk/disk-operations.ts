/**
 * A process's calls to its disk, in simulated time. Each call takes some time, takes effect at the
 * end, and answers through the process's gate. A crash leaves each call in progress completed,
 * partly done or not done. Such calls are never answered.
 */
import { type Random, randomFraction } from "@sagong/base";
import type { World } from "../world/world.ts";
import type { DiskDevice, DiskFaults } from "./disk-faults.ts";

/** The process that gets the disk's answers. It may be paused or dead. */
export interface DiskProcess {
  enter(callback: () => void): void;
  /** Called when the process waits for the disk on its main thread. */
  block?(ms: number): void;
  /** Called with the memory that a read of a file fills. */
  onRead?(bytes: Uint8Array): void;
}

/** The times that a disk needs in addition to `DURATIONS`. */
export interface DiskConditions {
  readonly syncMs: number;
  readonly readMs: number;
}

export interface DiskCall<T> {
  readonly takes: Duration;
  /** Size of the data. Larger data makes the call take longer. */
  readonly bytes?: number;
  /** Runs at the end of the call. Its result or error is the call's answer. */
  readonly effect: () => T;
  /**
   * Runs if a crash interrupts the call. By default, the call takes effect either completely or not
   * at all.
   */
  readonly interrupt?: (random: Random) => void;
}

/** Minimum and maximum in milliseconds, as measured on an SSD with a file system. */
export type Duration = readonly [minMs: number, maxMs: number];

export const DURATIONS: Readonly<
  Record<"read" | "names" | "cachedWrite" | "durableWrite" | "sync" | "table", Duration>
> = {
  read: [0.05, 0.3],
  names: [0.02, 0.1],
  cachedWrite: [0.02, 0.2],
  durableWrite: [0.2, 2],
  sync: [0.2, 2.5],
  /** LevelDB converts a log into a table, in parallel with everything else. */
  table: [2, 60],
};

/** The disk's speed: 400 MB/s. */
const BYTES_PER_MS = 400_000;

interface PendingOperation {
  timer: { cancel(): void };
  readonly interrupt: (random: Random) => void;
}

export class DiskOperations {
  readonly #world: World;
  readonly #faults: DiskFaults;
  readonly #pace: Random;
  readonly #conditions: DiskConditions | undefined;
  #underway = new Set<PendingOperation>();

  constructor(options: {
    readonly world: World;
    readonly faults: DiskFaults;
    readonly pace: Random;
    readonly conditions: DiskConditions | undefined;
  }) {
    this.#world = options.world;
    this.#faults = options.faults;
    this.#pace = options.pace;
    this.#conditions = options.conditions;
  }

  get underway(): number {
    return this.#underway.size;
  }

  run<T>(process: DiskProcess, call: DiskCall<T>, device: DiskDevice = "database"): Promise<T> {
    return new Promise((resolve, reject) => {
      const end = (): void => {
        const { stalledUntilMs, hungUntilMs } = this.#faults;
        const stallMs = Math.max(stalledUntilMs, hungUntilMs[device]) - this.#world.nowMs;
        if (stallMs > 0) {
          one.timer = this.#world.after(stallMs, end);
          return;
        }
        this.#underway.delete(one);
        try {
          const value = call.effect();
          process.enter(() => resolve(value));
        } catch (error) {
          process.enter(() => reject(error));
        }
      };
      const one: PendingOperation = {
        timer: this.#world.after(this.#durationMs(call), end),
        interrupt: call.interrupt ?? ((random) => maybeRunEffect(call.effect, random)),
      };
      this.#underway.add(one);
    });
  }

  /** Interrupts the calls, in the order in which they began. */
  crash(random: Random): void {
    for (const { timer, interrupt } of this.#underway) {
      timer.cancel();
      interrupt(random);
    }
    this.#underway = new Set();
  }

  #durationMs({ takes, bytes = 0 }: DiskCall<unknown>): number {
    const [minMs, maxMs] = takes;
    const ms = minMs + randomFraction(this.#pace) * (maxMs - minMs) + bytes / BYTES_PER_MS;
    const faults = this.#faults;
    const addedMs = this.#addedMs(takes);
    if (faults.slowsOnlyReads && takes !== DURATIONS.read) return ms + addedMs;
    const slowedMs = ms * faults.slowdown;
    if (slowedMs > ms)
      faults.slowUntilMs = Math.max(faults.slowUntilMs, this.#world.nowMs + slowedMs);
    return slowedMs + addedMs;
  }

  #addedMs(takes: Duration): number {
    const { syncMs = 0, readMs = 0 } = this.#conditions ?? {};
    if (takes === DURATIONS.read) return readMs;
    return takes === DURATIONS.names || takes === DURATIONS.cachedWrite ? 0 : syncMs;
  }
}

function maybeRunEffect(effect: () => unknown, random: Random): void {
  if (random.nextUint32() % 2 === 0) return;
  try {
    effect();
  } catch {
    // The call would have failed. The error is ignored: the process is dead, and the call has no
    // effect.
  }
}
