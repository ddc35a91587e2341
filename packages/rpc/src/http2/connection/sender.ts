/**
 * The sending half of a connection: decides which frames can be written now. Frames go directly to
 * the writer while both windows are open and the socket keeps up. Otherwise data waits in its
 * stream's queue, and the streams wait in a line. Each of them sends one frame per turn. The cost
 * of a turn does not depend on the length of the line: a peer may open its window byte by byte
 * while thousands of streams wait.
 *
 * Field blocks are encoded when they are written, so that the HPACK encoder sees them in the order
 * in which they are sent.
 *
 * S1. A stream with queued data is in the line, or its own window is closed. A stream that only has
 * to be ended waits in `#endings`, because that needs no window.
 * S2. `outputBytesMax` is exceeded by at most one frame, not counting headers and control frames.
 */
import { DEFAULT_FRAME_BYTES, DEFAULT_WINDOW, WINDOW_MAX } from "../frames/frame.ts";
import type { FrameWriter } from "../frames/frame-writer.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import { HpackEncoder } from "../hpack/hpack-encoder.ts";
import type { Stream } from "./stream.ts";

export interface SenderLimits {
  readonly outputBytesMax: number;
  readonly queuedBytesMax: number;
}

export interface SenderEvents {
  /** Called after the stream's last frame was written. */
  ended(stream: Stream): void;
  writable(stream: Stream): void;
  /** Called after a DATA frame was written. */
  worked(): void;
}

export interface HeaderOptions {
  readonly endStream: boolean;
  /** Whether the list never changes and is sent often. Its encoded block is then cached. */
  readonly isShared?: boolean;
  /** More fields, for this section only. */
  readonly ownFields?: readonly HeaderField[] | undefined;
}

const NO_BYTES: Uint8Array = new Uint8Array(0);
/**
 * The array is compacted after this many slots at its front are unused. Keeps the cost per turn
 * constant.
 */
const GONE_MAX = 256;

export class Sender {
  readonly #writer: FrameWriter;
  readonly #limits: SenderLimits;
  readonly #events: SenderEvents;
  readonly #encoder = new HpackEncoder();
  /** The streams that wait for the connection's window. The one at `#first` is next. */
  #line: Stream[] = [];
  #first = 0;
  #endings: Stream[] = [];
  #window = DEFAULT_WINDOW;
  /** The peer's SETTINGS_INITIAL_WINDOW_SIZE and SETTINGS_MAX_FRAME_SIZE. */
  #initialWindow = DEFAULT_WINDOW;
  #frameBytesMax = DEFAULT_FRAME_BYTES;

  constructor(
    limits: SenderLimits,
    { writer, events }: { readonly writer: FrameWriter; readonly events: SenderEvents },
  ) {
    this.#limits = limits;
    this.#writer = writer;
    this.#events = events;
  }

  get initialWindow(): number {
    return this.#initialWindow;
  }

  get isOutputFull(): boolean {
    return this.#writer.pendingBytes >= this.#limits.outputBytesMax;
  }

  set frameBytesMax(bytes: number) {
    this.#frameBytesMax = bytes;
  }

  limitTable(bytes: number): void {
    this.#encoder.limitTable(bytes);
  }

  /** Writes HEADERS, which are not subject to flow control. */
  headers(stream: Stream, fields: readonly HeaderField[], options: HeaderOptions): void {
    const { endStream, isShared = false, ownFields } = options;
    const block = isShared
      ? this.#encoder.encodeShared(fields, ownFields)
      : this.#encoder.encode(fields);
    this.#writer.headers(stream.id, block, { endStream, frameBytesMax: this.#frameBytesMax });
    stream.hasLocalHead = true;
    if (endStream) this.#events.ended(stream);
  }

