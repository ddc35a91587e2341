/**
 * Maps the numbers of open streams to their data. Faster than a `Map` when hundreds of thousands of
 * streams are opened and closed.
 *
 * Stream numbers increase, so the low bits of the number select a slot in an array. If an older
 * stream still uses that slot, the new stream goes into a `Map`.
 */
import { HighChurnMap } from "@sagong/base";

const SLOTS_MIN = 32;
/** Maximum number of slots per connection. When half of them are in use, more and more streams go to the `Map`. */
const SLOTS_MAX = 4_096;

export class StreamMap<T> {
  /** The stream number in each slot (0 if the slot is free), and its data. */
  #ids = new Uint32Array(SLOTS_MIN);
  #values: (T | undefined)[] = createEmptySlots(SLOTS_MIN);
  #size = 0;
  readonly #others = new HighChurnMap<number, T>();

  get size(): number {
    return this.#size;
  }

  get(streamId: number): T | undefined {
    const slot = this.#slotOf(streamId);
    if (this.#ids[slot] === streamId) return this.#values[slot];
    return this.#others.size === 0 ? undefined : this.#others.get(streamId);
  }

  has(streamId: number): boolean {
    return this.#ids[this.#slotOf(streamId)] === streamId || this.#others.has(streamId);
  }

  /** `streamId` must be at least 1. */
  set(streamId: number, value: T): void {
    if (this.delete(streamId)) return this.set(streamId, value);
    if (2 * this.#size >= this.#ids.length && this.#ids.length < SLOTS_MAX) this.#grow();
    this.#size++;
    this.#put(streamId, value);
  }

  delete(streamId: number): boolean {
    const slot = this.#slotOf(streamId);
    if (this.#ids[slot] === streamId) {
      this.#ids[slot] = 0;
      this.#values[slot] = undefined;
    } else if (this.#others.size === 0 || !this.#others.delete(streamId)) {
      return false;
    }
    this.#size--;
    return true;
  }

  clear(): void {
    this.#ids.fill(0);
    this.#values.fill(undefined);
    this.#others.clear();
    this.#size = 0;
  }

  /** A copy of all values, ordered by stream number. The map may change while the caller uses it. */
  values(): readonly T[] {
    return this.#entries().map(([, value]) => value);
  }

  #entries(): (readonly [number, T])[] {
    const entries: (readonly [number, T])[] = [...this.#others];
    for (const [slot, streamId] of this.#ids.entries()) {
      // A slot with a number has a value.
      if (streamId !== 0) entries.push([streamId, this.#values[slot] as T]);
    }
    return entries.sort(([a], [b]) => a - b);
  }

  #put(streamId: number, value: T): void {
    const slot = this.#slotOf(streamId);
    if (this.#ids[slot] !== 0) {
      this.#others.set(streamId, value);
      return;
    }
    this.#ids[slot] = streamId;
    this.#values[slot] = value;
  }

  #grow(): void {
    const entries = this.#entries();
    const slots = 2 * this.#ids.length;
    this.#ids = new Uint32Array(slots);
    this.#values = createEmptySlots(slots);
    this.#others.clear();
    for (const [streamId, value] of entries) this.#put(streamId, value);
  }

  /** A client's streams have odd numbers, so the lowest bit is dropped. */
  #slotOf(streamId: number): number {
    return (streamId >>> 1) & (this.#ids.length - 1);
  }
}

function createEmptySlots<T>(slots: number): (T | undefined)[] {
  return Array.from({ length: slots }, () => undefined);
}
