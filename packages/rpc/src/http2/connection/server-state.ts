/** The server's state of a connection: the streams that the client opens, and an orderly shutdown (§6.8). */
import { encodeUtf8, equalBytes } from "@sagong/base";
import { ConnectionError, ErrorCode, protocolError } from "../frames/error-code.ts";
import { SettingId, STREAM_ID_MAX } from "../frames/frame.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import type { HeaderList } from "../hpack/hpack-decoder.ts";
import type { ConnectionEvent, ServerEvent } from "./connection-event.ts";
import { ConnectionState } from "./connection-state.ts";
import { checkRequestFields, type MessageCheck } from "./message-fields.ts";
import { GO_PROBE } from "./probe-answers.ts";
import type { Stream } from "./stream.ts";

/** The status for a header list that is too large (RFC 6585 §5), as RFC 9113 §10.5.1 recommends. */
const TOO_LARGE: readonly HeaderField[] = [{ name: ":status", value: "431" }];
/** The answer to this PING shows that the client has seen our first GOAWAY (§6.8). */
const SHUTDOWN_PING: Uint8Array = encodeUtf8("shutdown");
const NO_BYTES: Uint8Array = new Uint8Array(0);
/** A stream's window while large requests must wait. All streams together can then send 40 MB. */
const NARROW_WINDOW = 2 * 1024;

export class ServerState extends ConnectionState<ServerEvent> {
  readonly #checks = new WeakMap<readonly HeaderField[], MessageCheck>();
  /** The highest stream that the client has opened, and the highest stream that was not ignored. */
  #lastPeerStreamId = 0;
  #lastServedStreamId = 0;
  #isNarrow = false;

  get lastPeerStreamId(): number {
    return this.#lastServedStreamId;
  }

  isIdle(streamId: number): boolean {
    // §5.1.1: even numbers belong to the server, which opens no streams.
    return streamId > this.#lastPeerStreamId || streamId % 2 === 0;
  }

  emitShared(event: ConnectionEvent): void {
    this.emit(event);
  }

