/**
 * Receives snapshots from peers, one at a time. A snapshot may continue over a new
 * connection.
 *
 *     stream ──▶ the chunk that waits ──▶ the installer
 *
 * I1 only one chunk is buffered, so a sender is not faster than this member's disk.
 * I2 a stream that continues a snapshot replaces the previous stream, which may never notice that
 * it is broken.
 * I3 a snapshot whose rest does not arrive is refused after `GIVE_UP_MS`, or at once if another one
 * begins: a leader gives up the first snapshot before it sends a second one.
 */
import type { Clock, Timer } from "@sagong/base";
import { RpcError, StatusCode } from "@sagong/rpc";
import type { SnapshotChunk, SnapshotHeader, SnapshotResult } from "../gen/raft.ts";
import { GIVE_UP_MS } from "./outgoing-snapshot.ts";

/** Installs the bytes. Resolves when they are installed. */
type InstallSnapshot = (chunks: AsyncIterable<Uint8Array>) => Promise<void>;

/**
 * Number of bytes received between two confirmations. The sender buffers a few times this amount.
 */
const CONFIRM_BYTES = 1024 * 1024;

export class IncomingSnapshots {
  readonly #clock: Clock;
  #last: IncomingSnapshot | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Receives one stream. `chunks` begins after the header. Ends when the snapshot is installed. */
  async *receive(
    header: SnapshotHeader,
    chunks: AsyncIterable<SnapshotChunk>,
    install: InstallSnapshot,
  ): AsyncGenerator<SnapshotResult> {
    const { from, term, transfer, resumed } = header;
    if (!resumed) {
      if (this.#last?.isFromLaterTerm(term)) {
        throw new Error(`an image of a later term than ${term} is being received`);
      }
      await this.#abortLastSnapshot(`member ${from.toString(16)} sends a new image`);
      this.#last = new IncomingSnapshot(header, { clock: this.#clock, install });
    }
    const snapshot = this.#last?.is(header) ? this.#last : undefined;
    if (!snapshot) {
      const why = `image ${transfer} of term ${term} is no longer available, expected a new image`;
      throw new RpcError(StatusCode.notFound, why);
    }
    yield* snapshot.receive(chunks);
    yield { isProgress: false, receivedBytes: 0 };
  }

  async close(): Promise<void> {
    await this.#abortLastSnapshot("this member is closed");
  }

  async #abortLastSnapshot(why: string): Promise<void> {
    const last = this.#last;
    last?.fail(new Error(`the image is incomplete: ${why}`));
    await last?.installed.catch(() => {}); // Its own stream reports the error.
    if (this.#last === last) this.#last = undefined;
  }
}

class IncomingSnapshot {
  readonly installed: Promise<void>;
  readonly #header: SnapshotHeader;
  readonly #clock: Clock;
  #receivedBytes = 0;
  #waiting: Uint8Array | undefined;
  #isWhole = false;
  /** True once the snapshot is installed, was not needed or has failed. No more chunks are accepted then. */
  #isOver = false;
  #failure: { readonly error: unknown } | undefined;
  /** The number of the current stream. */
  #stream = 0;
  #stallTimer: Timer | undefined;
  /** Callbacks that wait for a change and then check again. */
  #waiters: (() => void)[] = [];

  constructor(
    header: SnapshotHeader,
    { clock, install }: { readonly clock: Clock; readonly install: InstallSnapshot },
  ) {
    this.#header = header;
    this.#clock = clock;
    this.installed = install(this.#chunks()).finally(() => {
      this.#isOver = true;
      this.#stallTimer?.cancel();
      this.#wakeWaiters();
    });
    // There may be no stream at this moment. The next stream gets the error.
    this.installed.catch(() => {});
  }

  is({ from, term, transfer }: SnapshotHeader): boolean {
    const own = this.#header;
    return own.from === from && own.term === term && own.transfer === transfer;
  }

  /** Whether the snapshot is still arriving, and comes from a leader of a later term than `term`. */
  isFromLaterTerm(term: number): boolean {
    return !this.#isOver && this.#header.term > term;
  }

  fail(error: unknown): void {
    this.#failure ??= { error };
    this.#wakeWaiters();
  }

  /**
   * Receives chunks. Reports the number of received bytes at the start and then from time to time.
   * Ends when the snapshot is installed.
   */
  async *receive(chunks: AsyncIterable<SnapshotChunk>): AsyncGenerator<SnapshotResult> {
    const stream = ++this.#stream;
    this.#wakeWaiters();
    this.#restartStallTimer();
    let confirmedBytes = this.#receivedBytes;
    yield { isProgress: true, receivedBytes: confirmedBytes };
    if (!this.#isWhole) {
      for await (const { data, last } of chunks) {
        if (data.length > 0) await this.#put(data, stream);
        if (last) this.#end(stream);
        if (last || this.#isOver) break;
        if (this.#receivedBytes - confirmedBytes < CONFIRM_BYTES) continue;
        confirmedBytes = this.#receivedBytes;
        yield { isProgress: true, receivedBytes: confirmedBytes };
      }
      if (!this.#isWhole && !this.#isOver)
        throw new Error("the stream ended before the image was complete");
    }
    await this.installed;
  }

  /** Resolves when the chunk is buffered, or is no longer needed. */
  async #put(data: Uint8Array, stream: number): Promise<void> {
    this.#stallTimer?.cancel(); // From here on the sender waits for this member.
    while (this.#waiting && !this.#isOver && stream === this.#stream) await this.#waitForChange();
    if (this.#isOver) return;
    this.#checkStream(stream);
    this.#waiting = data;
    this.#receivedBytes += data.length;
    this.#wakeWaiters();
    this.#restartStallTimer();
  }

  #end(stream: number): void {
    this.#checkStream(stream);
    this.#isWhole = true;
    this.#stallTimer?.cancel();
    this.#wakeWaiters();
  }

  #checkStream(stream: number): void {
    if (stream !== this.#stream) throw new Error("the image continues over another connection");
  }

  async *#chunks(): AsyncGenerator<Uint8Array> {
    for (;;) {
      while (!this.#waiting && !this.#isWhole && !this.#failure) await this.#waitForChange();
      if (this.#failure) throw this.#failure.error;
      const chunk = this.#waiting;
      if (!chunk) return;
      this.#waiting = undefined;
      this.#wakeWaiters();
      yield chunk;
    }
  }

  #restartStallTimer(): void {
    this.#stallTimer?.cancel();
    if (this.#isWhole || this.#isOver) return;
    this.#stallTimer = this.#clock.schedule(GIVE_UP_MS, () =>
      this.fail(new Error(`the rest of the image did not arrive within ${GIVE_UP_MS / 1_000} s`)),
    );
  }

  #waitForChange(): Promise<void> {
    return new Promise((resolve) => this.#waiters.push(resolve));
  }

  #wakeWaiters(): void {
    for (const wake of this.#waiters.splice(0)) wake();
  }
}
