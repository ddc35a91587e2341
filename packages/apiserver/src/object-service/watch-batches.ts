/**
 * Sends a back-end watch in batches. Events that are ready at the same time form one message. The
 * buffer is limited, and the back-end watch waits while the buffer is full. This lets the back end
 * notice slow clients and disconnect them.
 */
import type { KubeObject, WatchEvent } from "@sagong/api";
import { ObjectEvent, ObjectEventType, WatchObjectsBatch } from "@sagong/api/gen/grpc/object";
import type { Counter } from "@sagong/base";
import { toNameBytes, toObjectBytes } from "@sagong/client/grpc";
import type { RpcError } from "@sagong/rpc";

/** Limits for one message. One more object may be included, however large it is. */
const MAX_BATCH_EVENTS = 500;
const MAX_BATCH_BYTES = 1024 * 1024;

export interface WatchBatchesOptions {
  readonly signal: AbortSignal;
  /**
   * Whether the client caches the objects. Delete events then contain only the object's identity.
   */
  readonly keepsObjects?: boolean;
  /** Encodes an object. Default: each watch encodes it again. */
  readonly encode?: (object: KubeObject) => Uint8Array;
  /** Counts the events that were sent. */
  readonly sent?: Counter | undefined;
  /** Called once after the back end's watch has ended. */
  readonly onEnd: () => void;
  /** Converts an error of the back end for the client. */
  readonly refusal: (error: unknown) => RpcError;
}

type StartWatch = (
  signal: AbortSignal,
) => AsyncIterable<WatchEvent> | Promise<AsyncIterable<WatchEvent>>;

/** Can be iterated only once. `return()` ends the back end's watch immediately, even while it is waiting. */
export class WatchBatches implements AsyncIterableIterator<WatchObjectsBatch> {
  readonly #abort: AbortController;
  readonly #options: WatchBatchesOptions;
  #events: ObjectEvent[] = [];
  #bytes = 0;
  #state: "beginning" | "following" | "ended" = "beginning";
  #hasEnded = false;
  #error: RpcError | undefined;
  #wakeReader: () => void = () => {};
  #wakePump: () => void = () => {};

  /** Starts the watch. */
  constructor(start: StartWatch, options: WatchBatchesOptions) {
    this.#abort = new AbortController();
    this.#options = options;
    const { signal } = options;
    const stop = (): void => this.#stop();
    if (signal.aborted) stop();
    signal.addEventListener("abort", stop, { once: true });
    void this.#pump(start).finally(() => signal.removeEventListener("abort", stop));
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async next(): Promise<IteratorResult<WatchObjectsBatch>> {
    if (this.#state === "beginning") {
      this.#state = "following";
      return { done: false, value: WatchObjectsBatch.create() };
    }
    if (this.#events.length === 0 && !this.#hasEnded) {
      await new Promise<void>((resolve) => {
        this.#wakeReader = resolve;
      });
      // Events of the same event loop turn are sent in one message.
      await new Promise<void>((resolve) => setImmediate(resolve));
    }
    if (this.#state === "ended") return { done: true, value: undefined };
    if (this.#events.length > 0) return { done: false, value: this.#takeBatch() };
    this.#state = "ended";
    if (this.#error) throw this.#error;
    return { done: true, value: undefined };
  }

  async return(): Promise<IteratorResult<WatchObjectsBatch>> {
    this.#state = "ended";
    this.#stop();
    return { done: true, value: undefined };
  }

  #stop(): void {
    this.#abort.abort(new Error("the watch ended"));
    this.#wakePump();
  }

  #takeBatch(): WatchObjectsBatch {
    const events = this.#events;
    this.#events = [];
    this.#bytes = 0;
    this.#options.sent?.increment(events.length);
    this.#wakePump();
    return WatchObjectsBatch.create({ events });
  }

  /** Never rejects: errors of the back end are thrown to the reader, after all events. */
  async #pump(start: StartWatch): Promise<void> {
    const { signal } = this.#abort;
    const { encode = toObjectBytes } = this.#options;
    try {
      for await (const { type, object } of await start(signal)) {
        const isNamed = type === "DELETED" && this.#options.keepsObjects;
        const bytes = isNamed ? toNameBytes(object) : encode(object);
        this.#events.push(ObjectEvent.create({ type: ObjectEventType[type], object: bytes }));
        this.#bytes += bytes.length;
        this.#wakeReader();
        while (this.#isFull() && !signal.aborted) {
          await new Promise<void>((resolve) => {
            this.#wakePump = resolve;
          });
        }
        if (signal.aborted) break;
      }
    } catch (error) {
      this.#error = this.#options.refusal(error);
    } finally {
      this.#hasEnded = true;
      this.#wakeReader();
      this.#options.onEnd();
    }
  }

  #isFull(): boolean {
    return this.#events.length >= MAX_BATCH_EVENTS || this.#bytes >= MAX_BATCH_BYTES;
  }
}
