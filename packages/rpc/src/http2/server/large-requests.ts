/**
 * Lets the large unary requests of one connection arrive a few at a time. Clients interleave their
 * requests, so a flood would fill the memory with requests of which none is complete.
 *
 * L1 the socket is always read. Only the windows of single streams make a request wait, so small
 *    requests, streams and cancellations pass.
 * L2 the windows are narrow only while too much is announced, or while a handler holds requests back.
 * L3 waiting requests continue in the order of their arrival.
 */
import type { Timer } from "@sagong/base";
import type { StreamHost } from "./stream-user.ts";

/** The windows become narrow when the incomplete requests have announced this size. */
const ANNOUNCED_BYTES_MAX = 16 * 1024 * 1024;
/** Minimum time for which they stay narrow. Each change is a SETTINGS frame, and clients limit their rate. */
const NARROW_MS = 500;

export class LargeRequests {
  readonly #host: Pick<StreamHost, "connection" | "clock" | "wake">;
  /** Sizes of the incomplete requests by stream: those that narrow windows stop, and the others. */
  readonly #waiting = new Map<number, number>();
  readonly #admitted = new Map<number, number>();
  #waitingBytes = 0;
  #admittedBytes = 0;
  #holds = 0;
  /** Set while the windows are narrow. */
  #timer: Timer | undefined;

  constructor(host: Pick<StreamHost, "connection" | "clock" | "wake">) {
    this.#host = host;
  }

  /** Counts a request whose size is known and whose end is missing. */
  add(streamId: number, bytes: number): void {
    this.#waiting.set(streamId, bytes);
    if (this.#waitingBytes > ANNOUNCED_BYTES_MAX) this.#narrow();
    this.#waitingBytes += bytes;
    this.#admit();
  }

  /** Forgets a request that is complete or has failed. */
  delete(streamId: number): void {
    this.#waitingBytes -= this.#waiting.get(streamId) ?? 0;
    this.#admittedBytes -= this.#admitted.get(streamId) ?? 0;
    if (this.#admitted.delete(streamId)) this.#admit();
    else this.#waiting.delete(streamId);
  }

  /** Admits no further request until the returned function is called. */
  hold(): () => void {
    this.#holds++;
    this.#narrow();
    return () => {
      this.#holds--;
      this.#admit();
    };
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #narrow(): void {
    if (this.#timer || this.#host.connection.isClosed) return;
    this.#host.connection.setNarrowWindows(true);
    this.#host.wake();
    this.#scheduleWidening();
  }

  #scheduleWidening(): void {
    this.#timer = this.#host.clock.schedule(NARROW_MS, () => {
      if (this.#holds > 0 || this.#waiting.size > 0) return this.#scheduleWidening();
      this.#timer = undefined;
      this.#host.connection.setNarrowWindows(false);
      this.#host.wake();
    });
  }

  #admit(): void {
    if (!this.#timer || this.#holds > 0) return;
    const { connection } = this.#host;
    for (const [streamId, bytes] of this.#waiting) {
      // The connection's window is what the link can carry at once.
      if (this.#admittedBytes >= connection.windowBytes) return;
      this.#waiting.delete(streamId);
      this.#waitingBytes -= bytes;
      this.#admitted.set(streamId, bytes);
      this.#admittedBytes += bytes;
      connection.keepFlowing(streamId, bytes);
      this.#host.wake();
    }
  }
}
