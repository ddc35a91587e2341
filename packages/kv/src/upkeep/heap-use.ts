/**
 * The share of V8's heap that the state of a member may use. V8 aborts a process whose heap is
 * full, and all members hold the same state. So writes are refused well before that.
 *
 * The use is computed from numbers of keys, revisions, leases and blocks. V8's own figure includes
 * garbage, and collecting a large heap would pause the member for longer than an election.
 */
import type { Lessor } from "../lease/lessor.js";
import type { MvccStore } from "../mvcc/mvcc-store.js";

export interface StateOnHeap {
  readonly store: Pick<MvccStore, "index" | "log" | "keptDeletionBytes">;
  readonly lessor: Pick<Lessor, "size" | "keyCount">;
}

export interface HeapUse {
  readonly usedBytes: () => number;
  /** Writes are refused above this use. */
  readonly limitBytes: number;
}

/** Sizes with 64-bit Node.js, rounded up. A block's bytes are outside the heap. */
const LEASE_BYTES = 400;
const LEASED_KEY_BYTES = 160;
const BLOCK_BYTES = 200;

/** Heap that a member needs without any state: code, connections, recent changes and raft's log. */
const BASE_BYTES = 48 * 1024 * 1024;
/**
 * The heap must hold the state three times. A member loads a snapshot beside its old state, and a
 * deletion of all keys needs up to twice their space until it is compacted.
 */
const STATES_IN_HEAP = 3;

/** `heapBytes` is the part of the heap that the member may use. */
export function heapUseOf(state: StateOnHeap, heapBytes: number): HeapUse {
  const limitBytes = Math.floor(Math.max(heapBytes - BASE_BYTES, heapBytes / 4) / STATES_IN_HEAP);
  return {
    limitBytes,
    // A compaction keeps the keys that were deleted in its own revision until there is a later
    // revision. Only half of their size counts. Otherwise, after a deletion of all keys, no write
    // could create that later revision.
    usedBytes: () => stateBytes(state) - Math.min(state.store.keptDeletionBytes, limitBytes) / 2,
  };
}

function stateBytes({ store, lessor }: StateOnHeap): number {
  return (
    store.index.heapBytes +
    store.log.directory.size * BLOCK_BYTES +
    lessor.size * LEASE_BYTES +
    lessor.keyCount * LEASED_KEY_BYTES
  );
}
