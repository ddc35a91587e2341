/**
 * Several streams over one connection with SPDY/3.1, for Kubernetes' exec, attach and port-forward,
 * as client or server. Each stream is a `Duplex` whose directions can be closed separately.
 *
 * This class owns the underlying connection. There are no additional buffers: writers wait for the
 * connection, and the connection pauses while a stream's buffer is full, because Kubernetes does not use
 * SPDY's flow control. Therefore a stream that is not read blocks the others, as in Kubernetes.
 */
import { Duplex } from "node:stream";
import type { Clock } from "@sagong/base";
import {
  dataFrame,
  type Frame,
  FrameReader,
  goawayFrame,
  openFrame,
  pingFrame,
  replyFrame,
  resetFrame,
} from "./frame.ts";
import { HeaderReader, type Headers, HeaderWriter } from "./header-block.ts";

export interface SpdyOptions {
  /** The side that has opened the connection is the client. Its streams have odd ids. */
  readonly role: "client" | "server";
  /** Decides whether to accept a stream that the peer opens. Default: accepts all streams. */
  readonly accepts?: (headers: Headers) => boolean;
  /** Receives the streams that the peer opens. If undefined, the peer may not open streams. */
  readonly onStream?: (stream: SpdyStream) => void;
  /** Called for each data frame in either direction. */
  readonly onActivity?: () => void;
}

/** Maximum number of streams. A forwarded connection needs two, a command at most five. */
const STREAMS_MAX = 512;
/** Buffer size of a stream. When it is full, the other streams wait for its reader. */
const STREAM_BYTES = 256 * 1024;
/** Maximum size of one write. */
const DATA_BYTES = 64 * 1024;
/** Time limit for the peer's reply to a new stream, as in client-go. */
const REPLY_MS = 30_000;

export class SpdyConnection {
  readonly #carrier: Duplex;
  readonly #options: SpdyOptions;
  readonly #frames = new FrameReader();
  readonly #headerReader = new HeaderReader();
  readonly #headerWriter = new HeaderWriter();
  readonly #streams = new Map<number, SpdyStream>();
  readonly #fullStreams = new Set<SpdyStream>();
  readonly #waiting: (() => void)[] = [];
  /** Ids of our streams that the peer has neither accepted nor refused. */
  readonly #unanswered = new Set<number>();
  #onAnswered = (): void => {};
  #answered: Promise<void> | undefined;
  #nextId: number;
  #lastPeerStreamId = 0;
  #nextPing: number;
  #isClosing = false;

