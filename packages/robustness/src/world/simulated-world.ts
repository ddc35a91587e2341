/**
 * The world of one simulation: a queue of events, and a time that jumps from one event to the next.
 *
 *     event ─▶ process.nextTick and promises, all of them ─▶ settled ─▶ next event
 *
 * Each event is a callback of Node's own setImmediate: between two of them Node settles all ticks
 * and promises (its documentation, "The Node.js event loop", since version 11). They are scheduled
 * in batches, because a turn of Node's loop costs several times as much as an event.
 *
 * Owns time, order, random numbers and the trace, and knows nothing about the meaning of events.
 * Code inside must never wait for a real timer, file or socket: it would call back at a random
 * time, and the run would no longer follow from its seed.
 */
import { assert, type Clock, hashText, type Random, seededRandom, type Timer } from "@sagong/base";
import { Digest } from "../trace/digest.ts";
import { RunTrace } from "../trace/run-trace.ts";
import { EventQueue } from "./event-queue.ts";
import type { World } from "./world.ts";

/** Events per turn of Node's loop. Larger batches are not faster. */
const BATCH = 64;
/**
 * Maximum number of events at one moment of simulated time. A simulated turn of the loop takes no
 * time, so code that always schedules another turn would stop the world.
 */
const EVENTS_AT_ONCE_MAX = 1_000_000;
const MICROS_PER_MS = 1_000;
/** The start of the wall time of `clock`. */
const EPOCH_MS = Date.UTC(2026, 0, 1);

export class SimulatedWorld implements World {
  readonly seed: number;
  readonly trace: RunTrace;
  readonly digest: Digest = new Digest();
  /** The true time, for code that needs no drift or skew. */
  readonly clock: Clock = {
    wallMs: () => EPOCH_MS + this.#nowMs,
    monotonicMs: () => this.#nowMs,
    schedule: (delayMs, callback) => this.after(Math.max(0, delayMs), callback),
  };
  readonly #queue = new EventQueue();
  readonly #streams = new Map<string, Random>();
  #nowMs = 0;
  #events = 0;
  #eventsNow = 0;
  #draws = 0;
  #isRunning = false;
  #settled: (() => void) | undefined;

  /**
   * `seed` must be a safe integer. `keepEvents` is the number of final events that the trace keeps.
   */
  constructor(seed: number, { keepEvents = 0 }: { readonly keepEvents?: number } = {}) {
    assert(Number.isSafeInteger(seed), `the seed ${seed} is no safe integer`);
    this.seed = seed;
    this.trace = new RunTrace(this.digest, { nowMs: () => this.#nowMs, keepEvents });
  }

  get nowMs(): number {
    return this.#nowMs;
  }

  after(delayMs: number, callback: () => void): Timer {
    if (!(delayMs >= 0)) throw new RangeError(`Cannot run something after ${delayMs} ms`);
    return this.#queue.at(this.#nowMs + delayMs, callback);
  }

  defer(callback: () => void): void {
    this.#queue.addNow(this.#nowMs, callback);
  }

  /** The random numbers for a name. Each call with the same name continues the same stream. */
  chance(name: string): Random {
    const known = this.#streams.get(name);
    if (known) return known;
    const random = seededRandom(this.#seedOf(name));
    const stream = {
      nextUint32: (): number => {
        this.#draws++;
        return random.nextUint32();
      },
    };
    this.#streams.set(name, stream);
    return stream;
  }

  /**
   * Calls `listener` after each event, when everything that it caused has settled. Only one
   * listener is supported.
   */
  onSettled(listener: (() => void) | undefined): void {
    this.#settled = listener;
  }

  /** Runs all events up to `untilMs`, which is then the present time. Rejects with the error of an event. */
  async runUntil(untilMs: number): Promise<void> {
    await this.#run(untilMs, undefined);
    this.#nowMs = Math.max(this.#nowMs, untilMs);
  }

  /**
   * Like `runUntil`, but stops after the event that makes `isTrue` return true. Returns whether
   * that happened by `untilMs`.
   */
  async runUntilTrue(isTrue: () => boolean, untilMs: number): Promise<boolean> {
    if (isTrue()) return true;
    if (await this.#run(untilMs, isTrue)) return true;
    this.#nowMs = Math.max(this.#nowMs, untilMs);
    return false;
  }

  /** Runs the world until `promise` settles, and returns its result. Only events of this world may settle it. */
  async settle<T>(promise: Promise<T>, withinMs: number): Promise<T> {
    let isSettled = false;
    const outcome = promise.finally(() => {
      isSettled = true;
    });
    outcome.catch(() => {}); // The promise is awaited below, after it has settled.
    const untilMs = this.#nowMs + withinMs;
    // If the promise is already settled, the flag is set in a microtask.
    await new Promise<void>((resolve) => setImmediate(resolve));
    if (!(await this.runUntilTrue(() => isSettled, untilMs))) {
      throw new Error(`the promise did not settle within ${withinMs} simulated ms`);
    }
    return await outcome;
  }

  /** The digest of everything so far. */
  digestValue(): string {
    this.digest.addUint32(this.#events);
    this.digest.addUint32(this.#draws);
    this.digest.number(this.#nowMs);
    return this.digest.value();
  }

  /** Returns true if `isTrue` has stopped it. */
  #run(untilMs: number, isTrue: (() => boolean) | undefined): Promise<boolean> {
    assert(!this.#isRunning, "a world is run by one at a time");
    this.#isRunning = true;
    return new Promise((resolve, reject) => {
      let isOver = false;
      let hasRun = false;
      const end = (finish: () => void): void => {
        isOver = true;
        this.#isRunning = false;
        finish();
      };
      const step = (isLast: boolean): void => {
        if (isOver) return;
        try {
          // All effects of the previous event have settled by now.
          if (hasRun) this.#settled?.();
          if (hasRun && isTrue?.()) return end(() => resolve(true));
          hasRun = this.#runNext(untilMs);
        } catch (error) {
          return end(() => reject(error));
        }
        if (!hasRun) return end(() => resolve(false));
        if (isLast) post();
      };
      const post = (): void => {
        for (let i = 1; i < BATCH; i++) setImmediate(step, false);
        setImmediate(step, true);
      };
      post();
    });
  }

  /** Runs the next event. Returns false if none is due. */
  #runNext(untilMs: number): boolean {
    const event = this.#queue.peek();
    if (!event?.callback || event.atMs > untilMs) return false;
    this.#queue.take(event);
    if (event.atMs > this.#nowMs) {
      this.#nowMs = event.atMs;
      this.#eventsNow = 0;
    }
    this.#eventsNow++;
    if (this.#eventsNow > EVENTS_AT_ONCE_MAX) {
      throw new Error(
        `${EVENTS_AT_ONCE_MAX} events at ${this.#nowMs} ms: something asks for its next turn without end`,
      );
    }
    this.#events++;
    // Rounded to microseconds: smaller differences come from random numbers, which are included
    // anyway.
    this.digest.addUint32(event.atMs * MICROS_PER_MS);
    this.digest.addUint32(event.order);
    const { callback } = event;
    event.callback = undefined;
    callback();
    return true;
  }

  #seedOf(name: string): number {
    const high = hashText(`${this.seed}/${name}`);
    const low = hashText(`${name}\\${this.seed}`);
    return (high & 0x1fffff) * 2 ** 32 + low;
  }
}
