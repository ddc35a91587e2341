/**
 * The deadlines of all calls of a channel, with a single timer. Most calls end long before their
 * deadline, so adding and removing one must be very cheap. Deadlines are grouped in slots of a few
 * milliseconds. Each slot is a list that is linked through the calls themselves, and a heap of the
 * slots' times gives the next slot.
 *
 * Invariant: the timer is set for the earliest slot that had a call when it was set, or earlier.
 */
import { type Clock, MinHeap, type Timer } from "@sagong/base";

/** Deadlines are up to this many milliseconds late, and never early. */
const SLOT_MS = 5;

/** A call's links in its slot's linked list. Only `DeadlineTimer` uses these fields. */
export abstract class DeadlineHolder {
  deadlineSlot: DeadlineSlot | undefined = undefined;
  deadlineBefore: DeadlineHolder | undefined = undefined;
  deadlineAfter: DeadlineHolder | undefined = undefined;

  abstract onDeadlineExpired(): void;
}

interface DeadlineSlot {
  readonly tick: number;
  first: DeadlineHolder | undefined;
}

export class DeadlineTimer {
  readonly #clock: Clock;
  readonly #slots = new Map<number, DeadlineSlot>();
  /** The times of the slots. */
  readonly #ticks = new MinHeap<number>((a, b) => a < b);
  #timer: Timer | undefined;
  #timerTick = Number.POSITIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `holder.expired()` after `delayMs` unless the holder is removed. A holder has at most one deadline. */
  add(holder: DeadlineHolder, delayMs: number): void {
    const tick = Math.ceil((this.#clock.monotonicMs() + Math.max(0, delayMs)) / SLOT_MS);
    let slot = this.#slots.get(tick);
    if (slot === undefined) {
      slot = { tick, first: undefined };
      this.#slots.set(tick, slot);
      this.#ticks.push(tick);
    }
    holder.deadlineSlot = slot;
    holder.deadlineAfter = slot.first;
    if (slot.first !== undefined) slot.first.deadlineBefore = holder;
    slot.first = holder;
    if (tick < this.#timerTick) this.#schedule(tick);
  }

  /** Removes the holder's deadline, if there is one. */
  remove(holder: DeadlineHolder): void {
    const slot = holder.deadlineSlot;
    if (slot === undefined) return;
    const { deadlineBefore: before, deadlineAfter: after } = holder;
    if (before === undefined) slot.first = after;
    else before.deadlineAfter = after;
    if (after !== undefined) after.deadlineBefore = before;
    holder.deadlineSlot = undefined;
    holder.deadlineBefore = undefined;
    holder.deadlineAfter = undefined;
  }

  /** Stops the timer: no more deadlines expire. */
  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#timerTick = Number.POSITIVE_INFINITY;
  }

  #schedule(tick: number): void {
    this.#timer?.cancel();
    this.#timerTick = tick;
    const delayMs = Math.max(0, tick * SLOT_MS - this.#clock.monotonicMs());
    this.#timer = this.#clock.schedule(delayMs, () => this.#run());
  }

  #run(): void {
    this.stop();
    const nowMs = this.#clock.monotonicMs();
    for (let tick = this.#ticks.first; tick !== undefined; tick = this.#ticks.first) {
      const first = this.#slots.get(tick)?.first;
      if (first === undefined) {
        this.#slots.delete(tick);
        this.#ticks.pop();
      } else if (tick * SLOT_MS > nowMs) {
        // An expired call may already have set the timer.
        if (tick < this.#timerTick) this.#schedule(tick);
        return;
      } else {
        this.remove(first);
        first.onDeadlineExpired();
      }
    }
  }
}
