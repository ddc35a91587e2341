/**
 * A local copy of a range. It loads the range and then follows it with a watch. After a failure it
 * first tries to catch up with a new watch, and loads the range again if that fails, too.
 *
 * M1 between two turns, the copy equals the range at `revision`.
 * M2 `revision` never decreases.
 *
 * Progress reports of watches are not used: etcd 3.4 sends them ahead of their events.
 */
import type { Clock } from "@sagong/base";
import { RpcError, StatusCode } from "@sagong/rpc";
import { type EtcdClient, type Event, SortOrder, SortTarget } from "../client/index.ts";
import type { CallOptions } from "./call-options.ts";
import type { Codec } from "./codec.ts";
import type { Entry } from "./entry.ts";
import { boundsOf, type KeyRange } from "./key-range.ts";
import { anySignal, keepTrying, notify, type RecoveryOptions } from "./recovery.ts";
import type { StoreClient } from "./store-client.ts";
import { type Change, changesOf, LEADER_WAIT_MS } from "./watch.ts";

/**
 * A local copy of a range, as a map from keys to values. It changes by whole transactions, never
 * goes back, and recovers from outages by itself. It shows one state of the store until your
 * code awaits something.
 */
export interface Mirror<Value = string> extends ReadonlyMap<string, Value>, Disposable {
  /** The copy equals the range at this revision. */
  readonly revision: number;
  /**
   * False from the moment that a failure is noticed until the copy has caught up, and after
   * `stop()`. The copy then keeps its last state. A silent member is noticed within three seconds.
   */
  readonly isCurrent: boolean;
  /** A key with its value, revisions and lease; undefined if the key does not exist. */
  entry(key: string): Entry<Value> | undefined;
  /** Resolves when the copy has every write that had succeeded before the call. */
  sync(options?: CallOptions): Promise<void>;
  stop(): void;
}

/** Options of `mirror()`. */
export interface MirrorOptions<Value = string> extends RecoveryOptions {
  /**
   * Called whenever the copy has changed, and for the first load. Changes have their `previous`
   * entry. Several transactions may appear as one, so use `watch()` to see every change.
   */
  readonly onChange?:
    | ((changes: readonly Change<Value>[], mirror: Mirror<Value>) => void)
    | undefined;
}

export interface MirrorDependencies<Value> {
  readonly store: Pick<StoreClient<Value>, "list" | "scan">;
  readonly client: EtcdClient;
  readonly codec: Codec<Value>;
  readonly clock: Clock;
  /** Aborted when the client is closed. */
  readonly closed: AbortSignal;
}

/** Identifies the state of a range without its keys and values. */
interface RangeSummary {
  readonly revision: number;
  readonly count: number;
  /** The highest `modRevision` of the keys. */
  readonly lastPut: number;
}

/** A larger range is loaded in pages. */
const ONE_READ_KEYS = 1_000;

export class RangeMirror<Value> extends Map<string, Value> implements Mirror<Value> {
  readonly #range: KeyRange;
  readonly #options: MirrorOptions<Value>;
  readonly #dependencies: MirrorDependencies<Value>;
  readonly #entries = new Map<string, Entry<Value>>();
  readonly #stop = new AbortController();
  readonly #ended: AbortSignal;
  /** Called after each change of the copy. */
  readonly #waiters = new Set<() => void>();
  #revision = 0;
  #isCurrent = false;
  /** The state that a new watch has to reach. If the watch fails before, the range is loaded again. */
  #target: RangeSummary | undefined;

  constructor(
    range: KeyRange,
    options: MirrorOptions<Value>,
    dependencies: MirrorDependencies<Value>,
  ) {
    super();
    this.#range = range;
    this.#options = options;
    this.#dependencies = dependencies;
    this.#ended = anySignal(this.#stop.signal, dependencies.closed, options.signal);
  }

  /** Resolves after the first load. Rejects if that fails. */
  async start(): Promise<this> {
    await this.#load();
    const { onError } = this.#options;
    void keepTrying(this.#dependencies.clock, { signal: this.#ended, onError }, () =>
      this.#follow(),
    );
    return this;
  }

  get revision(): number {
    return this.#revision;
  }

  get isCurrent(): boolean {
    return this.#isCurrent && !this.#ended.aborted;
  }

  entry(key: string): Entry<Value> | undefined {
    return this.#entries.get(key);
  }

