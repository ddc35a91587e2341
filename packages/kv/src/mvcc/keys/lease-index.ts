/**
 * The keys of each lease, on disk. This is a second key index, whose keys are a lease's id followed
 * by a key. It gets an entry only when a key joins or leaves a lease.
 */
import { toBinaryString } from "../binary-string.ts";
import type { KeyRange } from "../key-range.ts";
import type { IndexEntry, KeyTotals } from "./index-entry.ts";
import type { KeyIndex } from "./key-index.ts";

const ALL_KEYS: KeyRange = { start: "", end: undefined };
const ID = new DataView(new ArrayBuffer(8));
const ID_BYTES = new Uint8Array(ID.buffer);
/** The id and a zero byte. The id and the byte 1 are the end of the lease's keys. */
export const LEASE_PREFIX_BYTES: number = ID.byteLength + 1;

export class LeaseIndex {
  readonly index: KeyIndex;

  constructor(index: KeyIndex) {
    this.index = index;
  }

  /** Call it with each change of a key, and the lease that the key had before. */
  add(change: IndexEntry, leaseBefore: bigint): void {
    if (change.lease === leaseBefore) return;
    if (leaseBefore !== 0n) this.#add(change, leaseBefore, 0);
    if (change.lease !== 0n) this.#add(change, change.lease, 1);
  }

  #add({ key, main, sub }: IndexEntry, id: bigint, version: 0 | 1): void {
    this.index.add({
      key: `${textOf(id)}\0${key}`,
      main,
      sub,
      created: version === 0 ? 0 : main,
      version,
      lease: 0n,
      existedBefore: version === 0,
    });
  }

  /** The keys of all leases, with their prefixes. Reads nothing from the disk. */
  get totals(): KeyTotals {
    return this.index.totalsOf(ALL_KEYS);
  }

  totalsOf(id: bigint, range?: KeyRange): KeyTotals {
    return this.index.totalsOf(rangeOfLease(id, range));
  }

  hasKeys(id: bigint, range?: KeyRange): boolean {
    return this.totalsOf(id, range).keys > 0;
  }
}

/** Returns the place of a lease's keys in the lease index. */
export function rangeOfLease(id: bigint, { start, end }: KeyRange = ALL_KEYS): KeyRange {
  const text = textOf(id);
  return { start: `${text}\0${start}`, end: end === undefined ? `${text}\x01` : `${text}\0${end}` };
}

function textOf(id: bigint): string {
  ID.setBigInt64(0, id);
  return toBinaryString(ID_BYTES);
}
