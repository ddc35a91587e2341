/**
 * One watch stream: the watches of its client by id, and the responses to the client. It implements
 * all rules of etcd that concern the stream (ids, order of responses, progress, fragments). The
 * watchable store decides which watcher gets which event.
 *
 * WS1 the `created` response is queued before the watcher exists, so it comes before all its
 *     events. Create requests are answered in the order of their arrival.
 * WS2 events, cancellations and progress of one stream are sent in the order in which they
 *     happened, because there is only one queue. So a progress response is never ahead of events
 *     (etcd #15220).
 * WS3 events are refused while too much data waits for the client or in the whole member. The
 *     watcher then lags behind and catches up later. Responses to the client's own requests are
 *     always accepted. They are limited at their source: no further request is read in the meantime
 *     (`waitForRoom`).
 */
import type { Clock, Counter, Random, Timer } from "@sagong/base";
import { compareBytes, randomBelow } from "@sagong/base";
import { type EncodedMessage, Outbox } from "@sagong/rpc";
import type { GuardedKeys } from "../apply/guarded-keys.ts";
import { StoreError } from "../errors/store-error.ts";
import {
  FilterType,
  type ResponseHeader,
  type WatchCreateRequest,
  type WatchRequest,
  WatchResponse,
} from "../gen/rpc.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import { type KeyRange, keyRange } from "../mvcc/key-range.ts";
import type { EventBlock } from "../watch/event-block.ts";
import type { WatchableStore } from "../watch/watchable-store.ts";
import { Watcher, type WatcherOptions, type WatchSink } from "../watch/watcher.ts";
import { statusText } from "./status-codes.ts";
import type { WatchBudget } from "./watch-budget.ts";
import { watchIdField, type WatchResponses } from "./watch-response.ts";

export interface WatchSessionDependencies {
  readonly watchable: WatchableStore;
  readonly revision: () => number;
  readonly header: (revision: number) => ResponseHeader;
  readonly responses: WatchResponses;
  /** Limits the waiting responses of all streams together. */
  readonly budget: WatchBudget;
  /** Called when a watcher may lag behind and must catch up. */
  readonly wakeCatchUp: () => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly progressNotifyIntervalMs: number;
  /** The size at which the events of a response are split if the client has requested fragments. */
  readonly fragmentBytes: number;
  /** The keys that the client may not access. Undefined if there are none. */
  readonly closed?: GuardedKeys | undefined;
  /**
   * The oldest revision that the client may watch. Set only if it can be later than the store's
   * oldest revision.
   */
  readonly oldestRevision?: (() => number) | undefined;
  /** Returns the reason why the client may not watch these keys, or undefined if it may. */
  readonly refusalOf?: (range: Pick<WatchCreateRequest, "key" | "rangeEnd">) => string | undefined;
  /** Counts the events that are sent. */
  readonly events?: Counter;
  /** Called when the stream has ended for any reason. */
  readonly onClosed?: (session: WatchSession) => void;
}

interface WatchOptions extends WatcherOptions {
  readonly id: number;
  readonly requestedStart: number;
  readonly progressNotify: boolean;
  readonly fragment: boolean;
}

class Watch extends Watcher {
  readonly id: number;
  readonly idField: Uint8Array;
  /**
   * The start revision from the client. 0 means the next revision. No progress is reported before
   * it (etcd #20221).
   */
  readonly requestedStart: number;
  readonly progressNotify: boolean;
  readonly fragment: boolean;
  /** Whether an event was sent since the progress timer last checked. */
  active = false;

  constructor(options: WatchOptions) {
    super(options);
    this.id = options.id;
    this.idField = watchIdField(options.id);
    this.requestedStart = options.requestedStart;
    this.progressNotify = options.progressNotify;
    this.fragment = options.fragment;
  }
}

