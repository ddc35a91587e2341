/**
 * Builds the directory and the key index from the blocks of versions, and verifies every version on
 * the way. It runs if the database comes from an earlier release or a backup, or if damage was found.
 *
 * The index's record is deleted first and written last. So after a crash at any point, the next
 * start simply begins again. The blocks do not change, and an earlier release can still open them.
 */
import { MessageDecodeError } from "@sagong/rpc/message";
import type { AppliedMark } from "../gen/store.ts";
import {
  type Backend,
  INDEX_RECORD_KEY,
  type Pair,
  SPACE_BLOCK,
  SPACE_DIRECTORY_PAGE,
  SPACE_DIRECTORY_SUMMARY,
  SPACE_INDEX_FILE,
  SPACE_REVISION,
} from "./backend.ts";
import { toBinaryString } from "./binary-string.ts";
import { BlockCopier } from "./block-copier.ts";
import { BLOCKS_CHECK_KEY, BlockChecksumTotal } from "./blocks-check.ts";
import { DamagedDatabaseError } from "./damaged-database-error.ts";
import { deadListChecksum, decodeDeadList } from "./dead-list.ts";
import type { BlockEntry } from "./directory-page.ts";
import { EMPTY_REVISION } from "./open-store.ts";
import {
  BLOCK_KEY_BYTES,
  blockKey,
  compareRevisions,
  KIND_DEAD,
  type Revision,
  revisionOfKey,
} from "./revision.ts";
import type { StoreLimits } from "./store-limits.ts";
import { StoredData } from "./stored-data.ts";
import { SMALL_BYTES } from "./unfinished-block.ts";
import { SingleVersion, VersionBlock } from "./version-block.ts";
import { VersionHead } from "./version-bytes.ts";
import { entryOf } from "./version-log.ts";

/** The key spaces that `prepare` needs, in the order in which it needs them. */
export const PREPARED_SPACES: readonly number[] = [
  SPACE_DIRECTORY_SUMMARY,
  SPACE_DIRECTORY_PAGE,
  SPACE_REVISION,
  SPACE_INDEX_FILE,
];
/** Maximum number of small blocks that are noted for a merge. */
const SMALL_BLOCKS_MAX = 10_000;

/**
 * Call `prepare` with all pairs of `PREPARED_SPACES`. When its writes have reached the database,
 * call `addBlocks` with all pairs of the blocks' key space, in order. Then call `finish`. All
 * methods commit their writes, and throw `DamagedDatabaseError`.
 */
export class IndexBuilder {
  readonly #backend: Backend;
  readonly #mark: AppliedMark;
  readonly #data: StoredData;
  /** The sum of all blocks as the database states it. Undefined in older databases. */
  #expected: BlockChecksumTotal | undefined;
  /** The dead list of the next block. In a scan, each list comes immediately before its block. */
  #list: Uint8Array | undefined;
  #last: Revision = { main: EMPTY_REVISION, sub: 0 };