  receiveFirstFields(streamId: number, list: HeaderList, endStream: boolean): void {
    if (streamId > this.#lastPeerStreamId) return this.#open(streamId, list, endStream);
    const how = this.closedStreams.closeReasonOf(streamId);
    if (how === "ended") {
      throw new ConnectionError(
        ErrorCode.streamClosed,
        `HEADERS on the closed stream ${streamId}`, // §5.1, "closed"
      );
    }
    if (how === undefined) {
      throw protocolError(`HEADERS open the stream ${streamId} after ${this.#lastPeerStreamId}`); // §5.1.1
    }
    this.chargeFrame("idleFrames", "HEADERS of a closed stream");
  }

  /** Does nothing: a stream is created together with its request's head. */
  receiveHead(): void {}

  receiveReset(stream: Stream, errorCode: number): void {
    this.emitShared({ kind: "reset", streamId: stream.id, errorCode });
    this.remove(stream, "ended");
    this.chargeFrame("resets", "RST_STREAM");
  }

  /** Only counts the frame: GOAWAY is about streams that a server opens, and this one opens none. */
  receiveGoaway(): void {
    this.chargeFrame("idleFrames", "GOAWAY");
  }

  settingsApplied(): void {}

  override answerPing(data: Uint8Array): void {
    if (equalBytes(data, GO_PROBE)) this.emit({ kind: "probe" });
    else super.answerPing(data);
  }

  receivePong(data: Uint8Array): boolean {
    if (this.phase !== "announced" || !equalBytes(data, SHUTDOWN_PING)) return false;
    this.phase = "draining";
    this.writer.goaway(this.#lastServedStreamId, ErrorCode.noError, NO_BYTES);
    this.closeIfDrained();
    return true;
  }

  endRemote(stream: Stream): void {
    stream.isRemoteEnded = true;
  }

  /**
   * Starts the shutdown. Open streams may finish, including streams that the client has only just
   * opened (§6.8).
   */
  shutdown(): void {
    if (this.phase !== "open") return;
    this.phase = "announced";
    this.writer.goaway(STREAM_ID_MAX, ErrorCode.noError, NO_BYTES);
    this.writer.ping(SHUTDOWN_PING, { isAck: false });
  }

  /**
   * Enlarges the windows of all streams, also of future ones: a large request must not wait a round
   * trip for its window. The connection's window limits their unread data, so only its growth costs
   * memory. A stream gets at most half of it, so that one slow handler does not stop the others.
   */
  protected followLink(bytes: number): void {
    this.enlargeConnectionWindow(this.windowBudget?.take(2 * bytes - this.connectionWindow) ?? 0);
    const value = Math.min(bytes, Math.floor(this.connectionWindow / 2));
    if (value <= this.streamWindow) return;
    for (const stream of this.streams.values())
      stream.receiveWindow.grow(value - this.streamWindow);
    this.streamWindow = value;
    // Beside a stream that holds half of the window, the others could never fill a large step.
    this.window.stepBytes = this.limits.streamWindow / 2;
    if (!this.#isNarrow) this.writer.settings([{ id: SettingId.initialWindowSize, value }]);
  }

  /**
   * Narrows or restores the windows of all streams, also of future ones (§6.9.2). A narrow window is
   * smaller than the step in which consumed bytes are returned, so a request stops when it has
   * filled it. Our own accounts keep the wide windows, because data may be on its way.
   */
  setNarrow(isNarrow: boolean): void {
    if (this.isClosed) return;
    this.#isNarrow = isNarrow;
    const value = isNarrow ? NARROW_WINDOW : this.streamWindow;
    this.writer.settings([{ id: SettingId.initialWindowSize, value }]);
    for (const stream of this.streams.values()) this.payIfNarrow(stream);
  }

  payIfNarrow(stream: Stream): void {
    if (!this.#isNarrow || stream.owedBytes === 0 || stream.isRemoteEnded) return;
    stream.receiveWindow.grow(stream.owedBytes);
    this.writer.windowUpdate(stream.id, stream.owedBytes);
    stream.owedBytes = 0;
  }

  /** Returns 0: `followLink` has enlarged all windows. */
  protected growStreamWindow(): number {
    return 0;
  }

  /** Gives the streams the largest window that needs nothing from the budget. */
  expectBulk(): void {
    const { estimator, limits } = this;
    estimator.windowBytes = Math.max(estimator.windowBytes, limits.connectionWindow >> 1);
    this.followLink(estimator.windowBytes);
  }

  protected endLocal(stream: Stream): void {
    stream.isLocalEnded = true;
    // §8.1: the rest of the request is not needed, so the client should stop sending it.
    if (!stream.isRemoteEnded) this.writer.rstStream(stream.id, ErrorCode.noError);
    this.remove(stream, stream.isRemoteEnded ? "ended" : "reset");
  }

  /** Does nothing: a client's other settings are about pushes and streams that a server opens. */
  protected applySetting(): void {}

  #open(streamId: number, { fields, isTooLarge }: HeaderList, endStream: boolean): void {
    if (streamId % 2 === 0) throw protocolError(`A client opens the even stream ${streamId}`); // §5.1.1
    this.#lastPeerStreamId = streamId;
    this.countUsefulFrame();
    // §6.8: streams after the last one in GOAWAY are ignored.
    if (this.phase === "draining") return this.closedStreams.recordClosed(streamId, "reset");
    this.#lastServedStreamId = streamId;
    if (this.streams.size >= this.limits.streamsMax) return this.#refuse(streamId);
    const stream = this.addStream(streamId, { hasRemoteHead: true });
    stream.isRemoteEnded = endStream;
    if (isTooLarge) return this.sender.headers(stream, TOO_LARGE, { endStream: true });
    const { fault, contentLength } = this.#check(fields);
    const lacksContent = endStream && contentLength !== undefined && contentLength > 0;
    if (fault !== undefined || lacksContent)
      return this.resetOnPeerError(stream, ErrorCode.protocolError);
    stream.contentBytesLeft = contentLength;
    this.emit({ kind: "request", streamId, fields, endStream });
  }

  /**
   * Checks the fields. The result is cached by list, because a repeated block gives the same list:
   * see HpackDecoder.
   */
  #check(fields: readonly HeaderField[]): MessageCheck {
    const known = this.#checks.get(fields);
    if (known !== undefined) return known;
    const check = checkRequestFields(fields);
    this.#checks.set(fields, check);
    return check;
  }

  /** §5.1.2: refuses a stream above the limit. This is the client's error, unless it could not know the limit yet. */
  #refuse(streamId: number): void {
    this.writer.rstStream(streamId, ErrorCode.refusedStream);
    this.closedStreams.recordClosed(streamId, "reset");
    if (this.isSettingsAcked) this.chargeFrame("resets", "streams beyond the limit");
  }
}
