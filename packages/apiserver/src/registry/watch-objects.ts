/**
 * One client's watch of a resource: the selected changes from the watch cache, bookmarks, and the
 * end of the watch. Independent of HTTP and gRPC.
 *
 * W1 Events come in order of versions, each exactly once. A BOOKMARK comes after every event up to its
 *    version (KEP-956), so that a client that continues from it misses nothing.
 * W2 The watch ends normally if its time is over, its reader aborts or is too slow, or the server
 *    closes. It ends with an `ApiError` if the client must list everything again.
 */
import {
  apiVersionOf,
  INITIAL_EVENTS_END,
  type KubeObject,
  NO_PAUSE,
  type Pause,
  runWithPauses,
} from "@sagong/api";
import type { KindDefinition } from "@sagong/api/kinds";
import { type Clock, type Random, randomFraction, type Timer } from "@sagong/base";
import { CachedObject } from "../storage/cached-object.ts";
import { resourcePrefix } from "../storage/key-path.ts";
import { Memo } from "../storage/memo.ts";
import { fromStored, type ServedForm } from "../storage/stored-form.ts";
import type { CacheWatch, WatchCache } from "../storage/watch-cache.ts";
import type { CacheChange } from "../storage/watch-window.ts";
import { WatchStoppedError } from "../storage/watcher-group.ts";
import {
  findWatchedValue,
  type ListSelection,
  selectionCacheKey,
  type SelectionPredicate,
  selectionPredicate,
  selectItems,
  parseResourceVersion,
} from "./selection-predicate.ts";
import { createBookmark, WatchBookmarks } from "./watch-bookmarks.ts";

export interface WatchQuery extends ListSelection {
  readonly resourceVersion?: string | undefined;
  readonly sendInitialEvents?: boolean | undefined;
  readonly allowWatchBookmarks?: boolean | undefined;
  /** Default: 30 to 60 minutes at random, so that not all clients reconnect at the same time. */
  readonly timeoutSeconds?: number | undefined;
  readonly signal: AbortSignal;
}

export interface RegistryEvent {
  readonly type: "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK";
  /** The object in the stored form. A BOOKMARK contains only the version. */
  readonly stored: CachedObject;
  /** Whether this is the BOOKMARK after the initial events (KEP-3157). */
  readonly initialEnd?: boolean;
}

/** The event's object in the form that clients see. */
export function eventObject(
  kind: ServedForm,
  { type, stored, initialEnd }: RegistryEvent,
): KubeObject {
  if (type !== "BOOKMARK") return fromStored(kind, stored.readOnce());
  const annotations = initialEnd ? { annotations: { [INITIAL_EVENTS_END]: "true" } } : {};
  const metadata = { ...stored.object.metadata, ...annotations };
  return { kind: kind.kind, apiVersion: apiVersionOf(kind), metadata };
}

export interface WatchObjectsDependencies {
  readonly cache: WatchCache;
  readonly clock: Clock;
  readonly random: Random;
  /** Lets other requests run between steps. Default: a watch never pauses. */
  readonly pause?: Pause;
  /** Current version of the store. */
  readonly currentVersion: () => Promise<number>;
  /**
   * Rejects if the reader may not see objects at this old version. By default, every reader may see
   * them.
   */
  readonly checkVisible?: (version: number) => Promise<void>;
}

/** Maximum wait until the cache reaches a requested version. */
export const REACH_LIMIT_MS = 3_000;
const MIN_TIMEOUT_SECONDS = 1_800;
/** JavaScript timers are limited to 24 days, but clients may request any timeout. */
const MAX_TIMEOUT_SECONDS = 86_400;
/** Other requests get a turn after this many initial events. */
const INITIAL_GROUP_EVENTS = 500;

/** Cached events by selection. Watches with the same selection share them. */
const EVENTS = new Memo<readonly CacheChange[], readonly RegistryEvent[]>();

/**
 * Yields events in groups. Each group holds all events that are ready at the same time, and is
 * never empty.
 */
