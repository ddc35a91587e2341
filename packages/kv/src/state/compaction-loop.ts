/**
 * Cleans up after compactions and merges small blocks, in short slices. A request waits for at most
 * one slice, regardless of the amount of work. (etcd can block for a long time: issues #19406,
 * #11421.)
 */
import type { Logger } from "@sagong/base";
import type { StateMedium } from "../backend/state-medium.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import { ReadGate } from "../mvcc/read-gate.ts";
import type { Steps, Wait } from "../mvcc/steps.ts";
import { BackgroundLoop, type LoopParts, type Pause } from "./background-loop.ts";

interface CompactionLoopOptions extends LoopParts {
  readonly store: MvccStore;
  readonly medium: Pick<StateMedium, "backlogBytes" | "reclaim" | "space">;
  readonly logger: Logger;
  /** Called after each compaction, with the time from its first removal to its last. */
  readonly onFinished: (tookMs: number) => void;
  /** Called after each slice of a compaction, with its duration. */
  readonly onSlice: (tookMs: number) => void;
}

/** The usual duration of a slice. A pause for requests follows. */
const SLICE_MS = 4;
const PAUSE_MS = 8;
/** If requests make the pauses longer, the slices grow up to this limit. Otherwise the work might never end. */
const SLICE_MS_MAX = 32;
/** Number of keys and versions that are processed between two checks of the time. */
const STEP_VERSIONS = 100;
/**
 * Maximum size of the removals that are waiting to be written. Above this limit, the clean-up
 * pauses.
 */
const BACKLOG_BYTES_MAX = 16 * 1024 * 1024;

export function createCompactionLoop(options: CompactionLoopOptions): BackgroundLoop {
  const worker = new CompactionWorker(options);
  return new BackgroundLoop(options, (pause) => worker.run(pause));
}

class CompactionWorker {
  readonly #options: CompactionLoopOptions;
  readonly #gate: ReadGate;
  /** Whether the last slice has ended early, to wait for the disk. That wait replaces the pause. */
  #hasWaited = false;
  /** The time when the removal of superseded versions began. */
  #startedMs: number | undefined;
  /** The time when the last slice ended. */
  #pausedMs = Number.NEGATIVE_INFINITY;
  #reclaiming = false;
  /** A compaction has finished since the running `reclaim` began. */
  #reclaimsAgain = false;
  /** Whether the last slice began with room for copies of blocks. */
  #hadRoom = true;

  constructor(options: CompactionLoopOptions) {
    this.#options = options;
    this.#gate = new ReadGate(options.store.reads);
  }

  *run(pause: Pause): Steps<void, Wait> {
    const { store } = this.#options;
    while (store.wantsCleanUp) {
      if (store.phase.is("idle") && !store.isCleanUpHeld && !this.#gate.isWaiting) this.#trySlice();
      if (store.wantsCleanUp) yield pause(PAUSE_MS);
    }
  }

  #trySlice(): void {
    const { store, medium, clock } = this.#options;
    const nowMs = clock.monotonicMs();
    // Every applied entry wakes this loop, but the pause for requests must still be kept.
    if (!this.#hasWaited && nowMs - this.#pausedMs < PAUSE_MS) return;
    if (medium.backlogBytes > BACKLOG_BYTES_MAX) return;
    // The originals of the copies are freed first. If that makes no room, the work goes on without copies.
    const hasRoom = this.#hasRoom;
    if (this.#hadRoom && !hasRoom) this.#reclaim();
    this.#hadRoom = hasRoom;
    if (!hasRoom && this.#reclaiming) return;
    const shareMs = this.#startedMs === undefined ? 0 : (nowMs - this.#pausedMs) / 4;
    const sliceMs = Math.min(Math.max(SLICE_MS, shareMs), SLICE_MS_MAX);
    if (store.isCompacting) this.#startedMs ??= nowMs;
    store.phase.commitStep(() => {
      do {
        this.#hasWaited = !this.#gate.tryPass(() => store.lookUpCompactStep(STEP_VERSIONS));
        if (this.#hasWaited || store.compactStep(STEP_VERSIONS)) return;
      } while (this.#hasRoom === hasRoom && clock.monotonicMs() - nowMs < sliceMs);
    });
    this.#pausedMs = clock.monotonicMs();
    if (this.#startedMs !== undefined) this.#options.onSlice(this.#pausedMs - nowMs);
    if (this.#startedMs !== undefined && !store.isCompacting) this.#onFinished(this.#startedMs);
  }

  get #hasRoom(): boolean {
    return this.#options.medium.space?.mayCopy ?? true;
  }

  #onFinished(startedMs: number): void {
    const { store, clock, logger, onFinished } = this.#options;
    const tookMs = Math.round(clock.monotonicMs() - startedMs);
    logger.info("finished scheduled compaction", { revision: store.compactRevision, tookMs });
    onFinished(tookMs);
    this.#startedMs = undefined;
    this.#reclaim();
  }

  /** The database frees the space in the background, in its own threads. Only one such run is active at a time. */
  #reclaim(): void {
    this.#reclaimsAgain = this.#reclaiming;
    if (this.#reclaiming) return;
    this.#reclaiming = true;
    this.#options.medium
      .reclaim()
      .then(() => {
        this.#reclaiming = false;
        if (this.#reclaimsAgain) this.#reclaim();
      })
      .catch(this.#options.onError);
  }
}
