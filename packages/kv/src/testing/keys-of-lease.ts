import type { MvccStore } from "../mvcc/mvcc-store.js";
import { scanLease } from "../mvcc/scan-keys.js";
import { runAll } from "../mvcc/steps.js";

export function keysOfLease(store: MvccStore, id: bigint): string[] {
  const keys: string[] = [];
  runAll(scanLease(store, id, (key) => void keys.push(key)));
  return keys;
}