  constructor(
    backend: Backend,
    { mark, blocksSum }: { readonly mark: AppliedMark; readonly blocksSum: number | undefined },
    limits: StoreLimits,
  ) {
    this.#backend = backend;
    this.#mark = mark;
    if (blocksSum !== undefined) (this.#expected = new BlockChecksumTotal()).change(blocksSum);
    this.#data = new StoredData(backend, limits);
    this.#data.setTrusted(false);
    this.#data.index.runSet.load({ runs: [], cleanedRevision: 0, deadEntries: 0 });
    backend.join(this.#data);
    backend.delete(INDEX_RECORD_KEY);
    backend.commit();
  }

  /** The last revision that is in the index so far. */
  get revision(): number {
    return this.#last.main;
  }

  /** Deletes the old derived data, and converts pairs of the old format into blocks. */
  prepare(pairs: readonly Pair[]): void {
    for (const [key, value] of pairs) {
      if (key[0] === SPACE_REVISION) this.#convert(revisionOfKey(key), value);
      this.#backend.delete(key);
    }
    if (this.#expected) this.#backend.put(BLOCKS_CHECK_KEY, this.#expected.encode());
    this.#backend.commit();
  }

  #convert(revision: Revision, bytes: Uint8Array): void {
    const copier = new BlockCopier(this.#data.log.copies);
    copier.add(new SingleVersion(bytes, revision), 0);
    for (const block of copier.finish()) {
      this.#backend.put(blockKey(revision.main, revision.sub), block.bytes);
      this.#expected?.change(block.checksum);
    }
  }

  addBlocks(pairs: readonly Pair[]): void {
    const { log } = this.#data;
    const entries: BlockEntry[] = [];
    for (const [key, value] of pairs) {
      if (key[0] !== SPACE_BLOCK) continue;
      if (key[BLOCK_KEY_BYTES - 1] === KIND_DEAD) this.#list = value;
      else entries.push(this.#addBlock(VersionBlock.read(value, revisionOfKey(key))));
      if (this.#data.wantsCheckpoint) this.#data.writeRuns();
      while (this.#data.isMerging) {
        this.#data.mergeStep(Infinity);
        this.#data.finishMerges();
      }
    }
    if (entries.length > 0) log.directory.append(entries);
    this.#backend.commit();
  }

  #addBlock(block: VersionBlock): BlockEntry {
    const { check, smallBlocks } = this.#data.log;
    const list = this.#list;
    this.#list = undefined;
    const dead = list ? decodeDeadList(block.first, list) : [];
    const listChecksum = list ? deadListChecksum(list) : 0;
    check.change(block.checksum + listChecksum);
    const head = new VersionHead(block.bytes);
    let supersedes = false;
    for (let i = 0, next = 0; i < block.count; i++) {
      const revision = block.revisionAt(i);
      if (dead[next] === revision.main && dead[next + 1] === revision.sub) {
        next += 2;
        continue;
      }
      block.check(i);
      readHead(head, block, i);
      this.#addVersion(revision, head);
      supersedes ||= head.version !== 1;
    }
    const isSmall = block.byteLength < SMALL_BYTES;
    if (isSmall && smallBlocks.length < SMALL_BLOCKS_MAX) smallBlocks.push(block.first);
    return { ...entryOf(block, supersedes), dead: dead.length / 2, listChecksum };
  }

  #addVersion(revision: Revision, head: VersionHead): void {
    const { main, sub } = revision;
    if (compareRevisions(revision, this.#last) <= 0) {
      throw new DamagedDatabaseError(`it holds revision ${main}.${sub} twice or out of order`);
    }
    this.#checkNoGapBefore(main);
    this.#last = revision;
    const { index } = this.#data;
    const { createRevision: created, version, lease } = head;
    const key = toBinaryString(head.bytes, head.keyStart, head.keyEnd);
    const before = index.findExisting(key);
    const existedBefore = before !== undefined;
    this.#data.add({ key, main, sub, created, version, lease, existedBefore }, before?.lease ?? 0n);
  }

  /** Only a compaction may have removed revisions. */
  #checkNoGapBefore(main: number): void {
    const { revision, compactRevision } = this.#mark;
    const first = Math.max(compactRevision, EMPTY_REVISION) + 1;
    if (main - 1 < first || main - 1 <= this.#last.main || main - 1 > revision) return;
    throw new DamagedDatabaseError(
      `revision ${main - 1} is missing, expected all from ${first} to ${revision}`,
    );
  }

  finish(): StoredData {
    const data = this.#data;
    const { revision } = this.#mark;
    const { check } = data.log;
    if (this.revision > revision) {
      throw new DamagedDatabaseError(
        `it holds revision ${this.revision}, expected none after ${revision}`,
      );
    }
    this.#checkNoGapBefore(revision + 1);
    // Detects lost blocks below the compacted revision, where gaps in the revisions are normal.
    if (this.#expected && this.#expected.sum !== check.sum) {
      throw new DamagedDatabaseError(
        `its blocks of versions are not those that were written: they add up to ${check.sum}, expected ${this.#expected.sum}`,
      );
    }
    data.checkpoint(revision);
    data.setTrusted(true);
    this.#backend.put(BLOCKS_CHECK_KEY, check.encode());
    this.#backend.commit();
    return data;
  }
}

/** A version of the old format had no checksum, so it may be damaged although its block is whole. */
function readHead(head: VersionHead, block: VersionBlock, position: number): void {
  try {
    head.read(block.startAt(position), block.endAt(position));
  } catch (error) {
    if (!(error instanceof MessageDecodeError)) throw error;
    const why = `revision ${block.mainAt(position)}.${block.subAt(position)}: ${error.message}`;
    throw new DamagedDatabaseError(why, { cause: error });
  }
}
