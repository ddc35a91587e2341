/**
 * Finds the history of a key by a hash. Without it, a put would compare about twenty keys with a
 * long common prefix, which would take more time than the rest of the put. There are many small
 * hash tables with open addressing, so that no table takes long to grow.
 *
 * If there is no free slot near a key's home slot, the key goes into a map beside the tables. So
 * colliding keys cannot make a search long.
 *
 * K1 every key that was added and not deleted is either in a slot or in that map.
 */
import { toBinaryString } from "./binary-string.js";
import { type ByteRange, hashOfBytes, hashOfText } from "./key-hash.js";
import { KeyHistory } from "./key-history.js";

const TABLES = 1_024;
const SLOTS_MIN = 8;
/** Maximum distance between a key and its home slot. */
const DISTANCE_MAX = 32;

interface Table {
  slots: (KeyHistory | undefined)[];
  used: number;
}

export class KeyTable {
  readonly #tables: (Table | undefined)[] = Array.from({ length: TABLES }, () => undefined);
  /** Keys without a slot. */
  readonly #overflow = new Map<string, KeyHistory>();
  readonly seed: number;

  constructor(seed: number) {
    this.seed = seed | 0;
  }

  get(key: string): KeyHistory | undefined {
    const hash = hashOfText(key, this.seed);
    const table = this.#tables[hash & (TABLES - 1)];
    if (table === undefined) return undefined;
    const { slots } = table;
    for (let i = 0; i < DISTANCE_MAX; i++) {
      const found = slots[slotOf(hash, i, slots.length)];
      if (found === undefined) break;
      if (found.hash === hash && found.key === key) return found;
    }
    return this.#overflow.size === 0 ? undefined : this.#overflow.get(key);
  }

  /** Finds a key by its bytes, without converting it to text. */
  find(bytes: Uint8Array, range: ByteRange): KeyHistory | undefined {
    const hash = hashOfBytes(bytes, range, this.seed);
    const table = this.#tables[hash & (TABLES - 1)];
    if (table === undefined) return undefined;
    const { slots } = table;
    for (let i = 0; i < DISTANCE_MAX; i++) {
      const found = slots[slotOf(hash, i, slots.length)];
      if (found === undefined) break;
      if (found.hash === hash && keyEqualsBytes(found.key, bytes, range)) return found;
    }
    if (this.#overflow.size === 0) return undefined;
    return this.#overflow.get(toBinaryString(bytes, range.start, range.end));
  }

  /** Adds a key that is not in the table yet, and returns its empty history. */
  add(key: string): KeyHistory {
    const history = new KeyHistory(key, hashOfText(key, this.seed));
    const table = this.#tableOf(history.hash);
    if (2 * ++table.used > table.slots.length) this.#grow(table);
    this.#place(table, history);
    return history;
  }

  delete(history: KeyHistory): void {
    const table = this.#tableOf(history.hash);
    table.used--;
    const { slots } = table;
    for (let i = 0; i < DISTANCE_MAX; i++) {
      const slot = slotOf(history.hash, i, slots.length);
      if (slots[slot] !== history) continue;
      slots[slot] = undefined;
      closeGap(slots, slot);
      return;
    }
    this.#overflow.delete(history.key);
  }

  #tableOf(hash: number): Table {
    const index = hash & (TABLES - 1);
    const known = this.#tables[index];
    if (known) return known;
    const table = { slots: emptySlots(SLOTS_MIN), used: 0 };
    this.#tables[index] = table;
    return table;
  }

  /** A key can lose its slot here, because the keys are placed in another order than before. */
  #grow(table: Table): void {
    const old = table.slots;
    table.slots = emptySlots(2 * old.length);
    for (const history of old) if (history) this.#place(table, history);
  }

  #place({ slots }: Table, history: KeyHistory): void {
    if (!takeSlot(slots, history)) this.#overflow.set(history.key, history);
  }
}

function emptySlots(length: number): (KeyHistory | undefined)[] {
  // Allocates the final size at once. If the array grew by push(), the memory would be allocated
  // several times.
  const slots: (KeyHistory | undefined)[] = Array(length);
  return slots.fill(undefined);
}

function slotOf(hash: number, distance: number, slots: number): number {
  // Table sizes are powers of two. The lowest ten bits of the hash have selected the table.
  return ((hash >>> 10) + distance) & (slots - 1);
}

/** Returns false if there is no free slot near the key's home slot. */
function takeSlot(slots: (KeyHistory | undefined)[], history: KeyHistory): boolean {
  for (let i = 0; i < DISTANCE_MAX; i++) {
    const slot = slotOf(history.hash, i, slots.length);
    if (slots[slot] !== undefined) continue;
    slots[slot] = history;
    return true;
  }
  return false;
}

/**
 * Fills an emptied slot. Keys that were displaced while the slot was occupied move closer to their
 * home slots.
 */
function closeGap(slots: (KeyHistory | undefined)[], emptied: number): void {
  const mask = slots.length - 1;
  let gap = emptied;
  for (let at = (gap + 1) & mask; ; at = (at + 1) & mask) {
    const history = slots[at];
    if (history === undefined) return;
    const home = slotOf(history.hash, 0, slots.length);
    // Skips keys whose home slot is after the gap.
    if (((at - home) & mask) < ((at - gap) & mask)) continue;
    slots[gap] = history;
    slots[at] = undefined;
    gap = at;
  }
}

function keyEqualsBytes(text: string, bytes: Uint8Array, { start, end }: ByteRange): boolean {
  if (text.length !== end - start) return false;
  // Compares from the end, because keys differ more often there than at their beginning.
  for (let i = text.length - 1; i >= 0; i--) {
    if (text.charCodeAt(i) !== bytes[start + i]) return false;
  }
  return true;
}
