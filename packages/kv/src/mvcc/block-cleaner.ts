/**
 * Frees the space of superseded versions. Blocks without living versions are removed. Blocks in
 * which fewer than half of the versions are live are rewritten. For other blocks, a list of the
 * dead versions is stored (dead-list.ts). The cleaner also merges small adjacent blocks, because
 * with few writes, each batch creates a block with only a few versions.
 *
 * A sweep visits only the blocks with new dead versions, and then the places with small blocks. It
 * works in steps. The changes of a step are written in one batch, with the checksum of all blocks.
 *
 * C1 the death of a version reaches the disk no later than that of later versions of its key.
 *    Sweeps go upwards, and no version is killed during a sweep. So an index that is built from the
 *    blocks can never find a put without its deletion.
 */
import { assert } from "@sagong/base";
import type { Backend } from "./backend.ts";
import { BlockCopier } from "./block-copier.ts";
import type { BlockDirectory } from "./block-directory.ts";
import { BLOCKS_CHECK_KEY } from "./blocks-check.ts";
import { deadListChecksum, encodeDeadList, mergeRevisions, type Revisions } from "./dead-list.ts";
import type { BlockEntry } from "./directory-page.ts";
import { blockKey, compareRevisions, KIND_DEAD, type Revision } from "./revision.ts";
import type { StorePhase } from "./store-phase.ts";
import { BLOCK_BYTES, SMALL_BYTES } from "./unfinished-block.ts";
import type { VersionBlock } from "./version-block.ts";
import { entryOf, type VersionLog } from "./version-log.ts";

/** Number of small blocks that makes a sweep worthwhile. */
const SMALL_BLOCKS_MIN = 64;
/** Adjacent blocks are merged if they fill half a block together or if there are this many. */
const RUN_BLOCKS_MIN = 32;
/** Limits of one merge, because it is not interrupted. */
const RUN_BYTES_MAX = 4 * BLOCK_BYTES;
const RUN_BLOCKS_MAX = 256;
/** Cost of visiting a block, relative to copying a version. */
const BLOCK_COST = 10;
/** Limits of one sweep. They bound its memory, and the time to sort its blocks. */
const DYING_VERSIONS_MAX = 250_000;
const DYING_BLOCKS_MAX = 8_192;

interface DyingVersions {
  /** The first revision of their block. */
  readonly first: Revision;
  readonly revisions: number[];
}

interface BlockAndDead {
  readonly entry: BlockEntry;
  readonly dead: Revisions;
  /** The block, if it has been read already. */
  readonly block?: VersionBlock | undefined;
}

export class BlockCleaner {
  readonly #log: VersionLog;
  readonly #directory: BlockDirectory;
  readonly #backend: Backend;
  readonly #phase: StorePhase;
  readonly #marked = new Map<string, DyingVersions>();
  #markedCount = 0;
  /** The remaining work of the sweep. Both lists are in descending order, and are taken from the end. */
  #sweep: { readonly dying: DyingVersions[]; readonly places: Revision[] } | undefined;
  /** Number of versions that sweeps have removed. */
  removedVersions = 0;

  constructor(log: VersionLog, backend: Backend, phase: StorePhase) {
    this.#log = log;
    this.#directory = log.directory;
    this.#backend = backend;
    this.#phase = phase;
  }

  get isSweeping(): boolean {
    return this.#sweep !== undefined;
  }

  /** Whether the marked versions should be swept before more are marked. */
  get isFull(): boolean {
    return this.#markedCount >= DYING_VERSIONS_MAX || this.#marked.size >= DYING_BLOCKS_MAX;
  }

  /** Whether there are enough new small blocks since the last sweep. */
  get wantsMerge(): boolean {
    return this.#log.smallBlocks.length >= SMALL_BLOCKS_MIN;
  }

