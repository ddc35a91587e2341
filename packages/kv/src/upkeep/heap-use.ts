/**
 * The share of V8's heap that the state of a member may use. V8 aborts a process whose heap is
 * full, and all members hold the same state. So writes are refused well before that.
 *
 * Keys are on disk, so the use is computed from the leases. V8's own figure includes
 * garbage, and collecting a large heap would pause the member for longer than an election.
 */
import type { Lessor } from "../lease/lessor.ts";
import type { KeyTotals } from "../mvcc/keys/index-entry.ts";

export interface StateOnHeap {
  readonly lessor: Pick<Lessor, "size">;
}

export interface HeapUse {
  readonly usedBytes: () => number;
  /** Writes are refused above this use. */
  readonly limitBytes: number;
}

/** Sizes with 64-bit Node.js, rounded up. */
const LEASE_BYTES = 400;
/** A deletion holds this much for each key, besides the key itself, until its request has ended. */
const DELETED_KEY_BYTES = 480;
/** One of V8's maps holds at most 16.7 million keys. */
const DELETED_KEYS_MAX = 10_000_000;

/** Heap that a member needs without any state: code, connections, recent changes and raft's log. */
const BASE_BYTES = 48 * 1024 * 1024;
/**
 * The heap must hold the state three times. A member loads a snapshot beside its old state, and a
 * deletion needs up to twice the limit.
 */
const STATES_IN_HEAP = 3;

/** `heapBytes` is the part of the heap that the member may use. */
export function heapUseOf(state: StateOnHeap, heapBytes: number): HeapUse {
  const limitBytes = Math.floor(Math.max(heapBytes - BASE_BYTES, heapBytes / 4) / STATES_IN_HEAP);
  return { limitBytes, usedBytes: () => state.lessor.size * LEASE_BYTES };
}

/** Whether one request may delete these keys. Each member holds all of them while it applies the request. */
export function fitsDeletion({ keys, keyBytes }: KeyTotals, { limitBytes }: HeapUse): boolean {
  const neededBytes = keys * DELETED_KEY_BYTES + keyBytes;
  return keys <= DELETED_KEYS_MAX && neededBytes <= (STATES_IN_HEAP - 1) * limitBytes;
}
