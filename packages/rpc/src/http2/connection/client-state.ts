/**
 * The client-side state of a connection. Tracks the streams that the client opens, up to the
 * server's limit, and handles the server's messages about them (RFC 9113 §5.1.1, §5.1.2, §6.8,
 * §8.1, §8.7).
 */
import { assert } from "@sagong/base";
import { ConnectionError, ErrorCode } from "../frames/error-code.ts";
import { type Setting, SettingId, STREAM_ID_MAX } from "../frames/frame.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import type { HeaderList } from "../hpack/hpack-decoder.ts";
import type { ClientEvent, ConnectionEvent } from "./connection-event.ts";
import { ConnectionState } from "./connection-state.ts";
import { checkResponseFields, type ResponseCheck } from "./message-fields.ts";
import type { Stream } from "./stream.ts";

const NO_BYTES: Uint8Array = new Uint8Array(0);

export class ClientState extends ConnectionState<ClientEvent> {
  readonly #checks = new WeakMap<readonly HeaderField[], ResponseCheck>();
  #nextStreamId = 1;
  /** The server's SETTINGS_MAX_CONCURRENT_STREAMS. Unlimited until the server sets it (§6.5.2). */
  #peerStreamsMax: number = Number.POSITIVE_INFINITY;
  #isWaitedFor = false;
  /** Whether a response has filled half of its window. Until then, requests need no WINDOW_UPDATE. */
  #hasLargeResponses = false;

  /** Always 0: a server opens streams only by pushing, which this client forbids. */
  get lastPeerStreamId(): number {
    return 0;
  }

