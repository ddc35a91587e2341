/**
 * Opens the content of the database. It reads the small pairs, the root of the index,
 * and the blocks after the last checkpoint. All other data stays on disk.
 *
 * LevelDB silently skips damaged parts of its own log, and therefore whole batches. These would be
 * missing on this member only, and forever. So the loader checks that the leases, the blocks and
 * their directory match what was written.
 */
import { AppliedMark, IndexRecord, LeaseRecord } from "../gen/store.ts";
import type { Lessor } from "../lease/lessor.ts";
import {
  APPLIED_MARK_KEY,
  type Backend,
  INDEX_RECORD_KEY,
  type Pair,
  SPACE_DIRECTORY_SUMMARY,
  SPACE_LEASE,
  SPACE_META,
} from "./backend.ts";
import { toBinaryString } from "./binary-string.ts";
import { BLOCKS_CHECK_KEY, decodeChecksumTotal } from "./blocks-check.ts";
import { decodeWithChecksum } from "./checksummed-value.ts";
import { DamagedDatabaseError } from "./damaged-database-error.ts";
import type { DiskReads } from "./disk-reads.ts";
import type { Steps, Wait } from "./steps.ts";
import type { StoreLimits } from "./store-limits.ts";
import { INDEX_FORMAT, StoredData } from "./stored-data.ts";
import type { VersionBlock } from "./version-block.ts";
import { VersionHead } from "./version-bytes.ts";

export { DamagedDatabaseError };

/** The loader needs the pairs before this key. They are few, whatever the size of the store. */
export const END_OF_SMALL_PAIRS: Uint8Array = Uint8Array.of(SPACE_META + 1);
/** An empty store is at revision 1. */
export const EMPTY_REVISION = 1;
/** The blocks that one wait for a slow disk fetches. */
const REPLAY_AHEAD_BYTES = 512 * 1024;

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
    const name = (): string => `lease ${pair[0].subarray(1).toHex()}`;
    const { id, ttl, remainingTtl, checkpointTerm } = decodeWithChecksum(pair, name, LeaseRecord);
    const lease = this.#lessor.grant(id, ttl, 0);
    if (remainingTtl > 0)
      lease.checkpoint = { remainingSeconds: remainingTtl, term: checkpointTerm };
  }

  /**
   * Opens the stored index. Returns undefined if there is none for these blocks. In that case, and
   * after an error, the index must be built from the blocks (index-builder.ts). Only
   * `reads` can make it wait.
   */
  *openIndex(reads?: DiskReads): Steps<StoredData | undefined, Wait> {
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
    if (reads) data.readThrough(reads);
    yield* this.#replay(data);
    return data;
  }

  /** Adds the changes after the last checkpoint to the index. No compaction has touched them. */
  *#replay(data: StoredData): Steps<void, Wait> {
    const { log, indexedRevision } = data;
    const { directory, reads } = log;
    let last = indexedRevision;
    const from = { main: last + 1, sub: 0 };
    let next = directory.find(from) ?? directory.after(from);
    for (; next; next = directory.after(next.first)) {
      const entry = next;
      const lookUp = (): void => log.wantFrom(entry.first, REPLAY_AHEAD_BYTES);
      const block = yield* reads.read(() => log.read(entry), lookUp);
      log.hold(block);
      for (let position = 0; position < block.count; position++) {
        const main = block.mainAt(position);
        if (main < from.main) continue;
        if (main > last + 1) throw new DamagedDatabaseError(`revision ${last + 1} is missing`);
        last = main;
        yield* replayVersion(data, block, position);
      }
    }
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

function* replayVersion(
  data: StoredData,
  block: VersionBlock,
  position: number,
): Steps<void, Wait> {
  const head = new VersionHead(block.at(position));
  head.read(0, head.bytes.length);
  data.unindexedBytes += head.valueEnd - head.valueStart;
  const { main, sub } = block.revisionAt(position);
  const { createRevision: created, version, lease } = head;
  const key = toBinaryString(head.bytes, head.keyStart, head.keyEnd);
  const existedBefore = version !== 1;
  const mayHaveLease = existedBefore && data.leases.totals.keys > 0;
  const before = mayHaveLease ? yield* data.log.reads.read(() => data.index.find(key)) : undefined;
  data.add({ key, main, sub, created, version, lease, existedBefore }, before?.lease ?? 0n);
}

/** Throws `DamagedDatabaseError`. */
export function readMark(value: Uint8Array): AppliedMark {
  return decodeWithChecksum([APPLIED_MARK_KEY, value], () => "the applied mark", AppliedMark);
}
