/**
 * Opens the content of the database. It reads the small pairs, the root of the index,
 * and the blocks after the last checkpoint. All other data stays on disk.
 *
 * LevelDB silently skips damaged parts of its own log, and therefore whole batches. These would be
 * missing on this member only, and forever. So the loader checks that the leases, the blocks and
 * their directory match what was written.
 */
import { toHex } from "@sagong/base";
import { AppliedMark, IndexRecord, LeaseRecord } from "../gen/store.js";
import type { Lessor } from "../lease/lessor.js";
import {
  APPLIED_MARK_KEY,
  type Backend,
  INDEX_RECORD_KEY,
  type Pair,
  SPACE_DIRECTORY_SUMMARY,
  SPACE_LEASE,
  SPACE_META,
} from "./backend.js";
import { toBinaryString } from "./binary-string.js";
import { BLOCKS_CHECK_KEY, decodeChecksumTotal } from "./blocks-check.js";
import { decodeWithChecksum } from "./checksummed-value.js";
import { DamagedDatabaseError } from "./damaged-database-error.js";
import type { StoreLimits } from "./store-limits.js";
import { INDEX_FORMAT, StoredData } from "./stored-data.js";
import { VersionHead } from "./version-bytes.js";

export { DamagedDatabaseError };

/** The loader needs the pairs before this key. They are few, whatever the size of the store. */
export const END_OF_SMALL_PAIRS: Uint8Array = Uint8Array.of(SPACE_META + 1);
/** An empty store is at revision 1. */
export const EMPTY_REVISION = 1;

/** Call `load` with the small pairs in the order of their keys, then `finish`. */
export class StoreLoader {
  readonly #backend: Backend;
  readonly #limits: StoreLimits;
  readonly #lessor: Lessor;
  readonly #summaries: Pair[] = [];
  #record: Uint8Array | undefined;
  mark: AppliedMark = AppliedMark.create({ revision: EMPTY_REVISION });
  /** Undefined in older databases. */
  blocksSum: number | undefined;

  constructor(backend: Backend, lessor: Lessor, limits: StoreLimits) {
    this.#backend = backend;
    this.#lessor = lessor;
    this.#limits = limits;
  }

  /** Throws `DamagedDatabaseError`, like all other methods. */
  load(pairs: Iterable<Pair>): void {
    for (const pair of pairs) {
      const [key, value] = pair;
      if (key[0] === SPACE_DIRECTORY_SUMMARY) this.#summaries.push(pair);
      else if (key[0] === SPACE_LEASE) this.#loadLease(pair);
      else if (key[0] !== SPACE_META) continue;
      else if (key[1] === APPLIED_MARK_KEY[1]) this.mark = readMark(value);
      else if (key[1] === BLOCKS_CHECK_KEY[1]) this.blocksSum = decodeChecksumTotal(value);
      else if (key[1] === INDEX_RECORD_KEY[1]) this.#record = value;
    }
  }

  #loadLease(pair: Pair): void {
    const name = (): string => `lease ${toHex(pair[0].subarray(1))}`;
    const { id, ttl, remainingTtl, checkpointTerm } = decodeWithChecksum(pair, name, LeaseRecord);
    const lease = this.#lessor.grant(id, ttl, 0);
    if (remainingTtl > 0)
      lease.checkpoint = { remainingSeconds: remainingTtl, term: checkpointTerm };
  }

  /**
   * Opens the stored index. Returns undefined if there is none for these blocks. In that case, and
   * after an error, the index must be built from the blocks (index-builder.ts).
   */
  openIndex(): StoredData | undefined {
    if (!this.#record) return undefined;
    const name = (): string => "the record of the index";
    const record = decodeWithChecksum([INDEX_RECORD_KEY, this.#record], name, IndexRecord);
    if (record.format !== INDEX_FORMAT || record.blocksSum !== (this.blocksSum ?? 0))
      return undefined;
    // An earlier release has written no lease index.
    if (!record.leases && record.runs.some(({ root }) => root?.hasLeases)) return undefined;
    const data = new StoredData(this.#backend, this.#limits);
    const { log, index } = data;
    for (const pair of this.#summaries) log.directory.load(pair);
    if (log.directory.sum !== record.directorySum) {
      throw new DamagedDatabaseError("its directory of blocks is not the one that was written");
    }
    log.check.change(record.blocksSum);
    index.runSet.load(record, record.leases);
    if (record.leases) data.leases.index.runSet.load(record.leases, record);
    data.indexedRevision = record.indexedRevision;
    this.#replay(data);
    return data;
  }

  /** Adds the changes after the last checkpoint to the index. No compaction has touched them. */
  #replay(data: StoredData): void {
    const { log, index, indexedRevision } = data;
    let last = indexedRevision;
    log.forEachBetween({ from: last + 1, to: Infinity }, ({ main, sub }, { source, position }) => {
      if (main > last + 1) throw new DamagedDatabaseError(`revision ${last + 1} is missing`);
      last = main;
      const head = new VersionHead(source.at(position));
      head.read(0, head.bytes.length);
      data.unindexedBytes += head.valueEnd - head.valueStart;
      const { createRevision: created, version, lease } = head;
      const key = toBinaryString(head.bytes, head.keyStart, head.keyEnd);
      const existedBefore = version !== 1;
      const before = existedBefore && data.leases.totals.keys > 0 ? index.find(key) : undefined;
      data.add({ key, main, sub, created, version, lease, existedBefore }, before?.lease ?? 0n);
    });
    const { revision } = this.mark;
    if (last === revision) return;
    throw new DamagedDatabaseError(`its index ends at revision ${last}, expected ${revision}`);
  }

  /** Completes the leases. */
  finish(): void {
    const { leasesCheck, index, term, firstCheckpointTerm } = this.mark;
    // A batch that only grants or revokes a lease contains no block, so no other check finds its loss.
    if (leasesCheck !== 0 && leasesCheck !== this.#lessor.check) {
      throw new DamagedDatabaseError(
        `it holds ${this.#lessor.size} leases that are not those of its applied mark`,
      );
    }
    this.#lessor.loadedIndex = index;
    this.#lessor.dropCheckpointsBefore(firstCheckpointTerm || term + 1);
  }
}

/** Throws `DamagedDatabaseError`. */
export function readMark(value: Uint8Array): AppliedMark {
  return decodeWithChecksum([APPLIED_MARK_KEY, value], () => "the applied mark", AppliedMark);
}