  async sync({ signal, timeoutMs = LEADER_WAIT_MS }: CallOptions = {}): Promise<void> {
    const { clock } = this.#dependencies;
    const ended = anySignal(signal, this.#ended);
    ended.throwIfAborted();
    const deadlineMs = clock.monotonicMs() + timeoutMs;
    const summary = await this.#summarize({ signal: ended, timeoutMs });
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const check = (): void => {
      if (ended.aborted) reject(ended.reason);
      else if (this.#isCurrent && this.#tryAdvance(summary)) resolve();
    };
    const timer = clock.schedule(Math.max(0, deadlineMs - clock.monotonicMs()), () => {
      const text = `The mirror is at revision ${this.#revision} after ${timeoutMs} ms, expected ${summary.revision}`;
      reject(new RpcError(StatusCode.deadlineExceeded, text));
    });
    this.#waiters.add(check);
    ended.addEventListener("abort", check);
    check();
    await promise.finally(() => {
      timer.cancel();
      this.#waiters.delete(check);
      ended.removeEventListener("abort", check);
    });
  }

  stop(): void {
    this.#stop.abort(new Error("the mirror was stopped"));
  }

  [Symbol.dispose](): void {
    this.stop();
  }

  async #follow(): Promise<void> {
    const signal = this.#ended;
    try {
      if (this.#target) await this.#load();
      else if (!this.#isCurrent) {
        this.#target = await this.#summarize({ signal });
        this.#refuseOlder(this.#target.revision);
        this.#onAdvance();
      }
      // Repeats the last revision, because old etcds lose a deletion at the compacted revision.
      const spec = { ...boundsOf(this.#range), startRevision: this.#revision, fragment: true };
      const watch = this.#dependencies.client.watch({ ...spec, signal, leaderWaitMs: 0 });
      for await (const { events } of watch) {
        for (const [revision, group] of Map.groupBy(events, ({ kv }) => kv?.modRevision ?? 0)) {
          if (revision > this.#revision) this.#apply(revision, this.#changesOf(group));
        }
      }
    } finally {
      this.#isCurrent = false;
    }
  }

  async #load(): Promise<void> {
    const { store } = this.#dependencies;
    const signal = this.#ended;
    const first = await store.list(this.#range, { limit: ONE_READ_KEYS, signal });
    const { revision } = first;
    this.#refuseOlder(revision);
    const entries = first.more ? store.scan(this.#range, { revision, signal }) : first.entries;
    const gone = new Map(this.#entries);
    const changes: Change<Value>[] = [];
    for await (const entry of entries) {
      const { key, value, modRevision } = entry;
      const previous = gone.get(key);
      gone.delete(key);
      if (previous?.modRevision === modRevision) continue;
      changes.push({ type: "put", key, value, revision: modRevision, entry, previous });
    }
    for (const [key, previous] of gone) {
      changes.push({ type: "delete", key, value: undefined, revision, entry: undefined, previous });
    }
    this.#target = { revision, count: 0, lastPut: revision };
    this.#apply(revision, changes);
  }

  /** Decodes all values first, so that a bad one leaves no half of a transaction. */
  #changesOf(events: readonly Event[]): readonly Change<Value>[] {
    const changes = [...changesOf(events, this.#dependencies.codec)];
    return changes.map((change) => ({ ...change, previous: this.#entries.get(change.key) }));
  }

  #apply(revision: number, changes: readonly Change<Value>[]): void {
    if (this.#ended.aborted) return;
    const isFirst = this.#revision === 0;
    for (const { key, entry } of changes) {
      if (entry) {
        this.#entries.set(key, entry);
        this.set(key, entry.value);
      } else {
        this.#entries.delete(key);
        this.delete(key);
      }
    }
    this.#revision = revision;
    this.#onAdvance();
    if (changes.length > 0 || isFirst) notify(this.#options.onChange, changes, this);
  }

  #onAdvance(): void {
    if (this.#target && this.#tryAdvance(this.#target)) {
      this.#target = undefined;
      this.#isCurrent = true;
    }
    for (const check of this.#waiters) check();
  }

  /**
   * Moves on to the summary's revision if the copy has that state. After the last put, only
   * deletions can be missing, and the number of keys shows them.
   */
  #tryAdvance({ revision, count, lastPut }: RangeSummary): boolean {
    const isEqual = this.#revision >= lastPut && this.#entries.size === count;
    if (isEqual) this.#revision = Math.max(this.#revision, revision);
    return this.#revision >= revision;
  }

  async #summarize(options: CallOptions): Promise<RangeSummary> {
    const newest = { sortTarget: SortTarget.MOD, sortOrder: SortOrder.DESCEND, limit: 1 };
    const request = { ...boundsOf(this.#range), ...newest, keysOnly: true };
    const { header, count, kvs } = await this.#dependencies.client.range(request, options);
    return { revision: header?.revision ?? 0, count, lastPut: kvs[0]?.modRevision ?? 0 };
  }

  /** Stops the mirror if the store has gone back, because its revisions now mean other states. */
  #refuseOlder(revision: number): void {
    if (revision >= this.#revision) return;
    const error = new Error(
      `The mirror has stopped: the store is at revision ${revision}, expected ${this.#revision} or later. Was it restored from a backup?`,
    );
    this.#stop.abort(error);
    notify(this.#options.onError, error);
    throw error;
  }
}
