/**
 * One HTTP/2 connection (RFC 9113) without any I/O. Pass received bytes to `receive`. Then take the
 * bytes to send from `takeOutput`, and the events from `takeEvents`. Check both after every method
 * call, and the events again after the output.
 *
 * A connection owns frames, HPACK, stream states, flow control and limits. It does not own sockets
 * or timeouts, and does not interpret messages. An error of the peer is answered as the RFC
 * requires: with RST_STREAM, or with GOAWAY and the event `closed`. No method throws because of
 * received data. `ServerConnection` and `ClientConnection` define how streams begin.
 */
import { assert, AssertionError } from "@sagong/base";
import { ConnectionError, ErrorCode } from "../frames/error-code.ts";
import { DEFAULT_FRAME_BYTES, DEFAULT_WINDOW, type Frame } from "../frames/frame.ts";
import { FrameParser } from "../frames/frame-parser.ts";
import { HpackError } from "../hpack/hpack-error.ts";
import type { ClientEvent, ServerEvent } from "./connection-event.ts";
import type { ConnectionState } from "./connection-state.ts";
import { InboundFrames } from "./inbound-frames.ts";
import type { Stream } from "./stream.ts";

type AnyState = ConnectionState<ServerEvent> | ConnectionState<ClientEvent>;
type EventOf<State> = State extends ConnectionState<infer Event> ? Event : never;

export abstract class Connection<State extends AnyState> {
  protected readonly state: State;
  readonly #inbound: InboundFrames;
  readonly #parser: FrameParser = new FrameParser({ frameBytesMax: DEFAULT_FRAME_BYTES });
  readonly #onFrame = (frame: Frame): void => {
    if (!this.state.isClosed) this.#inbound.receive(frame);
  };

  constructor(state: State) {
    const { connectionWindow } = state.limits;
    assert(connectionWindow >= DEFAULT_WINDOW, "the connection's window is too small");
    this.state = state;
    this.#inbound = new InboundFrames(state);
  }

  get isClosed(): boolean {
    return this.state.isClosed;
  }

  /** False while too much output waits for the socket. The caller should then stop reading. */
  get wantsInput(): boolean {
    return !this.isClosed && !this.state.sender.isOutputFull;
  }

  get hasOutput(): boolean {
    return this.state.writer.pendingBytes > 0;
  }

  /** Whether the peer has acknowledged our SETTINGS. */
  get isSettingsAcked(): boolean {
    return this.state.isSettingsAcked;
  }

  /** Whether a field block has begun and not ended. No other frame may arrive until it ends. */
  get isWithinFieldBlock(): boolean {
    return this.#inbound.isWithinFieldBlock;
  }

  get openStreams(): number {
    return this.state.streams.size;
  }

  isOpen(streamId: number): boolean {
    return this.state.streams.has(streamId);
  }

  /** Handles bytes from the socket. Events contain views of them. Has no effect after the connection is closed. */
  receive(bytes: Uint8Array): void {
    this.state.readClock();
    try {
      const frames = this.readPreface(bytes);
      if (frames.length > 0 && !this.isClosed) this.#parser.parse(frames, this.#onFrame);
    } catch (error) {
      if (error instanceof ConnectionError) this.close(error.code, error.message);
      else if (error instanceof HpackError) this.close(ErrorCode.compressionError, error.message);
      else throw error;
    }
  }

  takeEvents(): readonly EventOf<State>[] {
    // Each state class only emits events of this type.
    return this.state.takeEvents() as readonly EventOf<State>[];
  }

  /** Removes and returns the bytes to send now. More may be ready when this returns: see `hasOutput`. */
  takeOutput(): readonly Uint8Array[] {
    const output = this.state.writer.take();
    if (!this.isClosed) this.state.sender.pump();
    return output;
  }

  /** Lets the connection overwrite all output that was taken so far. */
  reuseOutput(): void {
    this.state.writer.reuse();
  }

  /**
   * Sends content on a stream. The data must not change afterwards. Returns false if the caller
   * should wait for the event `writable` before it sends more. This method and the following ones
   * have no effect on a stream that is gone.
   */
  send(streamId: number, data: Uint8Array): boolean {
    const stream = this.sendingStream(streamId);
    return stream === undefined || this.state.sender.data(stream, data);
  }

  /** Ends the message after its content. */
  end(streamId: number): void {
    const stream = this.sendingStream(streamId);
    if (stream !== undefined) this.state.sender.end(stream, { kind: "data" });
  }

  /** Sends the last content and ends the message, with fewer frames than `send` and `end`. */
  sendAndEnd(streamId: number, data: Uint8Array): void {
    const stream = this.sendingStream(streamId);
    if (stream !== undefined) this.state.sender.dataAndEnd(stream, data);
  }

  /** Returns `bytes` of consumed content to the windows, so that the peer may send as much again. */
  consume(streamId: number, bytes: number): void {
    const stream = this.state.streams.get(streamId);
    if (stream === undefined) return; // Its content was already returned when the stream ended.
    if (bytes > stream.unconsumedBytes) {
      throw new AssertionError(`the stream ${streamId} has fewer bytes to consume`);
    }
    stream.unconsumedBytes -= bytes;
    this.state.releaseWindow(bytes, stream);
  }

  /** Ends a stream early. There is no event for this. */
  reset(streamId: number, code: ErrorCode): void {
    const stream = this.state.streams.get(streamId);
    if (stream !== undefined) this.state.reset(stream, code);
  }

  /** Sends a PING with 8 bytes of data. The event `pong` returns them. */
  ping(data: Uint8Array): void {
    if (!this.isClosed) this.state.writer.ping(data, { isAck: false });
  }

  /** Closes the connection now (§5.4.1). */
  close(code: ErrorCode, message: string): void {
    this.state.close(code, message);
  }

  /** Strips the non-frame part of the peer's preface, and returns the remaining bytes. */
  protected abstract readPreface(bytes: Uint8Array): Uint8Array;

  /**
   * Returns the stream if our message on it has begun and not ended. Undefined if the stream is
   * gone.
   */
  protected sendingStream(streamId: number): Stream | undefined {
    const stream = this.state.streams.get(streamId);
    if (stream === undefined) return undefined;
    // assert() would build its message for every part that is sent.
    if (!stream.hasLocalHead) {
      throw new AssertionError(`the stream ${streamId} has content before its headers`);
    }
    if (stream.ending !== undefined || stream.isLocalEnded) {
      throw new AssertionError(`the stream ${streamId} has content after its end`);
    }
    return stream;
  }
}