/** In etcd, this id means "no watch" or "all watches of this stream". */
const NO_WATCH = -1;
/** Maximum number of watches of one stream. Each one needs memory until the stream ends. */
const WATCHES_MAX = 100_000;
/** Maximum size of the responses that wait for a slow client. */
const WAITING_BYTES_MAX = 16 * 1024 * 1024;
/** Maximum number of waiting responses. They share their events, but each has its own head. */
const WAITING_RESPONSES_MAX = 16_384;

export class WatchSession implements WatchSink {
  /** The queue of responses. It ends with the stream. */
  readonly outbox: Outbox<WatchResponse>;
  readonly #dependencies: WatchSessionDependencies;
  readonly #watches = new Map<number, Watch>();
  /**
   * Ids of watches that were ended by a compaction. As in etcd, such an id remains in use until the
   * client cancels the watch.
   */
  readonly #compacted = new Set<number>();
  /** Events that were accepted in this turn. */
  #taken: EncodedMessage[] = [];
  #takenBytes = 0;
  /** Size of the waiting responses that was last reported to the member's budget. */
  #countedBytes = 0;
  #nextId = 0;
  #closed = false;
  #progressTimer: Timer | undefined;
  #isProgressWanted = false;
  #onRoom: (() => void) | undefined;

  constructor(dependencies: WatchSessionDependencies) {
    this.#dependencies = dependencies;
    this.outbox = new Outbox({
      onRoom: () => this.#onRoomAvailable(),
      onClosed: () => this.#close(),
    });
  }

  get watchCount(): number {
    return this.#watches.size;
  }

