/**
 * Builds the state in memory from the content of the database. First it reads all pairs in the
 * order of their keys, and builds the key index and the leases. Then it applies the applied mark.
 *
 * LevelDB silently skips damaged parts of its own log, and therefore whole batches. These would be
 * missing on this member only, and forever. So the loader checks that every missing revision could
 * have been removed by a compaction. It also checks that the leases and blocks match what was
 * written.
 */
import { toHex } from "@sagong/base";
import { MessageDecodeError } from "@sagong/rpc/message";
import { AppliedMark, LeaseRecord } from "../gen/store.js";
import type { Lessor } from "../lease/lessor.js";
import {
  APPLIED_MARK_KEY,
  SPACE_BLOCK,
  SPACE_LEASE,
  SPACE_META,
  SPACE_REVISION,
} from "./backend.js";
import { BLOCKS_CHECK_KEY, decodeChecksumTotal } from "./blocks-check.js";
import { DamagedDatabaseError } from "./damaged-database-error.js";
import type { MvccStore } from "./mvcc-store.js";
import { BLOCK_KEY_BYTES, KIND_DEAD, type Revision, revisionOfKey } from "./revision.js";
import { RevisionRuns } from "./revision-runs.js";
import { decodeWithChecksum } from "./checksummed-value.js";
import type { VersionHead } from "./version-bytes.js";

export { DamagedDatabaseError };

/** Call `load` with all pairs in the order of their keys, then `finish`. */
export class StoreLoader {
  readonly #store: MvccStore;
  readonly #lessor: Lessor;
  #mark: AppliedMark = AppliedMark.create({ revision: FIRST_REVISION - 1 });
  /** Revisions that no compaction can have removed. */
  readonly #revisions = new RevisionRuns();
  /** The dead list of the next block. In a scan, each list comes immediately before its block. */
  #list: Uint8Array | undefined;
  /** Undefined in older databases. */
  #blocksSum: number | undefined;

  constructor(store: MvccStore, lessor: Lessor) {
    this.#store = store;
    this.#lessor = lessor;
  }

  /** Throws `DamagedDatabaseError`, like `finish`. */
  load(pairs: Iterable<readonly [key: Uint8Array, value: Uint8Array]>): void {
    for (const [key, value] of pairs) {
      if (key[0] === SPACE_BLOCK) this.#loadBlock(key, value);
      else if (key[0] === SPACE_REVISION) this.#loadPair(revisionOfKey(key), value);
      else if (key[0] === SPACE_LEASE) {
        // Leases are loaded before revisions, so a lease already exists when its keys are loaded.
        const { id, ttl, remainingTtl, checkpointTerm } = decodeWithChecksum(
          [key, value],
          () => `lease ${toHex(key.subarray(1))}`,
          LeaseRecord,
        );
        const lease = this.#lessor.grant(id, ttl, 0);
        if (remainingTtl > 0)
          lease.checkpoint = { remainingSeconds: remainingTtl, term: checkpointTerm };
      } else if (key[0] === SPACE_META && key[1] === APPLIED_MARK_KEY[1]) {
        // The applied mark is loaded before the revisions, too.
        this.#mark = readMark(value);
      } else if (key[0] === SPACE_META && key[1] === BLOCKS_CHECK_KEY[1]) {
        this.#blocksSum = decodeChecksumTotal(value);
      }
    }
  }

  finish(): AppliedMark {
    const { revision, compactRevision } = this.#mark;
    this.#checkRevisions(this.#mark);
    this.#checkLeases(this.#mark);
    this.#lessor.loadedIndex = this.#mark.index;
    this.#checkBlocks();
    this.#store.restoreState({ revision, compactRevision });
    return this.#mark;
  }

  #loadBlock(key: Uint8Array, bytes: Uint8Array): void {
    const first = revisionOfKey(key);
    if (key[BLOCK_KEY_BYTES - 1] === KIND_DEAD) {
      this.#list = bytes;
      return;
    }
    const list = this.#list;
    this.#list = undefined;
    this.#store.log.restoreBlock(first, { bytes, list }, (place, head) =>
      this.#loadVersion(place, head),
    );
  }

  #loadPair(place: Revision, bytes: Uint8Array): void {
    try {
      this.#store.log.restorePair(place, bytes, (_place, head) => this.#loadVersion(place, head));
    } catch (error) {
      if (!(error instanceof MessageDecodeError)) throw error;
      const why = `revision ${place.main}.${place.sub}: ${error.message}`;
      throw new DamagedDatabaseError(why, { cause: error });
    }
  }

  #loadVersion(place: Revision, head: VersionHead): void {
    if (place.main > this.#mark.compactRevision) this.#revisions.add(place.main);
    const key = this.#store.restoreVersion(place, head);
    if (key === undefined) return;
    this.#lessor.attach(key, head.version === 0 ? 0n : head.lease);
  }

  /**
   * A batch that only grants or revokes a lease may contain no revision, so the revision check
   * would not detect its loss.
   */
  #checkLeases({ leasesCheck }: AppliedMark): void {
    if (leasesCheck === 0 || leasesCheck === this.#lessor.check) return;
    throw new DamagedDatabaseError(
      `it holds ${this.#lessor.size} leases that are not those of its applied mark`,
    );
  }

  /** Detects lost blocks below the compacted revision, where gaps in the revisions are normal. */
  #checkBlocks(): void {
    const { sum } = this.#store.log.check;
    if (this.#blocksSum === undefined || this.#blocksSum === sum) return;
    throw new DamagedDatabaseError(
      `its blocks of versions are not those that were written: they add up to ${sum}, expected ${this.#blocksSum}`,
    );
  }

  #checkRevisions({ revision, compactRevision }: AppliedMark): void {
    const { last } = this.#revisions;
    if (last > revision) {
      throw new DamagedDatabaseError(`it holds revision ${last}, expected none after ${revision}`);
    }
    const first = Math.max(compactRevision + 1, FIRST_REVISION);
    const missing = this.#revisions.findHighestMissing(first, revision);
    if (missing !== undefined) {
      throw new DamagedDatabaseError(
        `revision ${missing} is missing, expected all from ${first} to ${revision}`,
      );
    }
  }
}

/** Throws `DamagedDatabaseError`. */
export function readMark(value: Uint8Array): AppliedMark {
  return decodeWithChecksum([APPLIED_MARK_KEY, value], () => "the applied mark", AppliedMark);
}

/** An empty store is at revision 1. */
const FIRST_REVISION = 2;
