/**
 * Adds a checksum of the keys to the record of what this member served (apply/served-records.ts).
 * The checksum covers which version the index returns for each key. The history hash covers the
 * content of those versions.
 */
import { crc32c, encodeUtf8 } from "@sagong/base";
import type { ChecksumRecords } from "../apply/served-records.js";
import type { ServedChecksums } from "../gen/store.js";
import { fromBinaryString } from "../mvcc/binary-string.js";
import type { MvccStore } from "../mvcc/mvcc-store.js";
import { revisionKey } from "../mvcc/revision.js";

/** Limits of one turn of the event loop. */
const STEP_KEYS = 2_000;
const STEP_BYTES = 1024 * 1024;

interface ChecksumDependencies {
  readonly records: Pick<ChecksumRecords, "get">;
  readonly store: MvccStore;
  /** Runs a callback in the next turn of the event loop. */
  readonly defer: (callback: () => void) => void;
}

/** Rejects if there is no record, or if a compaction overtakes the recorded revision. */
export async function computeServedChecksums(
  comparisonId: number,
  { records, store, defer }: ChecksumDependencies,
): Promise<ServedChecksums> {
  const record = records.get(comparisonId);
  if (!record)
    throw new Error(`this member has not applied the entry of comparison ${comparisonId}`);
  const { keyCount, ...others } = record;
  let step: ChecksumProgress = { checksum: crc32c(encodeUtf8(String(keyCount))), next: "" };
  while (step.next !== undefined) {
    await new Promise<void>((resolve) => defer(resolve));
    step = addKeysToChecksum(store, store.readRevision(record.revision), {
      ...step,
      next: step.next,
    });
  }
  return { ...others, keys: step.checksum };
}

interface ChecksumProgress {
  readonly checksum: number;
  /** The first key of the next step. Undefined after the last key. */
  readonly next: string | undefined;
}

function addKeysToChecksum(
  { index }: MvccStore,
  revision: number,
  from: ChecksumProgress & { next: string },
): ChecksumProgress {
  let { checksum } = from;
  let next: string | undefined;
  let [keys, bytes] = [0, 0];
  index.forEach({ start: from.next, end: undefined }, (key, history) => {
    if (keys++ >= STEP_KEYS || bytes >= STEP_BYTES) next = key;
    if (next !== undefined) return true;
    bytes += key.length;
    const at = history.positionAt(revision);
    if (at < 0 || history.isDeleteAt(at)) return false;
    checksum = crc32c(fromBinaryString(key), checksum);
    checksum = crc32c(revisionKey(history.mainAt(at), history.subAt(at)), checksum);
    // Ranges use the tree, while single-key reads and all writes use the hash table. Both must
    // agree.
    if (index.get(key) !== history) checksum = ~checksum >>> 0;
    return false;
  });
  return { checksum, next };
}
