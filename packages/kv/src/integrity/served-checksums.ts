/**
 * Adds a checksum of the keys to the record of what this member served (apply/served-records.ts).
 * The checksum covers which version the index returns for each key. The history hash covers the
 * content of those versions.
 */
import { crc32c, encodeUtf8 } from "@sagong/base";
import type { ChecksumRecords } from "../apply/served-records.ts";
import type { ServedChecksums } from "../gen/store.ts";
import { fromBinaryString } from "../mvcc/binary-string.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import { compareRevisions, endOf, revisionKey } from "../mvcc/revision.ts";
import { scanKeys } from "../mvcc/scan-keys.ts";
import { END_OF_TURN, type Steps, type Wait } from "../mvcc/steps.ts";

/** Throws if there is no record, or if a compaction overtakes the recorded revision. */
export function* computeServedChecksums(
  comparisonId: number,
  records: Pick<ChecksumRecords, "get">,
  store: MvccStore,
): Steps<ServedChecksums, Wait> {
  const record = records.get(comparisonId);
  if (!record)
    throw new Error(`this member has not applied the entry of comparison ${comparisonId}`);
  const { keyCount, ...others } = record;
  let checksum = crc32c(encodeUtf8(String(keyCount)));
  const { revision } = record;
  const scan = scanKeys(store, { start: "", end: undefined, revision }, (entry) => {
    checksum = crc32c(fromBinaryString(entry.key), checksum);
    checksum = crc32c(revisionKey(entry.main, entry.sub), checksum);
    // Ranges walk the pages, while single-key reads and all writes ask the filters. Both must agree.
    const found = store.index.find(entry.key, endOf(revision));
    if (!found || compareRevisions(found, entry) !== 0) checksum = ~checksum >>> 0;
  });
  for (let yielded: number | Wait | void = END_OF_TURN; yielded !== undefined;) {
    yield yielded;
    store.readRevision(revision);
    yielded = scan.next().value;
  }
  return { ...others, keys: checksum };
}
