import { LEASE_PREFIX_BYTES, rangeOfLease } from "../mvcc/keys/lease-index.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import { endOf } from "../mvcc/revision.ts";

export function keysOfLease({ leases, revision }: MvccStore, id: bigint): string[] {
  const keys: string[] = [];
  leases.index.forEach(rangeOfLease(id), endOf(revision), (key, entry) => {
    if (entry && entry.version > 0) keys.push(key.slice(LEASE_PREFIX_BYTES));
  });
  return keys;
}