  /** Number of watches that lag behind. */
  get slowCount(): number {
    let count = 0;
    for (const watch of this.#watches.values()) {
      if (!this.#dependencies.watchable.isNearlySynced(watch)) count++;
    }
    return count;
  }

  handle({ requestUnion }: WatchRequest): void {
    if (this.#closed) return;
    switch (requestUnion?.kind) {
      case "createRequest":
        return this.#create(requestUnion.value);
      case "cancelRequest":
        return this.#cancel(requestUnion.value.watchId);
      case "progressRequest":
        return this.#handleProgressRequest();
      case undefined:
        return; // An empty request is ignored, as in etcd.
    }
  }

  /** Resolves when there is room for more responses, or when the stream has ended. */
  async waitForRoom(): Promise<void> {
    while (this.isFull && !this.#closed) {
      await new Promise<void>((resolve) => {
        this.#onRoom = resolve;
      });
    }
  }

  // ── For the watchable store ──────────────────────────────────────────────────────────────────

  get isFull(): boolean {
    const { outbox } = this;
    const bytes = outbox.waitingBytes + this.#takenBytes;
    if (bytes === 0) return false;
    return (
      bytes >= WAITING_BYTES_MAX ||
      outbox.waitingCount + this.#taken.length >= WAITING_RESPONSES_MAX ||
      this.#dependencies.budget.isSpent
    );
  }

  offer(watcher: Watcher, block: EventBlock): boolean {
    if (this.isFull) return false;
    const watch = watcher as Watch; // A session creates only watchers of this type.
    watch.active = true;
    this.#dependencies.events?.increment(block.changes.length);
    const { responses, fragmentBytes } = this.#dependencies;
    if (watch.fragment && block.bytes.length > fragmentBytes) {
      const parts = responses.fragmentsOf(block, { watch, bytesMax: fragmentBytes });
      for (const part of parts) this.#take(part);
    } else {
      this.#take(responses.of(block, watch));
    }
    return true;
  }

  flush(): void {
    if (this.#taken.length === 0) return;
    const taken = this.#taken;
    this.#taken = [];
    this.#takenBytes = 0;
    this.outbox.send(taken);
    this.#dependencies.responses.release();
    this.#updateBudget();
  }

  onCompacted(watcher: Watcher, compactRevision: number): void {
    this.#removeWatch(watcher as Watch); // A session creates only watchers of this type.
    this.#endCompacted((watcher as Watch).id, compactRevision);
  }

  #removeWatch({ id, range }: Watch): void {
    if (this.#watches.delete(id)) this.#dependencies.budget.countWatch(range, -1);
  }

  #endCompacted(watchId: number, compactRevision: number): void {
    this.#reserveCompactedId(watchId);
    // Clients recognise this case by its compact_revision, its empty reason, and the missing
    // revision in its header.
    const header = this.#dependencies.header(0);
    this.#queueResponse(WatchResponse.create({ header, watchId, canceled: true, compactRevision }));
  }

  // ── Requests ─────────────────────────────────────────────────────────────────────────────────

  #create(request: WatchCreateRequest): void {
    const { revision, watchable } = this.#dependencies;
    const refusal = this.#validateCreate(request);
    if (refusal !== undefined) {
      this.#send(NO_WATCH, { created: true, canceled: true, cancelReason: refusal });
      return;
    }
    const id = request.watchId === 0 ? this.#nextFreeId() : request.watchId;
    this.#send(id, { created: true });
    const start = request.startRevision > 0 ? request.startRevision : revision() + 1;
    const oldest = request.startRevision > 0 ? (this.#dependencies.oldestRevision?.() ?? 0) : 0;
    if (start < oldest) return this.#endCompacted(id, oldest);
    const { prevKv, progressNotify, fragment, filters, rangeEnd } = request;
    const watch = new Watch({
      id,
      range: rangeOf(request),
      startRevision: start,
      prevKv,
      noPut: filters.includes(FilterType.NOPUT),
      noDelete: filters.includes(FilterType.NODELETE),
      hidden: this.#dependencies.closed?.hiddenRangeFor({ key: keyOf(request.key), rangeEnd }),
      sink: this,
      requestedStart: Math.max(0, request.startRevision),
      progressNotify,
      fragment,
    });
    this.#watches.set(id, watch);
    this.#dependencies.budget.countWatch(watch.range, 1);
    watchable.create(watch);
    if (progressNotify) this.#startProgressTimer();
    if (start <= revision()) this.#dependencies.wakeCatchUp();
  }

  /**
   * Returns etcd's text if the watch is refused, otherwise undefined. If there are several reasons,
   * returns the one that etcd finds first.
   */
  #validateCreate(request: WatchCreateRequest): string | undefined {
    const { key, rangeEnd, watchId } = request;
    if (request.startRevision < 0) return new StoreError("compacted").message;
    const { closed, refusalOf } = this.#dependencies;
    const asked = { key: keyOf(key), rangeEnd };
    if (closed?.names(asked)) return statusText(new StoreError("permissionDenied"));
    const refusal = refusalOf?.(asked);
    if (refusal !== undefined) return refusal;
    const open = rangeEnd.length === 1 && rangeEnd[0] === 0;
    if (rangeEnd.length > 0 && !open && compareBytes(keyOf(key), rangeEnd) >= 0) {
      return "mvcc: watcher range is empty";
    }
    if (watchId !== 0 && this.#isIdInUse(watchId)) {
      return "mvcc: duplicate watch ID provided on the WatchStream";
    }
    if (this.#watches.size >= WATCHES_MAX) {
      return `too many watches on this stream, expected at most ${WATCHES_MAX}`;
    }
    return this.#dependencies.budget.refusal();
  }

  #nextFreeId(): number {
    while (this.#isIdInUse(this.#nextId)) this.#nextId++;
    return this.#nextId++;
  }

  #isIdInUse(id: number): boolean {
    return this.#watches.has(id) || this.#compacted.has(id);
  }

  #reserveCompactedId(id: number): void {
    const [oldest] = this.#compacted;
    if (this.#compacted.size >= WATCHES_MAX && oldest !== undefined) this.#compacted.delete(oldest);
    this.#compacted.add(id);
  }

