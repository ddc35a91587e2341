/**
 * A queue of events, ordered by time and then by scheduling order. Most events are due immediately
 * and go into a list; the rest go into a binary heap. Cancelled events stay until they are reached,
 * or until most of the heap is cancelled. This suits timeouts, which are many and hardly ever fire.
 */
import { MinHeap, type Timer } from "@sagong/base";

/**
 * An event that is also its own cancellable timer. One object serves both purposes, because there
 * are millions of events.
 */
class QueuedEvent implements Timer {
  readonly atMs: number;
  readonly order: number;
  /** Undefined after it has run or was cancelled. */
  callback: (() => void) | undefined;
  readonly #queue: EventQueue;

  constructor(queue: EventQueue, atMs: number, order: number, callback: () => void) {
    this.#queue = queue;
    this.atMs = atMs;
    this.order = order;
    this.callback = callback;
  }

  cancel(): void {
    if (!this.callback) return;
    this.callback = undefined;
    this.#queue.onCancelled();
  }
}

/** Smaller heaps are never purged of cancelled events. */
const CLEAN_MIN = 256;

export class EventQueue {
  readonly #heap = new MinHeap(isBefore);
  #present: QueuedEvent[] = [];
  /** Position of the next event of the present moment. */
  #head = 0;
  #order = 0;
  #cancelled = 0;

  /** The next event that is not cancelled; undefined if there is none. */
  peek(): QueuedEvent | undefined {
    while (this.#head < this.#present.length && !this.#present[this.#head]?.callback) this.#head++;
    while (this.#heap.size > 0 && !this.#heap.first?.callback) {
      this.#heap.pop();
      this.#cancelled--;
    }
    const present = this.#present[this.#head];
    const timed = this.#heap.first;
    if (present && timed) return isBefore(timed, present) ? timed : present;
    return present ?? timed;
  }

  /** Removes the event that `peek` has returned. */
  take(event: QueuedEvent): void {
    if (event === this.#heap.first) {
      this.#heap.pop();
      return;
    }
    this.#head++;
    if (this.#head < this.#present.length) return;
    this.#present = [];
    this.#head = 0;
  }

  at(atMs: number, callback: () => void): QueuedEvent {
    const event = new QueuedEvent(this, atMs, this.#order++, callback);
    this.#heap.push(event);
    return event;
  }

  /** Adds an event at the present time, after all existing ones. */
  addNow(nowMs: number, callback: () => void): void {
    this.#present.push(new QueuedEvent(this, nowMs, this.#order++, callback));
  }

  /** Called when an event from `at` was cancelled. It stays in the heap for now. */
  onCancelled(): void {
    this.#cancelled++;
    if (this.#cancelled > this.#heap.size / 2 && this.#heap.size > CLEAN_MIN)
      this.#removeCancelled();
  }

  #removeCancelled(): void {
    this.#heap.retain(({ callback }) => callback !== undefined);
    this.#cancelled = 0;
  }
}

function isBefore(a: QueuedEvent, b: QueuedEvent): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order);
}
