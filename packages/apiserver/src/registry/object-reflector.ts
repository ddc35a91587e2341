/**
 * Reports all objects of a kind to a listener. Existing objects come first. Every change follows,
 * exactly once and in order. Deletions during a watch interruption are also reported.
 */
import { keyOf, keyText, type KubeObject, type ObjectKey, type Pause } from "@sagong/api";
import { type Clock, sleep } from "@sagong/base";
import type { CachedObject } from "../storage/cached-object.ts";
import type { CacheWatch, WatchCache } from "../storage/watch-cache.ts";

/** `object` is in the stored form, and undefined if it was deleted. */
export type ObjectListener = (key: ObjectKey, object: KubeObject | undefined) => void;

const RETRY_MS = 100;

export class ObjectReflector {
  readonly #cache: WatchCache;
  readonly #listener: ObjectListener;
  readonly #clock: Clock;
  readonly #pause: Pause;
  readonly #closing = new AbortController();
  /** Callers that wait in `catchUp()`. */
  readonly #waiters = new Set<() => void>();
  #known = new Map<string, ObjectKey>();
  #watch: CacheWatch | undefined;
  /** The version up to which every change has been reported. */
  #reportedVersion = 0;
  #resolveReady: () => void = () => {};
  /**
   * Resolves when all existing objects have been reported. Never resolves if the reflector closes
   * first.
   */
  readonly ready: Promise<void> = new Promise((resolve) => {
    this.#resolveReady = resolve;
  });
  readonly #done: Promise<void>;

  constructor(cache: WatchCache, listener: ObjectListener, clock: Clock, pause: Pause) {
    this.#pause = pause;
    this.#cache = cache;
    this.#listener = listener;
    this.#clock = clock;
    this.#done = this.#run();
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    this.#watch?.stop();
    await this.#done;
    this.#wakeWaiters();
  }

  /**
   * Resolves when the listener has caught up with the store's current state, provided that the
   * store is reachable.
   */
  async catchUp(): Promise<void> {
    await this.#cache.catchUp();
    const { version } = this.#cache;
    while (this.#reportedVersion < version && !this.#closing.signal.aborted) {
      await new Promise<void>((resolve) => {
        this.#waiters.add(resolve);
        this.#watch?.wake();
      });
    }
  }

  #wakeWaiters(): void {
    const waiters = [...this.#waiters];
    this.#waiters.clear();
    for (const wake of waiters) wake();
  }

  async #run(): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted) {
      // After an interruption, the next watch begins with all existing objects. The cache reports
      // errors of the store.
      await this.#watchCache().catch(() => {});
      await sleep(this.#clock, RETRY_MS, signal);
    }
  }

  async #watchCache(): Promise<void> {
    const watch = await this.#cache.watch(undefined);
    this.#watch = watch;
    if (this.#closing.signal.aborted) return watch.stop();
    await this.#replaceAll(watch.initial.splice(0));
    this.#reportedVersion = watch.version;
    this.#resolveReady();
    for (;;) {
      this.#wakeWaiters();
      const { changes, version } = await watch.next();
      for (const { now, deleted } of changes) this.#notify(now.readOnce(), deleted);
      this.#reportedVersion = version;
    }
  }

  async #replaceAll(initial: readonly CachedObject[]): Promise<void> {
    const before = this.#known;
    this.#known = new Map();
    for (const one of initial) {
      const paused = this.#pause();
      if (paused) await paused;
      const object = one.readOnce();
      this.#notify(object, false);
      before.delete(keyText(keyOf(object)));
    }
    for (const key of before.values()) this.#listener(key, undefined);
  }

  #notify(object: KubeObject, isGone: boolean): void {
    const key = keyOf(object);
    if (isGone) this.#known.delete(keyText(key));
    else this.#known.set(keyText(key), key);
    this.#listener(key, isGone ? undefined : object);
  }
}
