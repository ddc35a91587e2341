/**
 * One watch stream of a program on one server. It sends one request after another and collects the
 * events of each watch.
 */
import { compareBytes, equalBytes } from "@sagong/base";
import { type Event, EventType } from "@sagong/kv/client";
import {
  FilterType,
  WatchCancelRequest,
  type WatchCreateRequest,
  WatchProgressRequest,
  type WatchRequest,
  type WatchResponse,
  WatchService,
} from "@sagong/kv/testing";
import { type CallOptions, type Channel, type DuplexCall, RpcError } from "@sagong/rpc";
import type { KeyRange } from "./kv-steps.ts";

/**
 * Time after which an answer counts as missing. It is a difference if only one server is silent.
 */
const LIMIT_MS = 10_000;

/** Revisions at which a key was put and then deleted. */
export interface WriteRevisions {
  readonly key: Uint8Array;
  readonly put: number;
  readonly deleted: number;
}

export interface WatchOutput {
  readonly watchId: number;
  readonly events: readonly Event[];
  /** The response that canceled the watch. */
  readonly end: WatchResponse | undefined;
}

export class WatchStream {
  readonly #call: DuplexCall<WatchRequest, WatchResponse>;
  /** Watches by id, including canceled ones. */
  readonly #watches = new Map<number, Watch>();
  /** Responses that do not belong to an existing watch. */
  readonly #answers: WatchResponse[] = [];
  /** Ids of watches that a compaction has ended and that the program has not canceled yet. */
  readonly #compacted = new Set<number>();
  readonly #waiting = new Set<() => void>();
  #creating: WatchCreateRequest | undefined;
  #refusal: string | undefined;

  constructor(channel: Channel, options: CallOptions) {
    this.#call = channel.duplex(WatchService.methods.watch, options);
    void this.#read();
  }

  /**
   * Requests of all watches that were open at the last report. That moment is used because servers
   * differ in how soon a watch ends.
   */
  get requests(): readonly WatchCreateRequest[] {
    return [...this.#watches.values()].map(({ request }) => request);
  }

  async create(request: WatchCreateRequest): Promise<unknown> {
    this.#creating = request;
    return await this.#sendAndAwaitAnswer({ kind: "createRequest", value: request });
  }

  /** Cancels a watch. Servers do not answer for an unknown id. */
  async cancel(watchId: number): Promise<unknown> {
    const watch = this.#watches.get(watchId);
    this.#compacted.delete(watchId);
    await this.#send({ kind: "cancelRequest", value: WatchCancelRequest.create({ watchId }) });
    if (watch) await this.#waitUntil(() => watch.end !== undefined);
    return this.#refusal;
  }

  /**
   * Requests progress. Servers do not answer if the stream has no watch. etcd also stays silent
   * while it still has a compacted watch, because it treats that watch as lagging.
   */
  async requestProgress(): Promise<unknown> {
    if (this.#watches.size === 0 || this.#compacted.size > 0) return undefined;
    return await this.#sendAndAwaitAnswer({
      kind: "progressRequest",
      value: WatchProgressRequest.create(),
    });
  }

  /** Resolves when each open watch has received the last of these writes or has ended. */
  async waitUntilCaughtUp(writes: readonly WriteRevisions[]): Promise<void> {
    for (const watch of this.#watches.values()) {
      // The last write that this watch sees. Its range may contain keys of other watches.
      const written = writes.findLast(({ key }) => isInRange(key, watch.request));
      const isPut = watch.request.filters.includes(FilterType.NODELETE);
      const type = isPut ? EventType.PUT : EventType.DELETE;
      const revision = isPut ? written?.put : written?.deleted;
      const isLast = (event: Event): boolean =>
        event.type === type &&
        event.kv?.modRevision === revision &&
        written !== undefined &&
        equalBytes(event.kv?.key ?? new Uint8Array(), written.key);
      await this.#waitUntil(() => watch.end !== undefined || watch.events.some(isLast));
    }
  }

  /** Resolves when each open watch has received an event of the revision or has ended. */
  async waitForRevision(revision: number): Promise<void> {
    for (const watch of this.#watches.values()) {
      const isThere = (): boolean => watch.events.at(-1)?.kv?.modRevision === revision;
      await this.#waitUntil(() => watch.end !== undefined || isThere());
    }
  }

  /** Events since the last call. Watches without events are included. */
  takeEvents(): readonly WatchOutput[] {
    return [...this.#watches].map(([watchId, watch]) => {
      const { end } = watch;
      const events = watch.events.splice(0);
      if (end) this.#watches.delete(watchId);
      return { watchId, events, end };
    });
  }

  close(): void {
    this.#call.cancel();
  }

  async #sendAndAwaitAnswer(request: NonNullable<WatchRequest["requestUnion"]>): Promise<unknown> {
    await this.#send(request);
    await this.#waitUntil(() => this.#answers.length > 0);
    return this.#answers.shift() ?? this.#refusal ?? "no answer";
  }

  async #send(requestUnion: NonNullable<WatchRequest["requestUnion"]>): Promise<void> {
    if (this.#refusal === undefined) await this.#call.send({ requestUnion });
  }

  async #read(): Promise<void> {
    try {
      for await (const response of this.#call.responses) this.#take(response);
      this.#refusal = "the server has ended the stream";
    } catch (error) {
      this.#refusal = error instanceof RpcError ? `${error.code} ${error.message}` : String(error);
    }
    this.#wake();
  }

  #take(response: WatchResponse): void {
    const watch = this.#watches.get(response.watchId);
    if (response.created && !response.canceled && this.#creating) {
      this.#watches.set(response.watchId, { request: this.#creating, events: [] });
    }
    if (response.compactRevision !== 0) this.#compacted.add(response.watchId);
    // Only etcd ends a compacted watch a second time when it is canceled.
    if (response.canceled && !response.created && !watch) return;
    if (response.created || !watch) this.#answers.push(response);
    else if (response.canceled) watch.end = response;
    else watch.events.push(...response.events);
    this.#wake();
  }

  #wake(): void {
    for (const look of this.#waiting) look();
  }

  /** Waits for a condition. Also resolves when the stream has ended or after a timeout. */
  #waitUntil(condition: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const done = (): void => {
        clearTimeout(timer);
        this.#waiting.delete(look);
        resolve();
      };
      const look = (): void => {
        if (condition() || this.#refusal !== undefined) done();
      };
      const timer = setTimeout(done, LIMIT_MS);
      this.#waiting.add(look);
      look();
    });
  }
}

export function isInRange(key: Uint8Array, { key: asked, rangeEnd }: KeyRange): boolean {
  // An empty key watches etcd's first key.
  const fromFirst = compareBytes(key, asked.length === 0 ? Uint8Array.of(0) : asked);
  if (rangeEnd.length === 0) return fromFirst === 0;
  const isOpen = rangeEnd.length === 1 && rangeEnd[0] === 0;
  return fromFirst >= 0 && (isOpen || compareBytes(key, rangeEnd) < 0);
}

interface Watch {
  readonly request: WatchCreateRequest;
  readonly events: Event[];
  /** The response that canceled the watch. */
  end?: WatchResponse;
}
