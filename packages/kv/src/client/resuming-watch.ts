/**
 * A watch that outlives its streams. When a stream breaks, or its member no longer serves, the
 * watch goes on at the next endpoint with the first revision that it has not delivered.
 */
import { type Clock, sleep, type Timer } from "@sagong/base";
import { type Channel, RpcError, StatusCode } from "@sagong/rpc";
import {
  FilterType,
  WatchCreateRequest,
  WatchProgressRequest,
  type WatchResponse,
  WatchService,
} from "../gen/rpc.ts";
import { type Endpoints, REQUIRE_LEADER } from "./endpoints.ts";
import { CompactedError, type StoreWatch, type WatchBatch, type WatchSpec } from "./etcd-client.ts";
import { asEtcdError, isTransient } from "./etcd-error.ts";
import { FragmentAssembler } from "./fragments.ts";

const RETRY_MS = 100;
/** A stream that has delivered within this time is kept, even if a probe fails. */
const FLOWING_MS = 1_000;

/** The reason why this side has ended a stream. */
type Interruption = "moved" | RpcError;

export class ResumingWatch implements StoreWatch {
  readonly #spec: WatchSpec;
  readonly #endpoints: Endpoints;
  readonly #clock: Clock;
  readonly #batches: AsyncGenerator<WatchBatch>;
  /** The first revision to deliver. 0 until the member has named it. */
  #next: number;
  /** Sends a progress request on the current stream. Undefined if there is none. */
  #ask: (() => void) | undefined;
  #isProgressWanted = false;
  /** Set from a failure until a member is known to serve. */
  #givesUpAtMs: number | undefined;

  constructor(spec: WatchSpec, endpoints: Endpoints, clock: Clock) {
    this.#spec = spec;
    this.#endpoints = endpoints;
    this.#clock = clock;
    this.#next = spec.startRevision ?? 0;
    this.#batches = this.#follow();
  }

  [Symbol.asyncIterator](): AsyncIterator<WatchBatch> {
    return this.#batches;
  }

  requestProgress(): void {
    if (this.#ask) this.#ask();
    else this.#isProgressWanted = true;
  }

  async *#follow(): AsyncGenerator<WatchBatch> {
    const { signal, leaderWaitMs = Infinity } = this.#spec;
    while (!signal?.aborted) {
      const channel = this.#endpoints.current;
      const stream = this.#open(channel);
      const fragments = new FragmentAssembler();
      try {
        await stream.create();
        for await (const response of stream.responses) {
          const batch = this.#batchOf(response, fragments);
          if (!batch) continue;
          stream.deliveredAtMs = this.#clock.monotonicMs();
          this.#givesUpAtMs = undefined;
          yield batch;
        }
      } catch (thrown) {
        if (signal?.aborted) return;
        if (stream.interruption === "moved") continue;
        const error = stream.interruption ?? thrown;
        if (!isTransient(error)) throw asEtcdError(error);
        this.#endpoints.leave(channel);
        const nowMs = this.#clock.monotonicMs();
        this.#givesUpAtMs ??= nowMs + leaderWaitMs;
        if (nowMs >= this.#givesUpAtMs) throw asEtcdError(error);
      } finally {
        stream.close();
      }
      await sleep(this.#clock, RETRY_MS, signal);
    }
  }

  #batchOf(response: WatchResponse, fragments: FragmentAssembler): WatchBatch | undefined {
    const { header, compactRevision, canceled, cancelReason } = response;
    if (compactRevision > 0) throw new CompactedError(compactRevision, header, this.#next);
    if (canceled)
      throw new RpcError(StatusCode.failedPrecondition, cancelReason || "watch canceled");
    const events = fragments.take(response);
    if (response.fragment && events.length === 0) return undefined;
    // The revision in etcd's header may be ahead of the events that a slow watch has received. Only
    // the events tell how far the watch has come.
    const revision = events.at(-1)?.kv?.modRevision ?? header?.revision ?? 0;
    if (response.created) {
      // Remembers the start revision, so that a reconnect does not skip any changes.
      this.#next ||= revision + 1;
      return undefined;
    }
    this.#next = Math.max(this.#next, this.#spec.repeatsLast ? revision : revision + 1);
    return { revision, events, header };
  }

  #open(channel: Channel): WatchStream {
    const { signal, leaderWaitMs } = this.#spec;
    const options = { metadata: REQUIRE_LEADER, ...(signal && { signal }) };
    const call = channel.duplex(WatchService.methods.watch, options);
    const interrupt = (why: Interruption): void => {
      stream.interruption ??= why;
      call.cancel();
    };
    let recheck: Timer | undefined;
    const onProbe = (failure: RpcError | undefined): void => {
      recheck?.cancel();
      if (!failure) return void (this.#givesUpAtMs = undefined);
      // On a slow link, the probe's answer waits behind the events. So the stream stays while they flow.
      const leftMs = stream.deliveredAtMs + FLOWING_MS - this.#clock.monotonicMs();
      if (leftMs < 1) interrupt(failure);
      else recheck = this.#clock.schedule(leftMs, () => onProbe(failure));
    };
    const stops = [this.#endpoints.onPreferred(() => interrupt("moved"))];
    if (leaderWaitMs !== undefined) stops.push(this.#endpoints.probeOf(channel).listen(onProbe));
    const stream: WatchStream = {
      responses: call.responses,
      interruption: undefined,
      deliveredAtMs: Number.NEGATIVE_INFINITY,
      create: async () => {
        await call.send({ requestUnion: { kind: "createRequest", value: this.#request() } });
        this.#ask = () => {
          const value = WatchProgressRequest.create();
          // A broken stream reports the error to its reader, which opens another one.
          call.send({ requestUnion: { kind: "progressRequest", value } }).catch(() => {});
        };
        if (this.#isProgressWanted) this.#ask();
        this.#isProgressWanted = false;
      },
      close: () => {
        signal?.removeEventListener("abort", stream.close);
        for (const stop of stops) stop();
        recheck?.cancel();
        this.#ask = undefined;
        call.cancel();
      },
    };
    // A reader that has stopped reading never lets the generator close the stream.
    signal?.addEventListener("abort", stream.close);
    return stream;
  }

  #request(): WatchCreateRequest {
    const { key, rangeEnd, prevKv, omitsPuts, progressNotify, fragment } = this.#spec;
    return WatchCreateRequest.create({
      key,
      ...(rangeEnd ? { rangeEnd } : {}),
      startRevision: this.#next,
      prevKv: prevKv ?? false,
      filters: omitsPuts ? [FilterType.NOPUT] : [],
      progressNotify: progressNotify ?? false,
      fragment: fragment ?? false,
    });
  }
}

interface WatchStream {
  readonly responses: AsyncIterable<WatchResponse>;
  interruption: Interruption | undefined;
  deliveredAtMs: number;
  create(): Promise<void>;
  readonly close: () => void;
}
