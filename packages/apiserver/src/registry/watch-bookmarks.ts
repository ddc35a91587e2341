/**
 * The bookmarks of one watch (KEP-956). A bookmark is an event that reports only the watch's
 * current version, so that the client's next watch can continue from there.
 */
import type { Clock, Timer } from "@sagong/base";
import { CachedObject } from "../storage/cached-object.ts";
import type { CacheWatch, WatchCache } from "../storage/watch-cache.ts";

/** Interval of bookmarks, as in kube-apiserver. */
const BOOKMARK_MS = 60_000;
const BOOKMARK_BEFORE_END_MS = 2_000;

export interface WatchBookmarksOptions {
  readonly clock: Clock;
  /** Woken when a bookmark is due. */
  readonly watch: CacheWatch;
  /** Time until the watch ends. */
  readonly timeoutMs: number;
}

/** The object of a BOOKMARK event, which contains only the version. */
export function createBookmark(version: number): CachedObject {
  return new CachedObject({ object: { metadata: {} }, version });
}

export class WatchBookmarks {
  readonly #clock: Clock;
  readonly #watch: CacheWatch;
  /** The last bookmark comes shortly before the end, so that the next watch has little to catch up on. */
  readonly #lastAtMs: number;
  #timer: Timer | undefined;
  #isDue = false;
  #isStopped = false;

  constructor({ clock, watch, timeoutMs }: WatchBookmarksOptions) {
    this.#clock = clock;
    this.#watch = watch;
    this.#lastAtMs = clock.monotonicMs() + timeoutMs - BOOKMARK_BEFORE_END_MS;
    this.#schedule();
  }

  /** Returns whether a bookmark is due, and clears that flag. */
  take(): boolean {
    const isDue = this.#isDue;
    this.#isDue = false;
    return isDue;
  }

  /**
   * Requests a bookmark as soon as the watch has reached the store's current version. A client that
   * resumes from an earlier version may be waiting for this bookmark.
   */
  async requestWhenCurrent(cache: WatchCache): Promise<void> {
    // If the store does not answer, the next regular bookmark is sufficient.
    const isCurrent = await cache.catchUp().catch(() => false);
    if (isCurrent && !this.#isStopped) this.#requestBookmark();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #schedule(): void {
    const leftMs = this.#lastAtMs - this.#clock.monotonicMs();
    if (leftMs <= 0) return;
    this.#timer = this.#clock.schedule(Math.min(BOOKMARK_MS, leftMs), () => {
      this.#requestBookmark();
      this.#schedule();
    });
  }

  #requestBookmark(): void {
    this.#isDue = true;
    this.#watch.wake();
  }
}