export async function* watchObjects(
  resource: KindDefinition,
  query: WatchQuery,
  dependencies: WatchObjectsDependencies,
): AsyncGenerator<readonly RegistryEvent[]> {
  const matches = selectionPredicate(resource, query);
  const name = selectionCacheKey(resource, query);
  const watch = await startCacheWatch(resource, query, dependencies);
  const end = new WatchStopper(watch, query, dependencies);
  const { clock, pause = NO_PAUSE } = dependencies;
  const bookmarks = query.allowWatchBookmarks
    ? new WatchBookmarks({ clock, watch, timeoutMs: end.timeoutMs })
    : undefined;
  try {
    const hasEnd = Boolean(query.sendInitialEvents && bookmarks);
    yield* initialEvents(watch, { matches, pause, hasEnd });
    const goesOn =
      !query.sendInitialEvents && parseResourceVersion(query.resourceVersion ?? "") > 0;
    if (goesOn) void bookmarks?.requestWhenCurrent(dependencies.cache);
    let checkFirst = goesOn ? dependencies.checkVisible : undefined;
    while (!end.isReached) {
      const { changes, version } = await watch.next();
      const events = EVENTS.of(changes, name, () =>
        changes.flatMap((change) => eventOf(change, matches) ?? []),
      );
      if (checkFirst && events[0]) {
        await checkFirst(events[0].stored.version);
        checkFirst = undefined;
      }
      // A watch may start at a future version. It gets no bookmark for an earlier one.
      if (bookmarks?.take() && version >= watch.version)
        yield [...events, { type: "BOOKMARK", stored: createBookmark(version) }];
      else if (events.length > 0) yield events;
    }
  } catch (error) {
    if (!(error instanceof WatchStoppedError)) throw error;
  } finally {
    bookmarks?.stop();
    end.cancel();
    watch.stop();
  }
}

/** A function of its own, so that a long watch does not keep its initial objects alive. */
async function* initialEvents(
  watch: CacheWatch,
  { matches, pause, hasEnd }: { matches: SelectionPredicate; pause: Pause; hasEnd: boolean },
): AsyncGenerator<readonly RegistryEvent[]> {
  const { items } = await runWithPauses(selectItems(watch.initial.splice(0), matches), pause);
  const events: RegistryEvent[] = items.map((stored) => ({ type: "ADDED", stored }));
  if (hasEnd)
    events.push({ type: "BOOKMARK", stored: createBookmark(watch.version), initialEnd: true });
  for (let at = 0; at < events.length; at += INITIAL_GROUP_EVENTS) {
    if (at > 0) await pause();
    yield events.slice(at, at + INITIAL_GROUP_EVENTS);
  }
}

async function startCacheWatch(
  resource: KindDefinition,
  query: WatchQuery,
  { cache, currentVersion }: WatchObjectsDependencies,
): Promise<CacheWatch> {
  const { sendInitialEvents, resourceVersion = "", namespace } = query;
  const prefix = namespace === undefined ? undefined : resourcePrefix(resource, namespace);
  const version = parseResourceVersion(resourceVersion);
  // Without a version, the watch must start from the most recent state. "0" accepts any state (API
  // concepts: semantics for watch). Initial events must be at least as new as requested. A watch
  // that resumes from a version does not wait for the cache.
  if (resourceVersion === "") await cache.waitForVersion(await currentVersion(), REACH_LIMIT_MS);
  else if (sendInitialEvents) await cache.waitForVersion(version, REACH_LIMIT_MS);
  const watched = findWatchedValue(resource, query);
  if (sendInitialEvents) return cache.watch(undefined, { prefix }, watched);
  if (version > 0) return cache.watch(version, undefined, watched);
  return sendInitialEvents === undefined
    ? cache.watch(undefined, { prefix }, watched)
    : cache.watchFromNow(watched);
}

function eventOf(
  { before, now, deleted }: CacheChange,
  matches: SelectionPredicate,
): RegistryEvent | undefined {
  const was = before !== undefined && matches(before);
  const is = !deleted && matches(now);
  if (is) return { type: was ? "MODIFIED" : "ADDED", stored: now };
  if (!was) return undefined;
  // An object that no longer matches is reported as deleted, with its last matching state and the
  // version of the change.
  return {
    type: "DELETED",
    stored: deleted ? now : new CachedObject({ object: before.readOnce(), version: now.version }),
  };
}

/** Stops the watch when its time is over or its reader aborts. */
class WatchStopper {
  readonly timeoutMs: number;
  readonly #signal: AbortSignal;
  readonly #stop: () => void;
  readonly #timeout: Timer;
  isReached = false;

  constructor(
    watch: CacheWatch,
    { signal, timeoutSeconds }: WatchQuery,
    { clock, random }: WatchObjectsDependencies,
  ) {
    this.#signal = signal;
    this.#stop = (): void => {
      this.isReached = true;
      watch.stop();
    };
    if (signal.aborted) this.#stop();
    signal.addEventListener("abort", this.#stop);
    const seconds = timeoutSeconds ?? MIN_TIMEOUT_SECONDS * (1 + randomFraction(random));
    this.timeoutMs = Math.min(seconds, MAX_TIMEOUT_SECONDS) * 1000;
    this.#timeout = clock.schedule(this.timeoutMs, this.#stop);
  }

  cancel(): void {
    this.#signal.removeEventListener("abort", this.#stop);
    this.#timeout.cancel();
  }
}
