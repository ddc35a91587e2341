/** Watches: a stream of key changes. */
import { type Clock, decodeUtf8, type Timer } from "@sagong/base";
import { CompactedError, type Event, EventType, type EtcdClient } from "../client/index.ts";
import type { Codec } from "./codec.ts";
import { type Entry, entryOf } from "./entry.ts";
import { boundsOf, type KeyRange } from "./key-range.ts";

/** One change of one key. */
export interface Change<Value = string> {
  readonly type: "put" | "delete";
  readonly key: string;
  /** The new value; undefined if the key was deleted. */
  readonly value: Value | undefined;
  /** Store revision of the change. */
  readonly revision: number;
  /** The new entry; undefined if the key was deleted. */
  readonly entry: Entry<Value> | undefined;
  /** The entry before the change. Undefined if there was none or the watch did not request it. */
  readonly previous: Entry<Value> | undefined;
}

/** Changes that a watch has missed, because the store was compacted before they were read. */
export interface LostChanges {
  /** First lost revision. */
  readonly from: number;
  /** Revision at which the watch continues. */
  readonly to: number;
}

/**
 * Yields every change from a given revision onward, in order and exactly once, even after lost
 * connections. To stop, use `break`, call `stop()` or abort the `signal` option. Without `onLost`,
 * throws `CompactedError` if the store was compacted before some changes were read. Throws
 * `RpcError` if no member has served it for ten seconds.
 */
export interface Watch<Value = string> extends AsyncIterable<Change<Value>>, Disposable {
  /**
   * The watch starts after this revision. No change is missed between a listing at this revision
   * and the watch.
   */
  readonly revision: number;
  stop(): void;
}

export interface WatchDependencies<Value> {
  readonly client: EtcdClient;
  readonly codec: Codec<Value>;
  readonly clock: Clock;
  /** Reads the store's current revision. */
  readonly readRevision: () => Promise<number>;
  readonly revision: number;
  readonly previous: boolean;
  readonly onLost: ((lost: LostChanges) => Promise<void> | void) | undefined;
  readonly signals: readonly AbortSignal[];
}

/** Time after which a watch fails if no member serves it. A call waits as long by default. */
export const LEADER_WAIT_MS = 10_000;
const PROGRESS_EVERY_MS = 50;

export class ChangeWatch<Value> implements Watch<Value> {
  readonly revision: number;
  readonly #range: KeyRange;
  readonly #dependencies: WatchDependencies<Value>;
  readonly #changes: AsyncGenerator<Change<Value>>;
  readonly #stop = new AbortController();

  constructor(range: KeyRange, dependencies: WatchDependencies<Value>) {
    this.revision = dependencies.revision;
    this.#range = range;
    this.#dependencies = dependencies;
    this.#changes = this.#watchWithRecovery();
  }

  [Symbol.asyncIterator](): AsyncIterator<Change<Value>> {
    return this.#changes;
  }

  stop(): void {
    this.#stop.abort(new Error("the watch was stopped"));
  }

  [Symbol.dispose](): void {
    this.stop();
  }

  async *#watchWithRecovery(): AsyncGenerator<Change<Value>> {
    const { onLost, signals, readRevision } = this.#dependencies;
    const signal = AbortSignal.any([this.#stop.signal, ...signals]);
    let next = this.revision + 1;
    let reloaded = 0;
    while (!signal.aborted) {
      try {
        // Each asynchronous generator adds promises to every change, so the inner one yields batches.
        for await (const changes of this.#watchFrom(next, reloaded, signal))
          for (const change of changes) yield change;
      } catch (error) {
        if (!(error instanceof CompactedError) || !onLost) throw error;
        next = error.compactRevision;
        await onLost({ from: error.wantedRevision, to: next });
        if (!signal.aborted) reloaded = await readRevision();
      }
    }
  }

  /**
   * The caller may already have the state of the revision `reloaded`. Up to there, only the last
   * change of each key is yielded.
   */
  async *#watchFrom(
    startRevision: number,
    reloaded: number,
    signal: AbortSignal,
  ): AsyncGenerator<Iterable<Change<Value>>> {
    const { client, clock, previous: prevKv, codec } = this.#dependencies;
    const spec = { ...boundsOf(this.#range), startRevision, prevKv, signal };
    const watch = client.watch({ ...spec, leaderWaitMs: LEADER_WAIT_MS });
    let last =
      reloaded >= startRevision ? new Map<string | Change<Value>, Change<Value>>() : undefined;
    let asking: Timer | undefined;
    // If the last revisions changed other keys, only a report of progress shows their end.
    const ask = (): void => {
      watch.requestProgress();
      asking = clock.schedule(PROGRESS_EVERY_MS, ask);
    };
    if (last) ask();
    try {
      for await (const { events, revision } of watch) {
        const changes = changesOf(events, codec);
        if (!last) yield changes;
        else {
          for (const one of changes) {
            // A map keeps a key's first position, and the order must be that of the last changes.
            if (one.revision <= reloaded) last.delete(one.key);
            last.set(one.revision > reloaded ? one : one.key, one);
          }
        }
        if (!last || revision < reloaded) continue;
        asking?.cancel();
        yield last.values();
        last = undefined;
      }
    } finally {
      asking?.cancel();
    }
  }
}

/** Decodes each value when it is read, so that the changes before a bad one arrive. */
export function* changesOf<Value>(
  events: readonly Event[],
  codec: Codec<Value>,
): Generator<Change<Value>> {
  for (const event of events) {
    const change = changeOf(event, codec);
    if (change) yield change;
  }
}

function changeOf<Value>(
  { type, kv, prevKv }: Event,
  codec: Codec<Value>,
): Change<Value> | undefined {
  if (!kv) return undefined; // etcd never sends an event without a key.
  const entry = type === EventType.DELETE ? undefined : entryOf(kv, codec);
  return {
    type: entry ? "put" : "delete",
    key: entry?.key ?? decodeUtf8(kv.key),
    value: entry?.value,
    revision: kv.modRevision,
    entry,
    previous: prevKv ? entryOf(prevKv, codec) : undefined,
  };
}