  constructor(carrier: Duplex, options: SpdyOptions) {
    this.#carrier = carrier;
    this.#options = options;
    this.#nextId = options.role === "client" ? 1 : 2;
    this.#nextPing = this.#nextId;
    carrier.on("data", (chunk: Buffer) => this.#receive(chunk));
    carrier.on("drain", () => this.#wakeWriters());
    carrier.on("error", () => carrier.destroy()); // The other side has disconnected: `close` follows.
    carrier.once("end", () => carrier.end());
    carrier.once("close", () => {
      this.#isClosing = true;
      for (const stream of this.#streams.values()) stream.markReset();
      for (const id of this.#unanswered) this.#markAnswered(id);
      this.#wakeWriters();
    });
  }

  open(headers: Headers): SpdyStream {
    const stream = this.#add(this.#nextId, headers);
    this.#nextId += 2;
    if (!this.#carrier.destroyed) this.#unanswered.add(stream.id);
    this.#carrier.write(openFrame(stream.id, this.#headerWriter.write(headers)));
    return stream;
  }

  /**
   * Call it before leaving. If containerd cannot send its reply to a stream, it blocks that output of
   * the container forever, and never reports the container's exit.
   */
  waitForReplies(clock: Clock): Promise<void> {
    if (this.#unanswered.size === 0) return Promise.resolve();
    return (this.#answered ??= new Promise((resolve) => {
      const timer = clock.schedule(REPLY_MS, resolve);
      this.#onAnswered = () => {
        timer.cancel();
        resolve();
      };
    }));
  }

  #markAnswered(id: number): void {
    if (this.#unanswered.delete(id) && this.#unanswered.size === 0) this.#onAnswered();
  }

  /** Tests the connection. If it is broken, the write closes it. */
  ping(): void {
    if (this.#isClosing) return;
    this.#carrier.write(pingFrame(this.#nextPing));
    this.#nextPing = (this.#nextPing + 2) % 0x7fff_ffff;
  }

  /** Sends the remaining data, and closes the connection. */
  close(): void {
    if (this.#isClosing) return;
    this.#isClosing = true;
    this.#carrier.end(goawayFrame(this.#lastPeerStreamId));
    this.#carrier.resume(); // Reads the rest, so that the end is noticed even without a reader.
  }

  #receive(chunk: Buffer): void {
    try {
      for (const frame of this.#frames.read(chunk)) this.#take(frame);
    } catch {
      this.#carrier.destroy(); // Not SPDY, so the following data cannot be read either.
    }
  }

  #take(frame: Frame): void {
    switch (frame.type) {
      case "open":
        return this.#accept(frame.streamId, this.#headerReader.read(frame.headers), frame.isLast);
      case "reply":
      case "headers":
        this.#headerReader.read(frame.headers); // Its content is not needed, but later headers are compressed with it.
        this.#markAnswered(frame.streamId);
        if (frame.isLast) this.#streams.get(frame.streamId)?.finishReading();
        return;
      case "data":
        return this.#deliver(frame);
      case "reset":
        this.#markAnswered(frame.streamId);
        return this.#streams.get(frame.streamId)?.markReset();
      case "ping":
        // Answers pings of the other side. Its answers to our pings need no action.
        if (frame.id % 2 !== this.#nextPing % 2) this.#carrier.write(pingFrame(frame.id));
        return;
      case "goaway":
        return; // The other side opens no more streams, and closes the connection when it has finished.
    }
  }

  #accept(id: number, headers: Headers, isLast: boolean): void {
    const isTheirs = id % 2 !== this.#nextId % 2 && id > this.#lastPeerStreamId;
    if (!isTheirs) return void this.#carrier.write(resetFrame(id, "protocolError"));
    this.#lastPeerStreamId = id;
    const { onStream, accepts = () => true } = this.#options;
    const hasRoom = !this.#isClosing && this.#streams.size < STREAMS_MAX;
    if (!onStream || !hasRoom || !accepts(headers)) {
      return void this.#carrier.write(resetFrame(id, "refused"));
    }
    const stream = this.#add(id, headers);
    // The reply is sent first, because Kubernetes' clients drop a stream's data until they get the
    // reply.
    this.#carrier.write(replyFrame(id, this.#headerWriter.write(new Map())));
    if (isLast) stream.push(null);
    onStream(stream);
  }

  #deliver({ streamId, bytes, isLast }: Extract<Frame, { type: "data" }>): void {
    const stream = this.#streams.get(streamId);
    if (!stream) return; // The stream was closed by this side, so its remaining data is not needed.
    if (bytes.length > 0) {
      this.#options.onActivity?.();
      stream.beforeEmptyEnd = undefined;
      if (!stream.push(bytes) && !isLast) {
        this.#fullStreams.add(stream);
        this.#carrier.pause();
      }
    }
    if (isLast) stream.finishReading();
  }

  #add(id: number, headers: Headers): SpdyStream {
    const stream: SpdyStream = new SpdyStream(id, headers, {
      send: (bytes, done) => this.#send(stream, bytes, done),
      finish: (done) => {
        this.#carrier.write(dataFrame(id, Buffer.alloc(0), true));
        done();
      },
      want: () => this.#onDrained(stream),
      gone: (isWhole) => {
        if (!isWhole && !this.#isClosing) this.#carrier.write(resetFrame(id, "cancelled"));
        this.#streams.delete(id);
        this.#onDrained(stream);
      },
    });
    this.#streams.set(id, stream);
    return stream;
  }

  #send(stream: SpdyStream, bytes: Buffer, done: () => void): void {
    this.#options.onActivity?.();
    let isOpen = true;
    for (let at = 0; at < bytes.length; at += DATA_BYTES) {
      isOpen = this.#carrier.write(
        dataFrame(stream.id, bytes.subarray(at, at + DATA_BYTES), false),
      );
    }
    if (isOpen || this.#carrier.destroyed) done();
    else this.#waiting.push(done);
  }

  #onDrained(stream: SpdyStream): void {
    if (this.#fullStreams.delete(stream) && this.#fullStreams.size === 0) this.#carrier.resume();
  }

  #wakeWriters(): void {
    for (const done of this.#waiting.splice(0)) done();
  }
}

interface StreamOwner {
  send(bytes: Buffer, done: () => void): void;
  finish(done: () => void): void;
  want(): void;
  gone(isWhole: boolean): void;
}

export class SpdyStream extends Duplex {
  readonly id: number;
  readonly headers: Headers;
  readonly #owner: StreamOwner;
  #isCut = false;
  /**
   * Called when the peer half-closes the stream. If this returns an error, the reader gets that
   * error instead of a normal end.
   */
  failureAtEnd: () => Error | undefined = () => undefined;
  /**
   * Awaited before the reader sees the end, if the peer half-closes the stream without sending
   * data.
   */
  beforeEmptyEnd: (() => Promise<unknown>) | undefined;

  constructor(id: number, headers: Headers, owner: StreamOwner) {
    super({ readableHighWaterMark: STREAM_BYTES, allowHalfOpen: true });
    this.id = id;
    this.headers = headers;
    this.#owner = owner;
    this.on("error", () => {}); // The following `close` event contains all necessary information.
  }

  /** Called when the peer has half-closed the stream. */
  finishReading(): void {
    const { beforeEmptyEnd } = this;
    if (beforeEmptyEnd) {
      this.beforeEmptyEnd = undefined;
      void beforeEmptyEnd().then(() => this.#isCut || this.destroyed || this.finishReading());
      return;
    }
    const failure = this.failureAtEnd();
    if (failure) this.destroy(failure);
    else this.push(null);
  }

  /** Called when the other side has reset the stream or the connection is gone. Received data can still be read. */
  markReset(): void {
    if (this.destroyed) return;
    this.#isCut = true;
    const failure = this.readableEnded ? undefined : this.failureAtEnd();
    if (failure) return void this.destroy(failure);
    this.push(null);
    // A paused reader must still see the end, even if there is no more data.
    const isUnread = this.readableFlowing === null && this.readableLength === 0;
    if (isUnread || this.readableEnded) this.destroy();
    else this.once("end", () => this.destroy());
  }

  override _read(): void {
    this.#owner.want();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    if (this.#isCut) done();
    else this.#owner.send(chunk, done);
  }

  override _final(done: () => void): void {
    if (this.#isCut) done();
    else this.#owner.finish(done);
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.#owner.gone(this.#isCut || (this.readableEnded && this.writableFinished));
    done(error);
  }
}
