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
import { END_OF_TURN, type Steps } from "../mvcc/steps.js";

/** Limits of one turn of the event loop. */
const STEP_KEYS = 2_000;
const STEP_BYTES = 1024 * 1024;

/** Throws if there is no record, or if a compaction overtakes the recorded revision. */
export function* computeServedChecksums(
  comparisonId: number,
  records: Pick<ChecksumRecords, "get">,
  store: MvccStore,
): Steps<ServedChecksums> {
  const record = records.get(comparisonId);
  if (!record)
    throw new Error(`this member has not applied the entry of comparison ${comparisonId}`);
  const { keyCount, ...others } = record;
  let checksum = crc32c(encodeUtf8(String(keyCount)));
  for (let next: string | undefined = ""; next !== undefined;) {
    yield END_OF_TURN;
    const { index } = store;
    const upTo = endOf(store.readRevision(record.revision));
    const start: string = next;
    next = undefined;
    let [keys, bytes] = [0, 0];
    index.forEach({ start, end: undefined }, upTo, (key, entry) => {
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
  }
  return { ...others, keys: checksum };
}
