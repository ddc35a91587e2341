/** Writers for the events of a watch. */
import type { Clock } from "@sagong/base";
import type { HttpResponse } from "@sagong/rpc";
import type { Parts, StreamMedia } from "./media/media.ts";

/** Maximum size of a write that combines several ready events. */
const MAX_WRITE_BYTES = 64 * 1024;

export interface WatchEventWriter {
  readonly hasBegun: boolean;
  /** Whether each event must be written separately, because each write becomes one message. */
  readonly sendsMessages: boolean;
  /** Tells the client that its watch has begun. */
  begin(): void;
  /** Adds an event. Returns undefined while little data is buffered, so that the caller need not wait. */
  add(event: Parts): Promise<void> | undefined;
  /** Resolves when the client can receive more data. */
  flush(): Promise<void>;
  end(): void;
}

export interface ResponseWriterOptions {
  readonly response: HttpResponse;
  readonly media: StreamMedia;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  /** Clients that read nothing for this time are disconnected. */
  readonly stallMs: number;
}

/** Combines events that are ready at the same time. Waits for a slow client, but no longer than the watch lasts. */
export class ResponseWriter implements WatchEventWriter {
  readonly #options: ResponseWriterOptions;
  #pending: Uint8Array[] = [];
  #pendingBytes = 0;
  readonly sendsMessages = false;
  hasBegun = false;

  constructor(options: ResponseWriterOptions) {
    this.#options = options;
  }

  begin(): void {
    if (this.hasBegun || this.#options.response.writableEnded) return;
    this.hasBegun = true;
    this.#options.response.setHeader("content-type", this.#options.media.streamContentType);
    this.#options.response.statusCode = 200;
    this.#options.response.flushHeaders();
  }

  add(event: Parts): Promise<void> | undefined {
    for (const part of event) {
      this.#pending.push(part);
      this.#pendingBytes += part.length;
    }
    return this.#pendingBytes > MAX_WRITE_BYTES ? this.flush() : undefined;
  }

  async flush(): Promise<void> {
    if (this.#options.response.writableEnded) return;
    this.begin();
    if (this.#pendingBytes === 0) return;
    const [only] = this.#pending;
    const isOne = this.#pending.length === 1 && only;
    const bytes = isOne ? only : Buffer.concat(this.#pending, this.#pendingBytes);
    this.#pending = [];
    this.#pendingBytes = 0;
    if (this.#options.response.write(bytes) || this.#options.signal.aborted) return;
    await this.#waitForDrain();
  }

  /**
   * Resolves when the client can receive more. Removes all its listeners, because a long watch
   * waits many times.
   */
  #waitForDrain(): Promise<void> {
    return new Promise((resolve) => {
      const done = (): void => {
        stall.cancel();
        this.#options.signal.removeEventListener("abort", done);
        resolve();
      };
      const stall = this.#options.clock.schedule(this.#options.stallMs, () => {
        this.#options.response.destroy();
        done();
      });
      void this.#options.response.drained().then(done);
      this.#options.signal.addEventListener("abort", done);
    });
  }

  end(): void {
    // Data that the client has not read by the end of the watch is dropped.
    if (this.#options.response.writableNeedDrain) this.#options.response.destroy();
    else this.#options.response.end();
  }
}
