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
import { compareRevisions, endOf, revisionKey } from "../mvcc/revision.js";

/** Limits of one turn of the event loop. */
const STEP_KEYS = 2_000;
const STEP_BYTES = 1024 * 1024;

interface ChecksumDependencies {
  readonly records: Pick<ChecksumRecords, "get">;
  readonly store: MvccStore;
  readonly machine: { readonly replacement: Promise<void> | undefined };
  /** Runs a callback in the next turn of the event loop. */
  readonly defer: (callback: () => void) => void;
}

/** Rejects if there is no record, or if a compaction overtakes the recorded revision. */
export async function computeServedChecksums(
  comparisonId: number,
  { records, store, machine, defer }: ChecksumDependencies,
): Promise<ServedChecksums> {
  const record = records.get(comparisonId);
  if (!record)
    throw new Error(`this member has not applied the entry of comparison ${comparisonId}`);
  const { keyCount, ...others } = record;
  let step: ChecksumProgress = { checksum: crc32c(encodeUtf8(String(keyCount))), next: "" };
  while (step.next !== undefined) {
    await new Promise<void>((resolve) => defer(resolve));
    while (machine.replacement) await machine.replacement;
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
  const upTo = endOf(revision);
  let [keys, bytes] = [0, 0];
  index.forEach({ start: from.next, end: undefined }, upTo, (key, entry) => {
    if (keys++ >= STEP_KEYS || bytes >= STEP_BYTES) next = key;
    if (next !== undefined) return true;
    bytes += key.length;
    if (!entry || entry.version === 0) return false;
    checksum = crc32c(fromBinaryString(key), checksum);
    checksum = crc32c(revisionKey(entry.main, entry.sub), checksum);
    // Ranges walk the pages, while single-key reads and all writes ask the filters. Both must agree.
    const found = index.find(key, upTo);
    if (!found || compareRevisions(found, entry) !== 0) checksum = ~checksum >>> 0;
    return false;
  });
  return { checksum, next };
}
