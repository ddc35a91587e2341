/**
 * Handles each received frame, for both sides (RFC 9113 §5, §6, §8). The state classes contain the
 * differences. An error on one stream resets the stream. An error of the connection is thrown as
 * `ConnectionError` or `HpackError`.
 */
import { unreachable } from "@sagong/base";
import { ConnectionError, ErrorCode, protocolError } from "../frames/error-code.ts";
import type {
  DataFrame,
  Frame,
  RstStreamFrame,
  Setting,
  StreamErrorFrame,
  WindowUpdateFrame,
} from "../frames/frame.ts";
import { type HeaderList, HpackDecoder } from "../hpack/hpack-decoder.ts";
import type { ClientEvent, ServerEvent } from "./connection-event.ts";
import type { ConnectionState } from "./connection-state.ts";
import { type FieldBlock, FieldBlockAssembler } from "./field-block.ts";
import { checkTrailerFields, type MessageCheck, trimValues } from "./message-fields.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import type { Stream } from "./stream.ts";

export class InboundFrames {
  readonly #state: ConnectionState<ServerEvent> | ConnectionState<ClientEvent>;
  readonly #assembler: FieldBlockAssembler;
  readonly #decoder: HpackDecoder;
  readonly #trailerChecks = new WeakMap<readonly HeaderField[], MessageCheck>();
  /** The last list that needed no trimming. A repeated block gives the same list. */
  #cleanList: HeaderList | undefined;
  #hasSettings = false;

  constructor(state: ConnectionState<ServerEvent> | ConnectionState<ClientEvent>) {
    this.#state = state;
    this.#assembler = new FieldBlockAssembler(state.limits);
    this.#decoder = new HpackDecoder({ listBytesMax: state.limits.headerListBytesMax });
  }

  get isWithinFieldBlock(): boolean {
    return this.#assembler.isOpen;
  }

  /** Handles a frame. Throws `ConnectionError` and `HpackError`; the connection must then be closed. */
  receive(frame: Frame): void {
    this.#assembler.check(frame);
    if (!this.#hasSettings && frame.kind !== "settings") {
      throw protocolError(`The preface is followed by ${frame.kind}, expected SETTINGS`); // §3.4
    }
    switch (frame.kind) {
      case "data":
        return this.#onData(frame);
      case "headers":
        return this.#onBlock(this.#assembler.begin(frame));
      case "continuation":
        return this.#onBlock(this.#assembler.continue(frame));
      case "rst-stream":
        return this.#onReset(frame);
      case "window-update":
        return this.#onWindowUpdate(frame);
      case "stream-error":
        return this.#onStreamError(frame);
      case "settings":
        return this.#onSettings(frame.settings);
      case "settings-ack":
        this.#state.isSettingsAcked = true;
        return this.#state.chargeFrame("idleFrames", frame.kind);
      case "ping":
        return this.#onPing(frame.data, frame.isAck);
      case "goaway":
        return this.#state.receiveGoaway(frame.lastStreamId, frame.errorCode);
      case "priority":
      case "unknown":
        return this.#state.chargeFrame("idleFrames", frame.kind);
      default:
        return unreachable(frame, "frame");
    }
  }