  #cancel(id: number): void {
    // The end of this watch was already reported. A second response could be mistaken for the end
    // of the next watch with this id.
    this.#compacted.delete(id);
    const watch = this.#watches.get(id);
    // The member may have cancelled the watch in the meantime. etcd sends no response in this case,
    // either.
    if (!watch) return;
    this.#removeWatch(watch);
    this.#dependencies.watchable.cancel(watch);
    this.#send(id, { canceled: true });
  }

  /**
   * Handles a WatchProgressRequest. Sends one response for the whole stream, but only if every
   * watch has caught up.
   */
  #handleProgressRequest(): void {
    if (this.#watches.size === 0 || this.#isProgressWanted) return;
    const { watchable, revision } = this.#dependencies;
    for (const watch of this.#watches.values()) {
      if (revision() < watch.requestedStart || !watchable.isNearlySynced(watch)) return;
    }
    // Events that are being delivered must be sent first. The situation may change in the meantime.
    this.#isProgressWanted = true;
    watchable.whenSynced(() => {
      this.#isProgressWanted = false;
      if (this.#closed) return;
      for (const watch of this.#watches.values()) if (!this.#isSynced(watch)) return;
      this.#send(NO_WATCH, {});
    });
  }

  #isSynced(watch: Watch): boolean {
    const { watchable, revision } = this.#dependencies;
    return revision() >= watch.requestedStart && watchable.isSynced(watch);
  }

  #send(watchId: number, fields: Partial<WatchResponse>): void {
    const header = this.#dependencies.header(this.#dependencies.revision());
    this.#queueResponse(WatchResponse.create({ ...fields, header, watchId }));
  }

  /** Queues the response behind the accepted events, so that they are sent together. */
  #queueResponse(response: WatchResponse): void {
    this.flush();
    this.outbox.send([response]);
    this.#updateBudget();
  }

  #take(response: EncodedMessage): void {
    this.#taken.push(response);
    this.#takenBytes += response.byteLength;
  }

  /** Reports the size of the waiting responses to the budget. */
  #updateBudget(): void {
    const bytes = this.outbox.waitingBytes;
    if (bytes === this.#countedBytes) return;
    this.#dependencies.budget.add(bytes - this.#countedBytes);
    this.#countedBytes = bytes;
  }

  #onRoomAvailable(): void {
    this.#updateBudget();
    this.#onRoom?.();
    this.#onRoom = undefined;
    if (this.#dependencies.watchable.hasUnsynced) this.#dependencies.wakeCatchUp();
  }

  #close(): void {
    this.#closed = true;
    this.#progressTimer?.cancel();
    this.#taken = [];
    this.#takenBytes = 0;
    this.#dependencies.budget.add(-this.#countedBytes);
    this.#countedBytes = 0;
    for (const watch of this.#watches.values()) {
      this.#removeWatch(watch);
      this.#dependencies.watchable.cancel(watch);
    }
    this.#onRoom?.();
    this.#dependencies.onClosed?.(this);
  }

  /**
   * There is one timer per stream. Up to a tenth of the interval is added, so that not all streams
   * send at the same time.
   */
  #startProgressTimer(): void {
    const { clock, random, progressNotifyIntervalMs } = this.#dependencies;
    const jitterMs = randomBelow(random, Math.max(1, Math.floor(progressNotifyIntervalMs / 10)));
    this.#progressTimer ??= clock.schedule(progressNotifyIntervalMs + jitterMs, () => {
      this.#progressTimer = undefined;
      this.#notifyProgress();
    });
  }

  #notifyProgress(): void {
    let wanted = false;
    for (const [id, watch] of this.#watches) {
      if (!watch.progressNotify) continue;
      wanted = true;
      const quiet = !watch.active;
      watch.active = false;
      if (quiet && this.#isSynced(watch)) this.#send(id, {});
    }
    if (wanted) this.#startProgressTimer();
  }
}

/** In etcd, an empty key means the first possible key. */
function keyOf(key: Uint8Array): Uint8Array {
  return key.length === 0 ? new Uint8Array(1) : key;
}

function rangeOf({ key, rangeEnd }: WatchCreateRequest): KeyRange {
  return keyRange(toBinaryString(keyOf(key)), toBinaryString(rangeEnd));
}
