/**
 * All stored blocks in the order of their revisions. The directory finds a version's block, and
 * helps to pick blocks for clean-up. Its pages are in the database. Only a summary of each page is
 * always in memory, which is about 100 bytes for 4 MiB of blocks.
 *
 * Y1 a page holds the blocks that begin from its `start` on, up to the `start` of the next page.
 * Y2 only the first page may be empty.
 */
import { crc32c, EMPTY_BYTES } from "@sagong/base";
import { DirectorySummary } from "../gen/store.ts";
import {
  type Backend,
  type Pair,
  SPACE_DIRECTORY_PAGE,
  SPACE_DIRECTORY_SUMMARY,
  type WritePair,
} from "./backend.ts";
import { decodeWithChecksum, sealValue } from "./checksummed-value.ts";
import { DamagedDatabaseError } from "./damaged-database-error.ts";
import { type BlockEntry, DirectoryPage, joinPages, pageOf, ROW_BYTES } from "./directory-page.ts";
import { DiskReads } from "./disk-reads.ts";
import { type CachedItem, PageCache } from "./page-cache.ts";
import {
  BEFORE_ALL,
  compareRevisions,
  keyInSpace,
  type Revision,
  revisionOfKey,
} from "./revision.ts";
import type { StoreLimits } from "./store-limits.ts";

interface Summary {
  readonly start: Revision;
  /** The checksum of the page as it is stored. */
  checksum: number;
  blocks: number;
  blockBytes: number;
}

const EMPTY_PAGE = new DirectoryPage(EMPTY_BYTES);

export class BlockDirectory {
  reads: DiskReads = new DiskReads();
  readonly #backend: Backend;
  readonly #pageBlocks: number;
  readonly #summaries: Summary[] = [{ start: BEFORE_ALL, checksum: 0, blocks: 0, blockBytes: 0 }];
  readonly #cache: PageCache<Summary, CachedItem & { readonly page: DirectoryPage }>;
  /** Pages that the database has not received yet. Undefined stands for a removed page. */
  readonly #changed = new Map<Summary, DirectoryPage | undefined>();
  /** The last page stays in memory, because each write needs it and cannot read ahead. */
  #last: { readonly summary: Summary; readonly page: DirectoryPage } | undefined;
  #bytes = 0;
  #size = 0;
  #sum = 0;

  constructor(backend: Backend, limits: StoreLimits) {
    this.#backend = backend;
    this.#pageBlocks = limits.directoryPageBlocks;
    this.#cache = new PageCache(limits.directoryCacheBytes);
  }

  /** Number of blocks. */
  get size(): number {
    return this.#size;
  }

  /** Size of all blocks. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The sum of the checksums of the stored pages. It reveals a missing or outdated page. */
  get sum(): number {
    return this.#sum;
  }

  /** Call it with all summaries, in the order of their keys. Throws `DamagedDatabaseError`. */
  load(pair: Pair): void {
    const start = revisionOfKey(pair[0]);
    const stored = decodeWithChecksum(pair, () => pageName(start), DirectorySummary);
    if (start.main === 0) this.#summaries.pop();
    const { checksum, blocks, blockBytes } = stored;
    this.#summaries.push({ start, checksum, blocks, blockBytes });
    this.#sum = (this.#sum + checksum) >>> 0;
    this.#size += blocks;
    this.#bytes += blockBytes;
  }

  // ── Reading ──────────────────────────────────────────────────────────────────────────────────

  /** Returns the last block that begins at or before a revision. */
  find(revision: Revision): BlockEntry | undefined {
    const index = this.#indexFor(revision);
    const page = this.#pageAt(index);
    const count = page.countUpTo(revision);
    if (count > 0) return page.at(count - 1);
    const previous = index > 0 ? this.#pageAt(index - 1) : EMPTY_PAGE;
    return previous.count > 0 ? previous.at(previous.count - 1) : undefined;
  }

  /** Returns the first block that begins after a revision. */
  after(revision: Revision): BlockEntry | undefined {
    const index = this.#indexFor(revision);
    const page = this.#pageAt(index);
    const count = page.countUpTo(revision);
    if (count < page.count) return page.at(count);
    return index + 1 < this.#summaries.length ? this.#pageAt(index + 1).at(0) : undefined;
  }

  before({ first: { main, sub } }: BlockEntry): BlockEntry | undefined {
    return this.find(sub > 0 ? { main, sub: sub - 1 } : { main: main - 1, sub: Infinity });
  }

  /** Sets `tableAt` of a block, for as long as its page is in memory. Reads nothing. */
  setTableAt({ first, checksum }: Pick<BlockEntry, "first" | "checksum">, tableAt: number): void {
    const page = this.#pageInMemory(this.#summaryAt(this.#indexFor(first)));
    const row = (page?.countUpTo(first) ?? 0) - 1;
    if (page && row >= 0 && page.at(row).checksum === checksum) page.tables[row] = tableAt;
  }

  // ── Writing ──────────────────────────────────────────────────────────────────────────────────

  /** Adds blocks that come after all others. */
  append(entries: readonly BlockEntry[]): void {
    const index = this.#summaries.length - 1;
    this.#store(index, joinPages([this.#pageAt(index), pageOf(entries)]));
  }