  /** Whether a stream can be opened now. If not, check again on the `openable` event. */
  get canOpen(): boolean {
    if (this.phase !== "open") return false;
    if (this.streams.size < this.#peerStreamsMax) return true;
    this.#isWaitedFor = true;
    return false;
  }

  isIdle(streamId: number): boolean {
    return streamId >= this.#nextStreamId || streamId % 2 === 0;
  }

  emitShared(event: ConnectionEvent): void {
    this.emit(event);
  }

  open(): Stream {
    assert(this.canOpen, "a stream is opened beyond what the server allows");
    const stream = this.addStream(this.#nextStreamId, { hasRemoteHead: false });
    this.#nextStreamId += 2;
    if (this.#nextStreamId > STREAM_ID_MAX) this.drain(); // §5.1.1: stream numbers are not reused.
    return stream;
  }

  /** Gives a new stream the window that the link needs. It costs nothing, because no data waits. */
  openWindow(stream: Stream): void {
    const bytes = this.#missingBytesOf(stream);
    if (!this.#hasLargeResponses || bytes === 0) return;
    stream.receiveWindow.grow(bytes);
    this.writer.windowUpdate(stream.id, bytes);
  }

  /** Stops opening streams. The connection closes when the last open stream ends. */
  drain(): void {
    if (this.phase !== "open") return;
    this.phase = "draining";
    this.emit({ kind: "draining" });
    // §6.8: optional for a client. The 0 says that no pushed stream was processed.
    this.writer.goaway(0, ErrorCode.noError, NO_BYTES);
  }

  receiveFirstFields(streamId: number): void {
    if (this.isIdle(streamId)) {
      throw new ConnectionError(
        ErrorCode.protocolError,
        `HEADERS on the idle stream ${streamId}`, // §5.1, "idle"
      );
    }
    if (this.closedStreams.closeReasonOf(streamId) === "ended") {
      throw new ConnectionError(
        ErrorCode.streamClosed,
        `HEADERS on the closed stream ${streamId}`, // §5.1, "closed"
      );
    }
    this.chargeFrame("idleFrames", "HEADERS of a closed stream");
  }

  receiveHead(stream: Stream, { fields, isTooLarge }: HeaderList, endStream: boolean): void {
    // §10.5.1 leaves the reaction open; gRPC converts this code to RESOURCE_EXHAUSTED.
    if (isTooLarge) return this.resetOnPeerError(stream, ErrorCode.enhanceYourCalm);
    const { fault, status, contentLength } = this.#check(fields);
    if (fault !== undefined) return this.resetOnPeerError(stream, ErrorCode.protocolError);
    if (status < 200) {
      // §8.1: interim responses precede the final one, which ends the stream.
      if (endStream) return this.resetOnPeerError(stream, ErrorCode.protocolError);
      return this.chargeFrame("idleFrames", "interim responses");
    }
    const lacksContent = endStream && contentLength !== undefined && contentLength > 0;
    if (lacksContent) return this.resetOnPeerError(stream, ErrorCode.protocolError);
    stream.hasRemoteHead = true;
    stream.contentBytesLeft = contentLength;
    this.countUsefulFrame();
    this.emit({ kind: "response", streamId: stream.id, fields, endStream });
    if (endStream) this.endRemote(stream);
  }

  receiveReset(stream: Stream, errorCode: number): void {
    const { id: streamId } = stream;
    if (errorCode === ErrorCode.refusedStream) {
      this.emit({ kind: "unprocessed", streamId, message: "the server refused the stream" });
    } else {
      this.emitShared({ kind: "reset", streamId, errorCode });
    }
    this.#removeOpen(stream, "ended");
  }

  /** Handles a GOAWAY frame (RFC 9113 §6.8). */
  receiveGoaway(lastStreamId: number, errorCode: number): void {
    this.chargeFrame("idleFrames", "GOAWAY");
    const message = `the server takes no more streams (GOAWAY with the error ${errorCode})`;
    this.drain();
    for (const stream of this.streams.values()) {
      if (stream.id <= lastStreamId) continue;
      this.emit({ kind: "unprocessed", streamId: stream.id, message });
      this.remove(stream, "reset");
    }
    this.closeIfDrained();
  }

  settingsApplied(): void {
    this.emit({ kind: "settings" });
    this.#notifyCanOpen();
  }

  receivePong(): boolean {
    return false;
  }

  endRemote(stream: Stream): void {
    stream.isRemoteEnded = true;
    if (stream.isLocalEnded) return this.#removeOpen(stream, "ended");
    // §8.1: the response is complete, and the rest of the request is not needed.
    this.writer.rstStream(stream.id, ErrorCode.noError);
    this.#removeOpen(stream, "reset");
  }

  override reset(stream: Stream, code: ErrorCode): void {
    super.reset(stream, code);
    this.#notifyCanOpen();
  }

  /** The connection's window holds no data here, so its growth costs no memory. */
  protected followLink(bytes: number): void {
    this.enlargeConnectionWindow(2 * bytes - this.connectionWindow);
  }

  /** Only streams that are being read grow, so that idle watches take nothing from the budget. */
  protected growStreamWindow(stream: Stream): number {
    this.#hasLargeResponses = true;
    const bytes = this.windowBudget?.take(this.#missingBytesOf(stream)) ?? 0;
    stream.budgetBytes += bytes;
    stream.receiveWindow.grow(bytes);
    return bytes;
  }

  protected endLocal(stream: Stream): void {
    stream.isLocalEnded = true;
  }

  protected applySetting({ id, value }: Setting): void {
    if (id === SettingId.maxConcurrentStreams) this.#peerStreamsMax = value;
    if (id !== SettingId.enablePush || value === 0) return;
    throw new ConnectionError(
      ErrorCode.protocolError,
      `A server sets SETTINGS_ENABLE_PUSH to ${value}, expected 0`, // §6.5.2
    );
  }

  #missingBytesOf({ receiveWindow }: Stream): number {
    return this.estimator.windowBytes - this.streamWindow - receiveWindow.addedBytes;
  }

  #removeOpen(stream: Stream, how: "ended" | "reset"): void {
    this.remove(stream, how);
    this.#notifyCanOpen();
  }

  #notifyCanOpen(): void {
    if (!this.#isWaitedFor || !this.canOpen) return;
    this.#isWaitedFor = false;
    this.emit({ kind: "openable" });
  }

  /**
   * Checks the fields. The result is cached by list, because a repeated block gives the same list:
   * see HpackDecoder.
   */
  #check(fields: readonly HeaderField[]): ResponseCheck {
    const known = this.#checks.get(fields);
    if (known !== undefined) return known;
    const check = checkResponseFields(fields);
    this.#checks.set(fields, check);
    return check;
  }
}
