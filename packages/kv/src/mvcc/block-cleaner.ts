/**
 * Frees the space of superseded versions. Blocks without living versions are removed. Blocks in
 * which fewer than half of the versions are live are rewritten. For other blocks, a list of the
 * dead versions is stored (dead-list.ts). The cleaner also merges small adjacent blocks, because
 * with few writes, each batch creates a block with only a few versions.
 *
 * A sweep goes through all blocks in the order of their revisions, in steps. The changes of a step
 * are written in one batch, together with the checksum of all blocks.
 *
 * C1 the death of a version reaches the disk no later than that of later versions of its key.
 *    Sweeps go upwards, and no version is killed during a sweep. So after a restart, a put can
 *    never be found without its deletion.
 */
import { assert } from "@sagong/base";
import type { Backend } from "./backend.js";
import { BlockCopier } from "./block-copier.js";
import type { BlockDirectory, BlockEntry } from "./block-directory.js";
import { BLOCKS_CHECK_KEY } from "./blocks-check.js";
import {
  deadListChecksum,
  decodeDeadList,
  encodeDeadList,
  mergeRevisions,
  type Revisions,
} from "./dead-list.js";
import { BLOCK_BYTES } from "./unfinished-block.js";
import { blockKey, KIND_DEAD, revisionKey } from "./revision.js";
import type { VersionBlock } from "./version-block.js";
import { newEntry, SMALL_BYTES, type VersionLog } from "./version-log.js";

/** Number of small blocks that makes a sweep worthwhile. */
const SMALL_BLOCKS_MIN = 64;
/** Adjacent blocks are merged if they fill half a block together or if there are this many. */
const RUN_BLOCKS_MIN = 32;
/** Limits of one merge, because it is not interrupted. */
const RUN_BYTES_MAX = 4 * BLOCK_BYTES;
const RUN_BLOCKS_MAX = 256;
/** Cost of visiting a block, relative to copying a version. */
const LOOK_COST = 0.05;
const LIST_COST = 10;

export class BlockCleaner {
  readonly #log: VersionLog;
  readonly #directory: BlockDirectory;
  readonly #backend: Backend;
  /** Index of the next block of the sweep. Undefined if there is no sweep. */
  #at: number | undefined;
  /** Number of dead versions that have not been swept yet. */
  #dying = 0;
  /** Number of blocks at the end of the last sweep. */
  #sweptBlocks = 0;

  constructor(log: VersionLog, backend: Backend) {
    this.#log = log;
    this.#directory = log.directory;
    this.#backend = backend;
  }

  get dyingCount(): number {
    return this.#dying;
  }

  get isSweeping(): boolean {
    return this.#at !== undefined;
  }

  /** Whether there are enough new small blocks since the last sweep. */
  get wantsMerge(): boolean {
    return this.#log.smallBlocks >= SMALL_BLOCKS_MIN;
  }

  /** Marks a version as dead. Nobody may read it any more. Its block keeps it until the next sweep. */
  markDead(main: number, sub: number): void {
    assert(this.#at === undefined, "Cannot kill a version while a sweep is under way");
    const entry = this.#directory.at(this.#directory.find(main, sub));
    (entry.dying ??= []).push(main, sub);
    this.#dying++;
  }

  /**
   * Continues the sweep or begins one. Each call does about as much work as copying `versionsMax`
   * versions. Returns true at the end of the sweep. All changes are committed afterwards, even if a
   * read has failed.
   */
  sweep(versionsMax: number): boolean {
    const { check } = this.#log;
    this.#startSweep();
    const before = check.sum;
    try {
      return this.#continueSweep(versionsMax);
    } finally {
      if (check.sum !== before) this.#backend.put(BLOCKS_CHECK_KEY, check.encode());
      this.#backend.commit();
    }
  }

  #startSweep(): void {
    if (this.#at !== undefined) return;
    // This sweep also covers dead versions in open blocks, so those blocks are handed over first.
    // The blocks need their own batch: if the sweep fails, the applied mark may still be written,
    // and the mark depends on those blocks.
    if (this.#dying > 0) {
      this.#log.flushToBackend();
      this.#backend.commit();
    }
    this.#at = this.#dying > 0 ? 0 : Math.max(0, this.#sweptBlocks - SMALL_BLOCKS_MIN);
  }

  #continueSweep(versionsMax: number): boolean {
    let cost = 0;
    let at = this.#at ?? 0;
    while (cost < versionsMax) {
      const end = this.#log.firstPending;
      if (at >= end) {
        this.#at = undefined;
        this.#sweptBlocks = end;
        this.#log.smallBlocks = 0;
        return true;
      }
      const step = this.#sweepNext(at, end);
      at = step.next;
      cost += step.cost;
    }
    this.#at = at;
    return false;
  }

