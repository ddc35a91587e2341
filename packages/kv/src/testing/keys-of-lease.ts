import type { MvccStore } from "../mvcc/mvcc-store.js";
import { scanLease } from "../mvcc/scan-keys.js";
import { runAll } from "../mvcc/steps.js";

/** The simulator charges members for the keys that they visit. These visits do not count. */
export function keysOfLease(store: MvccStore, id: bigint): string[] {
  const keys: string[] = [];
  const { visitedKeys } = store.operations;
  try {
    runAll(scanLease(store, id, (key) => void keys.push(key)));
  } finally {
    store.operations.visitedKeys = visitedKeys;
  }
  return keys;
}