  /** Adds a block, or replaces the block that begins at the same revision. */
  set(entry: BlockEntry): void {
    this.#replace(entry.first, [entry]);
  }

  delete({ first }: BlockEntry): void {
    this.#replace(first, []);
  }

  get hasChanges(): boolean {
    return this.#changed.size > 0;
  }

  /** Hands the changed pages over to the database. */
  writeChanges(write: WritePair): void {
    // Removals come first, because a new page may have the key of a removed one.
    const changes = [...this.#changed].toSorted(([, a], [, b]) => (a ? 1 : 0) - (b ? 1 : 0));
    this.#changed.clear();
    for (const [summary, page] of changes) {
      const checksum = page ? crc32c(page.bytes) : 0;
      this.#sum = (this.#sum + checksum - summary.checksum) >>> 0;
      summary.checksum = checksum;
      const key = keyInSpace(SPACE_DIRECTORY_SUMMARY, summary.start);
      write(key, page && sealValue(key, DirectorySummary.encode(summary)));
      write(keyInSpace(SPACE_DIRECTORY_PAGE, summary.start), page?.bytes);
      if (page) this.#keep(summary, page);
    }
  }

  #replace(first: Revision, entries: readonly BlockEntry[]): void {
    const index = this.#indexFor(first);
    const page = this.#pageAt(index);
    const to = page.countUpTo(first);
    const isKnown = to > 0 && compareRevisions(page.at(to - 1).first, first) === 0;
    const from = isKnown ? to - 1 : to;
    const changed = joinPages([page.slice(0, from), pageOf(entries), page.slice(to)]);
    const previous = this.#summaries[index - 1];
    const isTiny = previous && 2 * (previous.blocks + changed.count) <= this.#pageBlocks;
    if (!previous || (changed.count > 0 && !isTiny)) return this.#store(index, changed);
    const joined = joinPages([this.#pageAt(index - 1), changed]);
    const [removed] = this.#summaries.splice(index, 1) as [Summary]; // The index is in range.
    this.#setPage(removed, undefined);
    this.#store(index - 1, joined);
  }

  /** Replaces a page, and splits it if it is too long. */
  #store(index: number, page: DirectoryPage): void {
    // The last page fills up, because new blocks follow it. Other pages are split in half.
    const isLast = index === this.#summaries.length - 1;
    const isWhole = isLast || page.count <= this.#pageBlocks;
    const rows = isWhole ? this.#pageBlocks : Math.ceil(page.count / 2);
    this.#setPage(this.#summaryAt(index), page.slice(0, Math.min(rows, page.count)));
    for (let from = rows, at = index + 1; from < page.count; from += rows, at++) {
      const summary = { start: page.at(from).first, checksum: 0, blocks: 0, blockBytes: 0 };
      this.#summaries.splice(at, 0, summary);
      this.#setPage(summary, page.slice(from, Math.min(from + rows, page.count)));
    }
  }

  #setPage(summary: Summary, page: DirectoryPage | undefined): void {
    const { count, blockBytes } = page ?? EMPTY_PAGE;
    this.#size += count - summary.blocks;
    this.#bytes += blockBytes - summary.blockBytes;
    summary.blocks = count;
    summary.blockBytes = blockBytes;
    this.#cache.delete(summary);
    if (this.#last?.summary === summary) this.#last = undefined;
    this.#changed.set(summary, page);
  }

  // ── Pages ────────────────────────────────────────────────────────────────────────────────────

  #indexFor(revision: Revision): number {
    let low = 1;
    let high = this.#summaries.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (compareRevisions(this.#summaryAt(middle).start, revision) <= 0) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  #summaryAt(index: number): Summary {
    return this.#summaries[index] as Summary; // Callers pass an index in range.
  }

  #pageAt(index: number): DirectoryPage {
    const summary = this.#summaryAt(index);
    if (summary.blocks === 0) return EMPTY_PAGE;
    const known = this.#pageInMemory(summary);
    if (known) return known;
    const page = this.#read(summary);
    this.#keep(summary, page);
    return page;
  }

  #pageInMemory(summary: Summary): DirectoryPage | undefined {
    const page = this.#cache.get(summary)?.page ?? this.#changed.get(summary);
    return page ?? (this.#last?.summary === summary ? this.#last.page : undefined);
  }

  #read({ start, checksum, blocks }: Summary): DirectoryPage {
    const key = keyInSpace(SPACE_DIRECTORY_PAGE, start);
    const decode = (bytes: Uint8Array | undefined): DirectoryPage => {
      if (bytes && crc32c(bytes) === checksum) return new DirectoryPage(bytes);
      throw new DamagedDatabaseError(`${pageName(start)} is missing or damaged`);
    };
    return this.reads.take({
      id: `directory ${start.main}.${start.sub} ${checksum}`,
      bytes: blocks * ROW_BYTES,
      read: () => decode(this.#backend.get(key)),
      fetch: () => this.#backend.fetch(key).then(decode),
    });
  }

  #keep(summary: Summary, page: DirectoryPage): void {
    const cachedBytes = page.bytes.length + page.tables.byteLength;
    this.#cache.set(summary, { page, cachedBytes, isUsed: false });
    if (summary === this.#summaries.at(-1)) this.#last = { summary, page };
  }
}

function pageName({ main, sub }: Revision): string {
  return `the directory's page at revision ${main}.${sub}`;
}