  #sweepNext(at: number, end: number): { readonly next: number; readonly cost: number } {
    const entry = this.#directory.at(at);
    if (entry.dying) return this.#recordDead(at, entry);
    const to = this.#endOfSmallBlocks(at, end);
    if (to === at) return { next: at + 1, cost: LOOK_COST };
    return this.#rewrite(at, to);
  }

  /** Returns the end of the run of small blocks that begins at `from`, or `from` if a merge is not worthwhile. */
  #endOfSmallBlocks(from: number, end: number): number {
    let to = from;
    let bytes = 0;
    for (; to < end && to - from < RUN_BLOCKS_MAX && bytes < RUN_BYTES_MAX; to++) {
      const entry = this.#directory.at(to);
      const living = liveBytes(entry);
      if (living >= SMALL_BYTES || entry.dying) break;
      bytes += living;
    }
    const isWorth = to - from >= 2 && (bytes >= SMALL_BYTES || to - from >= RUN_BLOCKS_MIN);
    return isWorth ? to : from;
  }

  #recordDead(at: number, entry: BlockEntry): { readonly next: number; readonly cost: number } {
    const dying = entry.dying ?? [];
    const dead = entry.dead + dying.length / 2;
    if (dead < entry.count && 2 * dead <= entry.count) {
      const { main, sub } = entry.first;
      const before = this.#readDeadList(entry);
      const all = mergeRevisions(before ? decodeDeadList(entry.first, before) : [], dying);
      const list = encodeDeadList(entry.first, all);
      this.#backend.put(blockKey(main, sub, KIND_DEAD), list);
      const by = deadListChecksum(list) - (before ? deadListChecksum(before) : 0);
      entry.checksum += by;
      this.#log.check.change(by);
      this.#clearDying(entry);
      entry.dead = dead;
      return { next: at + 1, cost: LIST_COST };
    }
    return this.#rewrite(at, at + 1);
  }

  /** The versions on the block's list of dead ones. */
  #deadRevisionsOf(entry: BlockEntry): Revisions {
    const list = this.#readDeadList(entry);
    return list ? decodeDeadList(entry.first, list) : [];
  }

  #readDeadList({ first, dead }: BlockEntry): Uint8Array | undefined {
    if (dead === 0) return undefined;
    // An empty list is invalid, so a missing list is reported as damage.
    return this.#backend.get(blockKey(first.main, first.sub, KIND_DEAD)) ?? new Uint8Array(0);
  }

  #clearDying(entry: BlockEntry): void {
    this.#dying -= (entry.dying?.length ?? 0) / 2;
    entry.dying = undefined;
  }

  /** Replaces the blocks from `from` up to `to` by as few blocks as possible, with only the living versions. */
  #rewrite(from: number, to: number): { readonly next: number; readonly cost: number } {
    const old: BlockEntry[] = [];
    for (let i = from; i < to; i++) old.push(this.#directory.at(i));
    const isHeld = old.every(({ held }) => held !== undefined);
    const copies = this.#copyLive(old);
    for (const entry of old) this.#remove(entry);
    const fresh = copies.map((block) => newEntry(block.first, block));
    for (const [i, entry] of fresh.entries()) {
      const block = copies[i] as VersionBlock; // There is one block for each entry.
      this.#backend.put(blockKey(entry.first.main, entry.first.sub), block.bytes);
      entry.checksum = block.checksum;
      this.#log.check.change(block.checksum);
      if (isHeld) this.#log.cacheBlock(entry, block);
      else entry.held = undefined;
    }
    this.#directory.replace(from, to, fresh);
    let cost = old.length;
    for (const { count } of fresh) cost += count;
    return { next: from + fresh.length, cost };
  }

  #copyLive(entries: readonly BlockEntry[]): VersionBlock[] {
    const copier = new BlockCopier(this.#log.copies);
    for (const entry of entries) {
      const dead = mergeRevisions(this.#deadRevisionsOf(entry), entry.dying ?? []);
      if (dead.length === 2 * entry.count) continue;
      const source = entry.held ?? this.#log.read(entry);
      let next = 0;
      for (let i = 0; i < entry.count; i++) {
        const revision = source.revisionAt(i);
        if (dead[next] === revision.main && dead[next + 1] === revision.sub) next += 2;
        else copier.add(source, i);
      }
    }
    return copier.finish();
  }

  #remove(entry: BlockEntry): void {
    const { main, sub } = entry.first;
    if (entry.isPair) this.#backend.delete(revisionKey(main, sub));
    else this.#backend.delete(blockKey(main, sub));
    if (entry.dead > 0) this.#backend.delete(blockKey(main, sub, KIND_DEAD));
    this.#log.check.change(-entry.checksum);
    this.#clearDying(entry);
    this.#log.release(entry);
  }
}

function liveBytes({ bytes, count, dead }: BlockEntry): number {
  return (bytes * (count - dead)) / count;
}