  /**
   * Marks a stored version as dead. Nobody may read it any more. Its block keeps it until the next
   * sweep. A version that is already dead is ignored.
   */
  markDead(revision: Revision): void {
    assert(!this.#sweep, "Cannot kill a version while a sweep is under way");
    const first = this.#directory.find(revision)?.first;
    if (!first) return;
    const name = `${first.main}.${first.sub}`;
    const known = this.#marked.get(name);
    if (known) known.revisions.push(revision.main, revision.sub);
    else this.#marked.set(name, { first, revisions: [revision.main, revision.sub] });
    this.#markedCount++;
  }

  /**
   * Continues the sweep or begins one. Each call does about as much work as copying `versionsMax`
   * versions. Returns true at the end of the sweep. All changes are committed afterwards, even if a
   * read has failed.
   */
  sweep(versionsMax: number): boolean {
    const { check } = this.#log;
    const before = check.sum;
    try {
      return this.#continueSweep(versionsMax);
    } finally {
      this.#phase.commitStep(() => {
        if (check.sum !== before) this.#backend.put(BLOCKS_CHECK_KEY, check.encode());
      });
    }
  }

  /** The dry run of `sweep`. */
  lookUp(versionsMax: number, blocksMax: number = Math.ceil(versionsMax / BLOCK_COST)): void {
    const log = this.#log;
    const { dying = [], places = [] } = this.#sweep ?? {};
    const blocks = dying.slice(-blocksMax);
    for (const { first } of blocks) {
      log.reads.attempt(() => {
        const entry = this.#directory.find(first);
        if (entry) log.wantDeadList(entry);
        if (entry && entry.count > 1) log.wantBlock(entry);
      });
    }
    if (blocks.length > 0) return;
    let cost = 0;
    for (const place of places.slice(-versionsMax).toReversed()) {
      log.reads.attempt(() => {
        const { run, isWorth } = this.#findSmallBlocks(place);
        for (const entry of isWorth ? run : []) {
          log.wantDeadList(entry);
          log.wantBlock(entry);
        }
        cost += run.length;
      });
      if (cost >= versionsMax + RUN_BLOCKS_MAX) return;
    }
  }

  #continueSweep(versionsMax: number): boolean {
    const isNew = !this.#sweep;
    const { dying, places } = (this.#sweep ??= this.#planSweep());
    // Each of the two lists needs a dry run first.
    const { isSlow } = this.#log.reads;
    if (isSlow && isNew) return false;
    for (let cost = 0; cost < versionsMax;) {
      const [block, place] = [dying.at(-1), places.at(-1)];
      if (block) cost += this.#recordDead(block);
      else if (place) cost += this.#mergeAround(place);
      else {
        this.#sweep = undefined;
        return true;
      }
      // Work is taken off its list only after it has succeeded (C1).
      if (block) dying.pop();
      else places.pop();
      if (isSlow && block && dying.length === 0) break;
    }
    return false;
  }

  #planSweep(): { readonly dying: DyingVersions[]; readonly places: Revision[] } {
    const dying = [...this.#marked.values()].toSorted((a, b) => compareRevisions(b.first, a.first));
    const places = [...dying.map(({ first }) => first), ...this.#log.smallBlocks];
    this.#marked.clear();
    this.#markedCount = 0;
    this.#log.smallBlocks = [];
    return { dying, places: places.toSorted((a, b) => compareRevisions(b, a)) };
  }

  get #mayCopy(): boolean {
    return this.#backend.space?.mayCopy ?? true;
  }

  /** Returns the cost. */
  #recordDead({ first, revisions }: DyingVersions): number {
    const entry = this.#directory.find(first);
    assert(entry !== undefined, "A block with dying versions has left the directory");
    // A block with one version may be very large, and its entry tells enough.
    const block = entry.count > 1 ? this.#blockOf(entry) : undefined;
    const dying = this.#presentIn({ entry, block }, revisions);
    const dead = mergeRevisions(this.#log.deadRevisionsOf(entry), dying);
    const count = dead.length / 2;
    if (count === entry.dead) return BLOCK_COST;
    let cost = BLOCK_COST;
    const hasRoom = count === entry.count || this.#mayCopy;
    if (2 * count > entry.count && hasRoom) cost += this.#rewrite([{ entry, dead, block }]);
    else {
      const list = encodeDeadList(first, dead);
      const listChecksum = deadListChecksum(list);
      this.#directory.set({ ...entry, dead: count, listChecksum });
      this.#backend.put(blockKey(first.main, first.sub, KIND_DEAD), list);
      this.#log.check.change(listChecksum - entry.listChecksum);
    }
    this.removedVersions += count - entry.dead;
    return cost;
  }

  /** An earlier sweep may have removed some of the versions, before a restart interrupted it. */
  #presentIn({ entry, block }: Omit<BlockAndDead, "dead">, revisions: Revisions): Revisions {
    const { first } = entry;
    const present: number[] = [];
    for (let i = 0; i < revisions.length; i += 2) {
      const [main, sub] = [revisions[i] as number, revisions[i + 1] as number]; // The list has pairs.
      const isPresent = block
        ? block.find(main, sub) >= 0
        : main === first.main && sub === first.sub;
      if (isPresent) present.push(main, sub);
    }
    return present;
  }

  /** Merges the small blocks at a place, if that is worthwhile. Returns the cost. */
  #mergeAround(place: Revision): number {
    const { run, isWorth } = this.#findSmallBlocks(place);
    if (!isWorth) return Math.max(1, run.length);
    return this.#rewrite(run.map((one) => ({ entry: one, dead: this.#log.deadRevisionsOf(one) })));
  }

  #findSmallBlocks(place: Revision): { readonly run: BlockEntry[]; readonly isWorth: boolean } {
    const directory = this.#directory;
    const at = directory.find(place);
    let start = at && isSmall(at) ? at : directory.after(place);
    if (!start || !isSmall(start)) return { run: [], isWorth: false };
    for (let i = 0; i < RUN_BLOCKS_MIN; i++) {
      const before = directory.before(start);
      if (!before || !isSmall(before)) break;
      start = before;
    }
    const run: BlockEntry[] = [];
    let bytes = 0;
    let entry: BlockEntry | undefined = start;
    while (entry && isSmall(entry) && run.length < RUN_BLOCKS_MAX && bytes < RUN_BYTES_MAX) {
      run.push(entry);
      bytes += liveBytes(entry);
      entry = directory.after(entry.first);
    }
    const isWorth = run.length >= 2 && (bytes >= SMALL_BYTES || run.length >= RUN_BLOCKS_MIN);
    return { run, isWorth: isWorth && this.#mayCopy };
  }

  /** Replaces adjacent blocks by as few blocks as possible, with only the living versions. Returns the cost. */
  #rewrite(old: readonly BlockAndDead[]): number {
    const isHeld = old.every(({ entry }) => this.#log.heldBlock(entry));
    const supersedes = old.some(({ entry }) => entry.supersedes);
    const copies = this.#copyLive(old);
    // The directory comes first, because reading its pages can fail. The blocks are then unchanged.
    const isReplaced = ({ first }: BlockEntry): boolean =>
      copies.some((block) => compareRevisions(block.first, first) === 0);
    for (const block of copies) this.#directory.set(entryOf(block, supersedes));
    for (const { entry } of old) if (!isReplaced(entry)) this.#directory.delete(entry);
    // From here on, nothing can fail.
    for (const { entry } of old) this.#remove(entry);
    let cost = old.length;
    for (const block of copies) {
      this.#backend.put(blockKey(block.first.main, block.first.sub), block.bytes);
      this.#log.check.change(block.checksum);
      if (isHeld) this.#log.hold(block);
      cost += block.count;
    }
    return cost;
  }

  #copyLive(blocks: readonly BlockAndDead[]): VersionBlock[] {
    const copier = new BlockCopier(this.#log.copies);
    for (const { entry, dead, block } of blocks) {
      if (dead.length === 2 * entry.count) continue;
      const source = block ?? this.#blockOf(entry);
      let next = 0;
      for (let i = 0; i < entry.count; i++) {
        const revision = source.revisionAt(i);
        if (dead[next] === revision.main && dead[next + 1] === revision.sub) next += 2;
        else copier.add(source, i);
      }
    }
    return copier.finish();
  }

  #blockOf(entry: BlockEntry): VersionBlock {
    return this.#log.heldBlock(entry) ?? this.#log.read(entry);
  }

  #remove(entry: BlockEntry): void {
    const { main, sub } = entry.first;
    this.#backend.delete(blockKey(main, sub));
    if (entry.dead > 0) this.#backend.delete(blockKey(main, sub, KIND_DEAD));
    this.#log.check.change(-entry.checksum - entry.listChecksum);
    this.#log.release(entry);
  }
}

function liveBytes({ bytes, count, dead }: BlockEntry): number {
  return (bytes * (count - dead)) / count;
}

function isSmall(entry: BlockEntry): boolean {
  return liveBytes(entry) < SMALL_BYTES;
}
