/**
 * Sends a snapshot to a peer, over several connections if necessary. Unconfirmed chunks
 * are kept, so that the transfer can continue after a break, as long as the peer's process is the
 * same.
 *
 *     snapshot ──read──▶ window (sent, not confirmed) ──▶ stream ──▶ peer
 *                       ▲────────── received so far ───────────────┘
 *
 * O1 the snapshot is read once, in order, and at most `WINDOW_BYTES` ahead of the peer's
 * confirmations.
 * O2 a peer that is silent for `GIVE_UP_MS` is given up, because an open snapshot prevents files
 * from being removed.
 */
import { type Clock, delay } from "@sagong/base";
import { type DuplexCall, RpcError, StatusCode } from "@sagong/rpc";
import type { SnapshotChunk, SnapshotHeader, SnapshotResult } from "../gen/raft.ts";

export type SnapshotCall = DuplexCall<SnapshotChunk, SnapshotResult>;

interface OutgoingSnapshotOptions {
  readonly header: SnapshotHeader;
  readonly chunks: AsyncIterable<Uint8Array>;
  readonly clock: Clock;
  /** Opens a stream. Throws if the peer can no longer be reached at all. */
  readonly open: (signal: AbortSignal) => SnapshotCall;
  /** Called when a stream breaks. Not called for further attempts that the peer does not answer. */
  readonly onBreak: (error: unknown) => void;
}

/**
 * Maximum unconfirmed bytes. At most this much moves in one round trip, so it matches the largest
 * window of a stream. A slower link holds less, because its flow control stops the reads.
 */
export const WINDOW_BYTES: number = 16 * 1024 * 1024;
/** Milliseconds between attempts to continue. */
const RETRY_MS = 250;
/**
 * Give up on a peer after this many milliseconds of silence. This is long enough for a switch or a
 * firewall to restart.
 */
export const GIVE_UP_MS = 30_000;

/** Resolves when the peer has installed the snapshot. */
export async function sendSnapshot(
  options: OutgoingSnapshotOptions,
  signal: AbortSignal,
): Promise<void> {
  const snapshot = new OutgoingSnapshot(options);
  const stop = (): void => snapshot.abortTransfer(signal.reason);
  signal.addEventListener("abort", stop, { once: true });
  try {
    if (signal.aborted) stop();
    await snapshot.send();
  } finally {
    signal.removeEventListener("abort", stop);
    snapshot.close();
  }
}

class OutgoingSnapshot {
  readonly #options: OutgoingSnapshotOptions;
  readonly #source: AsyncIterator<Uint8Array>;
  readonly #ending = new AbortController();
  /** Chunks that are read and not confirmed. */
  #window: Uint8Array[] = [];
  #confirmedBytes = 0;
  #readBytes = 0;
  #isRead = false;
  #isBroken = false;
  /** The reason why the snapshot cannot be read. */
  #readFailure: { readonly error: unknown } | undefined;
  /** Wakes up the writer that waits for room. */
  #wake: () => void = () => {};
  #stallTimer: { cancel(): void } | undefined;

  constructor(options: OutgoingSnapshotOptions) {
    this.#options = options;
    this.#source = options.chunks[Symbol.asyncIterator]();
  }

  async send(): Promise<void> {
    const { clock, onBreak } = this.#options;
    for (let isResumed = false; ; isResumed = true) {
      // A retry does not restart a running timer. Only an answer from the peer does.
      if (!this.#stallTimer) this.#startStallTimer();
      try {
        return await this.#runStream(isResumed);
      } catch (error) {
        if (this.#readFailure) throw this.#readFailure.error;
        const { signal } = this.#ending;
        if (signal.aborted) throw signal.reason;
        // Any other error is the peer's answer. Either it refuses the snapshot, or it has lost the
        // snapshot's first part.
        if (!(error instanceof RpcError) || error.code !== StatusCode.unavailable) throw error;
        if (!this.#isBroken) onBreak(error);
        this.#isBroken = true;
        await delay(clock, RETRY_MS, signal);
      }
    }
  }

  abortTransfer(reason: unknown): void {
    this.#ending.abort(reason);
  }

  close(): void {
    this.#stallTimer?.cancel();
    void this.#source.return?.().catch(() => {}); // The code that opened the snapshot closes it.
  }

  /** Resolves or rejects when the stream has ended and no more data is written to it. */
  async #runStream(isResumed: boolean): Promise<void> {
    const call = this.#options.open(this.#ending.signal);
    const stream = { isOver: false };
    let writing: Promise<void> | undefined;
    try {
      const header = { ...this.#options.header, resumed: isResumed };
      const first = call.send({ header, data: new Uint8Array(0), last: false });
      first.catch(() => {}); // The responses then end, too, with the reason.
      // Only a resumed transfer must first learn how much the peer has.
      if (!isResumed) writing = this.#write(call, stream);
      for await (const { isProgress, receivedBytes } of call.responses) {
        if (!isProgress) return;
        this.#confirm(receivedBytes);
        writing ??= this.#write(call, stream);
      }
      throw new Error("the peer ended the stream without a result");
    } finally {
      stream.isOver = true;
      this.#wake();
      call.cancel();
      await writing;
    }
  }

  #confirm(receivedBytes: number): void {
    if (receivedBytes < this.#confirmedBytes || receivedBytes > this.#readBytes) {
      const [from, to] = [this.#confirmedBytes, this.#readBytes];
      throw new RangeError(`the peer has ${receivedBytes} bytes, expected ${from} to ${to}`);
    }
    let rest = receivedBytes - this.#confirmedBytes;
    while (rest > 0) {
      const [first] = this.#window as [Uint8Array]; // By the check above.
      if (first.length <= rest) this.#window.shift();
      else this.#window[0] = first.subarray(rest);
      rest -= Math.min(rest, first.length);
    }
    this.#confirmedBytes = receivedBytes;
    this.#isBroken = false;
    this.#wake();
    // Installing the snapshot has no time limit.
    this.#stallTimer?.cancel();
    this.#stallTimer = undefined;
    if (!this.#isRead || this.#window.length > 0) this.#startStallTimer();
  }

  /**
   * Sends the chunks that the peer does not have yet. Never rejects, because the responses report
   * why a stream has ended.
   */
  async #write(call: SnapshotCall, stream: { readonly isOver: boolean }): Promise<void> {
    const send = (data: Uint8Array, last = false): Promise<void> =>
      call.send({ header: undefined, data, last });
    try {
      // A copy, because the window loses chunks during the loop.
      const unconfirmed = this.#window.slice();
      for (const chunk of unconfirmed) await send(chunk);
      while (!stream.isOver) {
        const chunk = await this.#read();
        if (!chunk) {
          await send(new Uint8Array(0), true);
          return call.end();
        }
        await send(chunk);
        while (this.#readBytes - this.#confirmedBytes >= WINDOW_BYTES && !stream.isOver) {
          await new Promise<void>((resolve) => (this.#wake = resolve));
        }
      }
    } catch {
      call.cancel();
    }
  }

  async #read(): Promise<Uint8Array | undefined> {
    if (this.#isRead) return undefined;
    try {
      const { done, value } = await this.#source.next();
      if (done) this.#isRead = true;
      else {
        this.#window.push(value);
        this.#readBytes += value.length;
      }
      return value;
    } catch (error) {
      this.#readFailure = { error };
      throw error;
    }
  }

  #startStallTimer(): void {
    this.#stallTimer = this.#options.clock.schedule(GIVE_UP_MS, () =>
      this.abortTransfer(
        new Error(`the peer has not received any part of the image for ${GIVE_UP_MS / 1_000} s`),
      ),
    );
  }
}
