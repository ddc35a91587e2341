/**
 * One stream of watches on one member, with a recording of each watch. Responses are assigned to
 * the watch with their id, and responses with id -1 to all of them (in etcd: a progress
 * notification for the whole stream). The server chooses the ids, and answers creations in their
 * order.
 *
 * The stream ends when it breaks, when all of its watches are cancelled, or when nothing arrives
 * for too long although progress was requested: a connection that is dead on one side reports
 * nothing.
 */
import type { WatchCreateRequest, WatchRequest, WatchResponse } from "@sagong/kv/client";
import { WatchService } from "@sagong/kv/testing";
import { type DuplexCall, RpcError } from "@sagong/rpc";
import type { RecordedWatch } from "../history/recording.ts";
import { randomChance } from "./random-choices.ts";
import type { TrafficClient } from "./traffic-client.ts";

export interface WatchStreamOptions {
  readonly client: TrafficClient;
  readonly requests: readonly WatchCreateRequest[];
  /** Time for which the reader waits after each response. */
  readonly readDelayMs?: () => number;
  /** Interval of requests for progress. */
  readonly progressMs: number;
  readonly onResponse?: (watch: OpenWatch, response: WatchResponse) => void;
}

export interface OpenWatch {
  readonly request: WatchCreateRequest;
  readonly record: RecordedWatch;
  id: number | undefined;
  /** The revision in the header of the create response. Undefined until that response arrives. */
  createdRevision: number | undefined;
  /** The revision of the last bookmark: everything up to it was delivered. */
  bookmarkRevision: number;
  isCanceled: boolean;
}

/** Time without a response after which the stream ends. Longer than an election and a pause. */
const SILENCE_MS = 8_000;
/**
 * Interval between progress requests while clients are quiet. Must be shorter than `SILENCE_MS`,
 * because no other responses arrive then.
 */
const QUIET_PROGRESS_MS = 6_000;
/** Time that every reader needs per response while readers are slow. */
const SLOW_READER_MS = 2_000;
/** The share of streams that request progress immediately after their watches. */
const PROGRESS_AT_ONCE_SHARE = 0.3;
/** etcd's id for responses that concern the whole stream. */
const WHOLE_STREAM = -1;

export class WatchStream {
  readonly watches: readonly OpenWatch[];
  readonly #options: WatchStreamOptions;
  readonly #call: DuplexCall<WatchRequest, WatchResponse>;
  #heardMs: number;
  #isOver = false;

  constructor(options: WatchStreamOptions) {
    const { client, requests } = options;
    const { run } = client;
    this.#options = options;
    this.#heardMs = run.nowMs;
    this.#call = client.channel().duplex(WatchService.methods.watch);
    this.watches = requests.map((request) => ({
      request,
      record: run.recorder.watch(client.asking, request),
      id: undefined,
      createdRevision: undefined,
      bookmarkRevision: 0,
      isCanceled: false,
    }));
    run.openStreams.add(this);
  }

  /** Whether every live watch is known to have delivered everything up to `revision`. */
  hasReached(revision: number): boolean {
    return this.watches.every(
      ({ isCanceled, bookmarkRevision }) => isCanceled || bookmarkRevision >= revision,
    );
  }

  /** Resolves when the stream has ended. Rejects only with errors other than `RpcError`. */
  async read(): Promise<void> {
    const { client } = this.#options;
    for (const { request } of this.watches) this.#send({ kind: "createRequest", value: request });
    // Requested before the old events can have arrived (etcd #15220).
    if (randomChance(client.random, PROGRESS_AT_ONCE_SHARE)) this.requestProgress();
    this.#pollProgress();
    try {
      for await (const response of this.#call.responses) {
        this.#heardMs = client.run.nowMs;
        this.#take(response);
        if (this.watches.every(({ isCanceled }) => isCanceled)) break;
        // etcd ignores progress requests on a stream with a compacted watch.
        if (response.compactRevision > 0 && client.run.isHurried) break;
        const delayMs = this.#readDelayMs();
        if (delayMs > 0) await client.run.sleep(delayMs);
      }
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
    } finally {
      this.end();
    }
  }

  /** Marks all live watches as complete: nothing up to the run's last revision may be missing. */
  markWatchesComplete(): void {
    for (const { record, isCanceled } of this.watches) record.end({ reachedEnd: !isCanceled });
  }

  requestProgress(): void {
    this.#send({ kind: "progressRequest", value: {} });
  }

  cancel(watch: OpenWatch): void {
    if (watch.id !== undefined) {
      this.#send({ kind: "cancelRequest", value: { watchId: watch.id } });
    }
  }

  end(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#options.client.run.openStreams.delete(this);
    this.#call.cancel();
  }

  #readDelayMs(): number {
    const { run } = this.#options.client;
    if (run.isStopping) return 0;
    const delayMs = Math.min(this.#options.readDelayMs?.() ?? 0, run.waitMsMax);
    return run.nowMs < run.slowReadersUntilMs ? Math.max(delayMs, SLOW_READER_MS) : delayMs;
  }

  #take(response: WatchResponse): void {
    const { run } = this.#options.client;
    run.newestRevision = Math.max(run.newestRevision, response.header?.revision ?? 0);
    for (const watch of this.#findTargetWatches(response)) {
      watch.record.recordResponse(response);
      const { created, canceled, events, header } = response;
      if (created) watch.createdRevision = header?.revision;
      if (canceled) watch.isCanceled = true;
      if (!created && !canceled && events.length === 0) {
        watch.bookmarkRevision = Math.max(watch.bookmarkRevision, header?.revision ?? 0);
      }
      this.#options.onResponse?.(watch, response);
    }
  }

  #findTargetWatches({ created, watchId }: WatchResponse): readonly OpenWatch[] {
    if (created) {
      const next = this.watches.find(({ createdRevision }) => createdRevision === undefined);
      if (!next) return this.#reportUnrequested(`a watch of id ${watchId} was created`);
      next.id = watchId;
      return [next];
    }
    if (watchId === WHOLE_STREAM) return this.watches.filter((watch) => isLive(watch));
    const watch = this.watches.find(({ id }) => id === watchId);
    // Responses that were sent before a cancellation may still arrive (etcd acknowledges it after
    // them).
    return watch && !watch.isCanceled
      ? [watch]
      : this.#reportUnrequested(`id ${watchId} was addressed`);
  }

  #reportUnrequested(what: string): readonly OpenWatch[] {
    const { run, member, name } = this.#options.client;
    const text = `${member} answered on a watch stream of ${name} that ${what}: nobody asked`;
    run.violations.push({ guarantee: "watch-ids", text, atMs: run.nowMs });
    return [];
  }

  #send(requestUnion: WatchRequest["requestUnion"]): void {
    // The reader of a broken stream gets the error.
    this.#call.send({ requestUnion }).catch(() => {});
  }

  /** Requests progress regularly. A live stream always answers, so a missing answer shows that the stream is dead. */
  #pollProgress(): void {
    const { progressMs, client } = this.#options;
    const { run } = client;
    const isQuiet = run.quietMs > 0;
    run.surroundings.clock.schedule(isQuiet ? QUIET_PROGRESS_MS : progressMs, () => {
      if (this.#isOver) return;
      if (run.nowMs - this.#heardMs > SILENCE_MS) return this.end();
      this.requestProgress();
      this.#pollProgress();
    });
  }
}

function isLive({ createdRevision, isCanceled }: OpenWatch): boolean {
  return createdRevision !== undefined && !isCanceled;
}
