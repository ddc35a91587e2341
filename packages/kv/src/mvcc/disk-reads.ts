/**
 * Reads the pages and blocks that the caches lack. The store's code is synchronous. So a caller first
 * makes a dry run of its look-ups, and waits until other threads have fetched what was missing
 * (docs/design/storage.md).
 *
 *     dry run ─▶ missing pieces ─▶ fetch ─▶ dry run again ─▶ … ─▶ the real work takes the pieces
 *
 * A1 no result depends on a dry run. The real work reads all that is still missing, and blocks.
 * A2 a piece's id names its content, and a fetch verifies that content. So a merge, compaction or
 *    snapshot can make a fetch fail, but cannot make it return outdated data.
 */
import type { Clock } from "@sagong/base";
import type { Backend } from "./backend.ts";
import { DiskSpeed } from "./disk-speed.ts";
import { FetchQueue } from "./fetch-queue.ts";
import { type CachedItem, PageCache } from "./page-cache.ts";
import type { Steps, Wait } from "./steps.ts";
import { STORE_LIMITS, type StoreLimits } from "./store-limits.ts";

/** A page, a block or a dead list. */
export interface Piece<Content = unknown> {
  readonly id: string;
  readonly bytes: number;
  read(): Content;
  fetch(): Promise<Content>;
}

interface DryRun {
  readonly wanted: Map<string, Piece>;
  bytes: number;
  readonly endMs: number;
  /** False if a look-up has stopped at a missing piece. */
  isComplete: boolean;
  /** Whether a wanted piece has not been fetched yet. */
  mustWait: boolean;
}

/** Each level of each run of the index may need a dry run of its own. */
const DRY_RUNS_MAX = 64;
/** With more fetches, pieces for later steps could be evicted before they are used. */
const CROWDED_FETCHES = 256;
/** One wait of long work fetches at most this much, because the reads of other clients queue behind it. */
const AHEAD_PIECES_MAX = 64;
const AHEAD_ITEMS_MAX = 1_024;
/** The part of a dry run's bytes that such a wait may use. */
const AHEAD_SHARE = 1 / 8;
/** Approximate memory of a fetched piece besides its bytes. */
const OVERHEAD_BYTES = 300;
/** Created once, because a stack trace costs more than the look-up. */
const MISS = new Error("A dry run needs data that is not in memory");

export class DiskReads {
  /** Reads on this thread, reads on other threads, and fetches or dry runs that have failed. */
  readonly counts = { blocking: 0, ahead: 0, failed: 0 };
  /** Size of all pieces that were read on this thread, or taken after a fetch. */
  readBytes = 0;
  /** Whether new fetches overtake others. It is set while entries are applied. */
  isUrgent = false;
  /** Called when a wait of a `ReadGate` or of watchers has ended. */
  onGateOpened: () => void = () => {};
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #speed: DiskSpeed;
  readonly #queue: FetchQueue;
  readonly #wantedBytesMax: number;
  readonly #dryRunMsMax: number;
  readonly #fetching = new Map<string, Promise<void>>();
  readonly #fetched: PageCache<string, CachedItem & { readonly content: unknown }>;
  #dryRun: DryRun | undefined;
  #isTrying = false;

  /** Without a clock, all reads count as fast. */
  constructor(
    limits: StoreLimits = STORE_LIMITS,
    clock: Pick<Clock, "monotonicMs"> = { monotonicMs: () => 0 },
    backend: Pick<Backend, "deviceReads"> = {},
  ) {
    this.#clock = clock;
    this.#speed = new DiskSpeed(limits, backend);
    this.#queue = new FetchQueue(clock);
    this.#fetched = new PageCache(limits.fetchedBytesMax);
    this.#wantedBytesMax = limits.fetchedBytesMax / 2;
    this.#dryRunMsMax = limits.dryRunMsMax;
  }

  /** Whether reads wait for the disk. Otherwise `readAhead` does nothing. */
  get isSlow(): boolean {
    return this.#speed.isSlow;
  }

  get stalledMs(): number {
    return this.#queue.stalledMs;
  }

  /** Whether a piece has been fetched, and not taken yet. */
  has(piece: Piece): boolean {
    return !this.#fetched.isEmpty && this.#fetched.get(piece.id) !== undefined;
  }