  /** Handles a DATA frame (RFC 9113 §6.1). */
  #onData(frame: DataFrame): void {
    const { streamId, data, flowBytes, endStream } = frame;
    const state = this.#state;
    if (!state.window.take(flowBytes)) {
      throw new ConnectionError(ErrorCode.flowControlError, "DATA beyond the connection's window");
    }
    if (data.length === 0 && !endStream) state.chargeFrame("idleFrames", "empty DATA");
    else state.countUsefulFrame();
    const stream = state.streams.get(streamId);
    if (stream === undefined) return this.#onDataWithoutStream(frame);
    state.countContent(flowBytes);
    if (!state.holdsConnectionWindow) state.growWindow(flowBytes);
    stream.unconsumedBytes += flowBytes;
    if (stream.isRemoteEnded) return state.resetOnPeerError(stream, ErrorCode.streamClosed);
    if (!stream.hasRemoteHead) return state.resetOnPeerError(stream, ErrorCode.protocolError); // §8.1
    if (!stream.receiveWindow.take(flowBytes)) {
      return state.resetOnPeerError(stream, ErrorCode.flowControlError);
    }
    if (stream.contentBytesLeft !== undefined) {
      stream.contentBytesLeft -= data.length;
      const isFault = stream.contentBytesLeft < 0 || (endStream && stream.contentBytesLeft > 0);
      if (isFault) return state.resetOnPeerError(stream, ErrorCode.protocolError); // §8.1.1
    }
    const padding = flowBytes - data.length;
    if (padding > 0) {
      stream.unconsumedBytes -= padding;
      state.releaseWindow(padding, stream);
    }
    if (data.length > 0 || endStream) state.emitShared({ kind: "data", streamId, data, endStream });
    if (endStream) state.endRemote(stream);
  }

  /** §5.1: the data counts for flow control, and is then either an error or ignored. */
  #onDataWithoutStream({ streamId, flowBytes }: DataFrame): void {
    this.#state.growWindow(flowBytes);
    if (this.#state.isIdle(streamId)) throw idleError("DATA", streamId);
    if (this.#state.closedStreams.closeReasonOf(streamId) === "ended")
      throw closedError("DATA", streamId);
    this.#state.chargeFrame("idleFrames", "DATA of a closed stream");
  }

  /** Handles a complete field block. It is always decoded, so that the HPACK tables stay in sync (§4.3). */
  #onBlock(whole: FieldBlock | undefined): void {
    if (whole === undefined) return;
    const { streamId, block, endStream } = whole;
    const list = this.#trimList(this.#decoder.decode(block));
    const stream = this.#state.streams.get(streamId);
    if (stream === undefined) return this.#state.receiveFirstFields(streamId, list, endStream);
    if (stream.hasRemoteHead) return this.#onTrailers(stream, list, endStream);
    this.#state.receiveHead(stream, list, endStream);
  }

  #trimList(list: HeaderList): HeaderList {
    if (list === this.#cleanList) return list;
    const fields = trimValues(list.fields);
    if (fields !== list.fields) return { ...list, fields };
    this.#cleanList = list;
    return list;
  }

  #onTrailers(stream: Stream, { fields, isTooLarge }: HeaderList, endStream: boolean): void {
    if (stream.isRemoteEnded) return this.#state.resetOnPeerError(stream, ErrorCode.streamClosed);
    const isShort = stream.contentBytesLeft !== undefined && stream.contentBytesLeft > 0;
    const { fault } = this.#checkTrailers(fields);
    // §8.1: trailers end the message.
    if (!endStream || isTooLarge || isShort || fault !== undefined) {
      return this.#state.resetOnPeerError(stream, ErrorCode.protocolError);
    }
    this.#state.emitShared({ kind: "trailers", streamId: stream.id, fields });
    this.#state.endRemote(stream);
  }

  /**
   * Checks trailers. The result is cached by list, because a repeated block gives the same list:
   * see HpackDecoder.
   */
  #checkTrailers(fields: readonly HeaderField[]): MessageCheck {
    const known = this.#trailerChecks.get(fields);
    if (known !== undefined) return known;
    const check = checkTrailerFields(fields);
    this.#trailerChecks.set(fields, check);
    return check;
  }

  /** Handles an RST_STREAM frame (RFC 9113 §6.4). */
  #onReset({ streamId, errorCode }: RstStreamFrame): void {
    const stream = this.#state.streams.get(streamId);
    if (stream !== undefined) return this.#state.receiveReset(stream, errorCode);
    if (this.#state.isIdle(streamId)) throw idleError("RST_STREAM", streamId);
    this.#state.chargeFrame("idleFrames", "RST_STREAM of a closed stream");
  }

  /** Handles a SETTINGS frame (RFC 9113 §6.5). */
  #onSettings(settings: readonly Setting[]): void {
    this.#hasSettings = true;
    this.#state.chargeFrame("settings", "SETTINGS");
    for (const setting of settings) this.#state.apply(setting);
    this.#state.writer.settingsAck();
    this.#state.settingsApplied();
    this.#state.sender.pump();
  }

  /** Handles a PING frame (RFC 9113 §6.7). */
  #onPing(data: Uint8Array, isAck: boolean): void {
    if (!isAck) {
      this.#state.receivePing();
      return this.#state.answerPing(data);
    }
    this.#state.chargeFrame("idleFrames", "PING");
    if (this.#state.receiveProbe(data) || this.#state.receivePong(data)) return;
    this.#state.emitShared({ kind: "pong", data });
  }

  /** Handles a WINDOW_UPDATE frame (RFC 9113 §6.9). */
  #onWindowUpdate({ streamId, increment }: WindowUpdateFrame): void {
    this.#state.chargeFrame("idleFrames", "WINDOW_UPDATE");
    const stream = this.#state.streams.get(streamId);
    if (streamId === 0) {
      if (!this.#state.sender.growWindow(increment)) {
        throw new ConnectionError(ErrorCode.flowControlError, "The connection's window overflows");
      }
    } else if (stream === undefined) {
      if (this.#state.isIdle(streamId)) throw idleError("WINDOW_UPDATE", streamId);
      return;
    } else if (!this.#state.sender.growStreamWindow(stream, increment)) {
      return this.#state.resetOnPeerError(stream, ErrorCode.flowControlError);
    }
    this.#state.sender.pump();
  }

  #onStreamError({ streamId, errorCode, message }: StreamErrorFrame): void {
    const stream = this.#state.streams.get(streamId);
    if (stream !== undefined) return this.#state.resetOnPeerError(stream, errorCode);
    // §6.4: RST_STREAM is not allowed for an idle stream. §5.4.1 allows a connection error instead.
    if (this.#state.isIdle(streamId)) throw new ConnectionError(errorCode, message);
    this.#state.chargeFrame("idleFrames", "frames of a closed stream");
  }
}

/** Returns the error for a frame on an idle stream (RFC 9113 §5.1). */
function idleError(name: string, streamId: number): ConnectionError {
  return protocolError(`${name} on the idle stream ${streamId}`);
}

/** Returns the error for a frame on a closed stream (RFC 9113 §5.1). */
function closedError(name: string, streamId: number): ConnectionError {
  return new ConnectionError(ErrorCode.streamClosed, `${name} on the closed stream ${streamId}`);
}