  /** Sends data. Returns false if the writer should wait for the stream's `writable` event. */
  data(stream: Stream, data: Uint8Array): boolean {
    if (this.#fitsNow(stream, data.length)) {
      this.#write(stream, data, false);
    } else if (data.length > 0) {
      stream.queue.push(data);
      stream.queuedBytes += data.length;
      if (this.#isSendQueueEmpty() && !this.isOutputFull) this.#writeDataFrame(stream);
      this.#enqueueIfReady(stream);
      this.pump();
    }
    // Stays true until `writable` is emitted, even if the writer continues without waiting.
    if (stream.queuedBytes >= this.#limits.queuedBytesMax) stream.isWaitedFor = true;
    return !stream.isWaitedFor;
  }

  /** Sends the last data of a stream and ends it. */
  dataAndEnd(stream: Stream, data: Uint8Array): void {
    if (this.#fitsNow(stream, data.length)) return this.#write(stream, data, true);
    if (data.length === 0) return this.end(stream, { kind: "data" });
    stream.ending = { kind: "data" };
    this.data(stream, data);
  }

  /** Ends the stream after its queued data. */
  end(stream: Stream, ending: NonNullable<Stream["ending"]>): void {
    stream.ending = ending;
    if (stream.queue.length === 0 && !this.isOutputFull) return this.#writeEnding(stream);
    this.#enqueueIfReady(stream);
    this.pump();
  }

  /** Drops everything that a closed stream had to send. */
  forget(stream: Stream): void {
    if (stream.queue.length > 0) stream.queue.length = 0; // Most streams have an empty queue.
    stream.queuedBytes = 0;
    stream.ending = undefined;
    if (!stream.isInLine) return;
    this.#line = this.#line.filter((other, i) => i >= this.#first && other !== stream);
    this.#first = 0;
    this.#endings = this.#endings.filter((other) => other !== stream);
    stream.isInLine = false;
  }

  /** Writes as much as the windows and the socket allow, with one frame per stream in turn. */
  pump(): void {
    while (this.#endings.length > 0 && !this.isOutputFull) {
      const ending = this.#endings;
      this.#endings = [];
      for (const stream of ending) {
        stream.isInLine = false;
        if (this.isOutputFull) this.#enqueueIfReady(stream);
        else this.#writeEnding(stream);
      }
    }
    while (this.#window > 0 && !this.isOutputFull) {
      const stream = this.#takeFirst();
      if (stream === undefined) return;
      this.#writeDataFrame(stream);
      if (stream.queue.length > 0 || this.isOutputFull) this.#enqueueIfReady(stream);
      else this.#writeEnding(stream);
    }
  }

  /** Enlarges the connection's window. Returns false if it exceeds its maximum (§6.9.1). */
  growWindow(increment: number): boolean {
    this.#window += increment;
    return this.#window <= WINDOW_MAX;
  }

  /** Like `widen`, for a stream's window. */
  growStreamWindow(stream: Stream, increment: number): boolean {
    stream.sendWindow += increment;
    this.#enqueueIfReady(stream);
    return stream.sendWindow <= WINDOW_MAX;
  }

  /** Applies the peer's SETTINGS_INITIAL_WINDOW_SIZE, which changes the windows of all streams (§6.9.2). */
  resizeWindows(initialWindow: number, streams: Iterable<Stream>): boolean {
    const difference = initialWindow - this.#initialWindow;
    this.#initialWindow = initialWindow;
    let fits = true;
    for (const stream of streams) fits = this.growStreamWindow(stream, difference) && fits;
    return fits;
  }

  /** Whether `bytes` can be written now in one frame: no other data waits, and the windows are large enough. */
  #fitsNow(stream: Stream, bytes: number): boolean {
    return (
      stream.queue.length === 0 &&
      this.#isSendQueueEmpty() &&
      bytes > 0 &&
      bytes <= stream.sendWindow &&
      bytes <= this.#window &&
      bytes <= this.#frameBytesMax &&
      !this.isOutputFull
    );
  }

  #write(stream: Stream, data: Uint8Array, endStream: boolean): void {
    this.#writer.data(stream.id, data, { endStream });
    this.#window -= data.length;
    stream.sendWindow -= data.length;
    this.#events.worked();
    if (endStream) this.#events.ended(stream);
  }

  #isSendQueueEmpty(): boolean {
    return this.#first === this.#line.length;
  }

  #takeFirst(): Stream | undefined {
    const stream = this.#line[this.#first];
    if (stream === undefined) return undefined;
    stream.isInLine = false;
    this.#first++;
    if (this.#isSendQueueEmpty()) this.#line.length = 0;
    else if (this.#first === GONE_MAX) this.#line = this.#line.slice(GONE_MAX);
    else return stream;
    this.#first = 0;
    return stream;
  }

  /** Adds the stream to the line if it has something to send and its window is open. */
  #enqueueIfReady(stream: Stream): void {
    if (stream.isInLine) return;
    if (stream.queue.length > 0) {
      if (stream.sendWindow <= 0) return;
      this.#line.push(stream);
    } else {
      if (stream.ending === undefined) return;
      this.#endings.push(stream);
    }
    stream.isInLine = true;
  }

  /** Writes one frame of data if both windows are open. */
  #writeDataFrame(stream: Stream): void {
    const [data] = stream.queue;
    if (data === undefined) return;
    const bytes = Math.min(data.length, this.#frameBytesMax, this.#window, stream.sendWindow);
    if (bytes <= 0) return;
    const rest = data.length - bytes;
    if (rest > 0) stream.queue[0] = data.subarray(bytes);
    else stream.queue.shift();
    const endStream = stream.queue.length === 0 && stream.ending?.kind === "data";
    this.#writer.data(stream.id, rest > 0 ? data.subarray(0, bytes) : data, { endStream });
    this.#window -= bytes;
    stream.sendWindow -= bytes;
    stream.queuedBytes -= bytes;
    this.#events.worked();
    if (endStream) return this.#finish(stream);
    if (stream.isWaitedFor && stream.queuedBytes < this.#limits.queuedBytesMax / 2) {
      stream.isWaitedFor = false;
      this.#events.writable(stream);
    }
  }

  #writeEnding(stream: Stream): void {
    const { ending } = stream;
    if (ending === undefined) return;
    if (ending.kind === "trailers") {
      stream.ending = undefined;
      this.headers(stream, ending.fields, { endStream: true, isShared: ending.isShared });
      return;
    }
    // An empty frame needs no window (§6.9.1).
    this.#writer.data(stream.id, NO_BYTES, { endStream: true });
    this.#finish(stream);
  }

  #finish(stream: Stream): void {
    stream.ending = undefined;
    this.#events.ended(stream);
  }
}