  /** Returns a piece that the caller will cache, or will not need again. */
  take<Content>(piece: Piece<Content>): Content {
    const content = this.peek(piece);
    this.readBytes += piece.bytes;
    if (!this.#fetched.isEmpty) this.#fetched.delete(piece.id);
    return content;
  }

  /** Like `take`, but a fetched piece stays for the next reader. */
  peek<Content>(piece: Piece<Content>): Content {
    const fetched = this.#fetched.isEmpty ? undefined : this.#fetched.get(piece.id);
    if (fetched) return fetched.content as Content; // The id determines the content (A2).
    if (this.#dryRun) {
      this.want(piece);
      this.#dryRun.isComplete = false;
      throw MISS;
    }
    if (this.#isTrying && this.isSlow) throw MISS;
    this.counts.blocking++;
    const startedMs = this.#clock.monotonicMs();
    const content = piece.read();
    this.#speed.recordBlockingRead(this.#clock.monotonicMs() - startedMs, piece.bytes);
    return content;
  }

  /**
   * Fetches what `lookUp` needs. Returns undefined if there is nothing to wait for, and never rejects.
   * `lookUp` may run again in later turns, and must change nothing. Urgent fetches overtake others.
   */
  readAhead(lookUp: () => void, isUrgent: boolean = this.isUrgent): Promise<void> | undefined {
    if (!this.isSlow) return undefined;
    // A piece that has failed, or has been evicted again, is left to the real work.
    const tried = new Set<string>();
    const runRound = (round: number): Promise<void> | undefined => {
      const { wanted, isComplete } = this.#runDry(lookUp);
      const fetches: Promise<void>[] = [];
      for (const [id, piece] of wanted) {
        if (tried.has(id) || this.#fetched.get(id) || this.#queue.isFull) continue;
        tried.add(id);
        fetches.push(this.#fetching.get(id) ?? this.#fetch(piece, isUrgent));
      }
      if (fetches.length === 0) return undefined;
      const isLast = isComplete || round === DRY_RUNS_MAX;
      return Promise.all(fetches).then(() => (isLast ? undefined : runRound(round + 1)));
    };
    return runRound(1);
  }

  /**
   * Like `readAhead`, for the item `at` of a list that ends before `end`. If that item must wait, the
   * following ones are fetched with it. Long work calls this before each item.
   */
  readAheadFrom(at: number, end: number, lookUp: (at: number) => unknown): Wait | undefined {
    if (!this.isSlow) return undefined;
    return this.readAhead(() => {
      this.continueAfter(() => lookUp(at));
      const last = Math.min(end, at + AHEAD_ITEMS_MAX);
      for (let next = at + 1; next < last && this.#hasRoomAhead; next++) {
        this.attempt(() => lookUp(next));
      }
    });
  }

  get #hasRoomAhead(): boolean {
    const hasRoom = this.wantedBytes < AHEAD_SHARE * this.#wantedBytesMax;
    return hasRoom && this.shouldLookFurther && (this.#dryRun?.wanted.size ?? 0) < AHEAD_PIECES_MAX;
  }

  /** Runs `read` up to its first piece that a slow disk would have to deliver. Returns false if there was one. */
  tryRead(read: () => void): boolean {
    this.#isTrying = true;
    try {
      read();
      return true;
    } catch (error) {
      if (error !== MISS) throw error;
      return false;
    } finally {
      this.#isTrying = false;
    }
  }

  /** Returns the result of `read`, after a wait if the disk is slow. `read` must change nothing. */
  *read<Result>(read: () => Result, lookUp: () => void = read): Steps<Result, Wait> {
    let result: Result | undefined;
    if (this.tryRead(() => (result = read()))) return result as Result; // The read has set it.
    yield this.readAhead(lookUp) ?? 0;
    return read();
  }

  // ── Within a dry run ─────────────────────────────────────────────────────────────────────────

  /** Runs a look-up up to its first missing piece. The pieces of all attempts are fetched together. */
  attempt(lookUp: () => void): void {
    if (!this.#dryRun || this.#clock.monotonicMs() > this.#dryRun.endMs) return;
    this.#speed.recordLookUp();
    this.continueAfter(lookUp);
  }

  /** Like `attempt`, for a short part of a look-up. */
  continueAfter(lookUp: () => void): void {
    try {
      lookUp();
    } catch (error) {
      // The real work meets the same error, and reports it (A1).
      if (error !== MISS) this.counts.failed++;
    }
  }

  /** Asks for a piece whose content the dry run itself does not need. */
  want(piece: Piece): void {
    const run = this.#dryRun;
    if (!run || run.wanted.has(piece.id)) return;
    if (run.bytes > this.#wantedBytesMax) throw MISS;
    run.wanted.set(piece.id, piece);
    run.bytes += piece.bytes;
    run.mustWait ||= !this.#fetched.get(piece.id);
  }

  /** Whether a long read should also ask for its later steps, because it has to wait anyway. */
  get shouldLookFurther(): boolean {
    return this.#dryRun?.mustWait === true && this.#fetching.size < CROWDED_FETCHES;
  }

  get wantedBytes(): number {
    return this.#dryRun?.bytes ?? 0;
  }

  #runDry(lookUp: () => void): DryRun {
    const endMs = this.#clock.monotonicMs() + this.#dryRunMsMax;
    const run: DryRun = { wanted: new Map(), bytes: 0, endMs, isComplete: true, mustWait: false };
    this.#dryRun = run;
    this.attempt(lookUp);
    this.#dryRun = undefined;
    return run;
  }

  #fetch(piece: Piece, isUrgent: boolean): Promise<void> {
    const { id, bytes } = piece;
    this.#speed.recordFetch();
    const done = this.#queue.run(async () => {
      try {
        const content = await piece.fetch();
        this.#fetched.set(id, { content, cachedBytes: bytes + OVERHEAD_BYTES, isUsed: false });
        this.counts.ahead++;
      } catch {
        // The piece may be gone. If it is still needed, the real work reports the error (A1).
        this.counts.failed++;
      }
      this.#fetching.delete(id);
    }, isUrgent);
    this.#fetching.set(id, done);
    return done;
  }
}
