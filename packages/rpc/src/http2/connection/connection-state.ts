/**
 * The shared state of a connection: its streams, its windows, waiting output and events, and how
 * streams and the connection end. `InboundFrames` changes it when frames arrive, `Connection` when
 * its user calls a method. The two subclasses contain the differences between server and client.
 *
 * C1. `streams` contains exactly the streams that are open or half-closed.
 * C2. Every byte of DATA is taken from the connection's window once, and returned once.
 * C3. A connection in the phase `closed` stays closed, and the event `closed` is the last one.
 * C4. Bytes from the window budget return when their stream or the connection ends.
 */
import { type Clock, encodeUtf8, equalBytes } from "@sagong/base";
import { ConnectionError, ErrorCode } from "../frames/error-code.ts";
import { DEFAULT_WINDOW, type Setting, SettingId } from "../frames/frame.ts";
import { FrameWriter } from "../frames/frame-writer.ts";
import type { HeaderList } from "../hpack/hpack-decoder.ts";
import { TokenBucket } from "./token-bucket.ts";
import { ClosedStreams } from "./closed-streams.ts";
import type { ClientEvent, ServerEvent } from "./connection-event.ts";
import type { ConnectionLimits } from "./limits.ts";
import { ReceiveWindow } from "./receive-window.ts";
import { Sender } from "./sender.ts";
import { Stream } from "./stream.ts";
import { StreamMap } from "./stream-map.ts";
import type { WindowBudget } from "./window-budget.ts";
import { WindowEstimator } from "./window-estimator.ts";

const PROBE_PING: Uint8Array = encodeUtf8("link bdp");

/**
 * `announced`: GOAWAY without a limit was sent (servers only). `draining`: open streams continue,
 * and no new ones are accepted.
 */
export type Phase = "open" | "announced" | "draining" | "closed";

/** Kinds of frames whose number is limited; see limits.ts. */
export type LimitedFrameKind = "resets" | "settings" | "idleFrames";

export interface ConnectionStateOptions {
  readonly limits: ConnectionLimits;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly windowBudget: WindowBudget | undefined;
  /**
   * Decides when received content is returned to the connection's window. If true, that happens
   * after the content is consumed, which limits the memory for all of a peer's streams. If false,
   * it happens on arrival, so that unread streams do not block other streams. Use false on a side
   * that opens all streams itself.
   */
  readonly holdsConnectionWindow: boolean;
}

export abstract class ConnectionState<Event extends ServerEvent | ClientEvent> {
  readonly limits: ConnectionLimits;
  readonly writer: FrameWriter = new FrameWriter();
  readonly sender: Sender;
  readonly streams: StreamMap<Stream> = new StreamMap();
  readonly closedStreams: ClosedStreams = new ClosedStreams();
  readonly window: ReceiveWindow;
  readonly holdsConnectionWindow: boolean;
  phase: Phase = "open";
  /** Whether the peer has acknowledged our SETTINGS. */
  isSettingsAcked = false;
  /** Our SETTINGS_INITIAL_WINDOW_SIZE. */
  protected streamWindow: number;
  protected readonly windowBudget: WindowBudget | undefined;
  protected readonly estimator: WindowEstimator;
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #allowances: Readonly<Record<LimitedFrameKind, TokenBucket>>;
  readonly #pings: TokenBucket | undefined;
  #events: Event[] = [];
  #nowMs: number;

  constructor({ limits, clock, windowBudget, holdsConnectionWindow }: ConnectionStateOptions) {
    this.limits = limits;
    this.streamWindow = limits.streamWindow;
    this.windowBudget = windowBudget;
    this.estimator = new WindowEstimator(limits.streamWindow);
    this.holdsConnectionWindow = holdsConnectionWindow;
    this.window = new ReceiveWindow(limits.connectionWindow);
    this.#clock = clock;
    this.#nowMs = clock.monotonicMs();
    this.#allowances = {
      resets: new TokenBucket(limits.resets, this.#nowMs),
      settings: new TokenBucket(limits.settings, this.#nowMs),
      idleFrames: new TokenBucket(limits.idleFrames, this.#nowMs),
    };
    this.#pings = limits.pings && new TokenBucket(limits.pings, this.#nowMs);
    this.sender = new Sender(limits, {
      writer: this.writer,
      events: {
        ended: (stream) => this.endLocal(stream),
        writable: ({ id }) => this.emitShared({ kind: "writable", streamId: id }),
        worked: () => this.countUsefulFrame(),
      },
    });
  }

  /** The highest peer-opened stream that may have been processed. Sent in GOAWAY (§6.8). */
  abstract readonly lastPeerStreamId: number;
  /** Whether the stream was never open (§5.1). */
  abstract isIdle(streamId: number): boolean;
  /** Handles header fields on a stream that is neither open nor half-closed. */
  abstract receiveFirstFields(streamId: number, list: HeaderList, endStream: boolean): void;
  /** Handles the header fields that begin the peer's message on a stream. */
  abstract receiveHead(stream: Stream, list: HeaderList, endStream: boolean): void;
  /** Handles the peer's RST_STREAM for an open stream. */
  abstract receiveReset(stream: Stream, errorCode: number): void;
  abstract receiveGoaway(lastStreamId: number, errorCode: number): void;
  /** Applies a setting whose meaning differs between the sides. */
  protected abstract applySetting(setting: Setting): void;
  /** Called after a whole SETTINGS frame was applied. */
  abstract settingsApplied(): void;
  /** Handles the answer to a PING. Returns true if the connection itself had sent the PING. */
  abstract receivePong(data: Uint8Array): boolean;
  /** Called when the link needs a window of `bytes` for a stream. */
  protected abstract followLink(bytes: number): void;
  /** Called before a stream's WINDOW_UPDATE. Returns the bytes by which its window has grown. */
  protected abstract growStreamWindow(stream: Stream): number;
  /** Called after our END_STREAM was written. */
  protected abstract endLocal(stream: Stream): void;
  /** Called after the peer's END_STREAM has arrived. */
  abstract endRemote(stream: Stream): void;
  /** Emits an event that exists on both sides. */
  abstract emitShared(event: ServerEvent & ClientEvent): void;

  get isClosed(): boolean {
    return this.phase === "closed";
  }

  takeEvents(): readonly Event[] {
    const events = this.#events;
    if (events.length > 0) this.#events = [];
    return events;
  }

  /** Updates the current time. Called once for all frames of a chunk. */
  readClock(): void {
    this.#nowMs = this.#clock.monotonicMs();
  }

  /** Counts a frame. Throws `ConnectionError` if the peer has sent too many of its kind. */
  chargeFrame(allowed: LimitedFrameKind, what: string): void {
    if (this.#allowances[allowed].tryTakeToken(this.#nowMs)) return;
    throw new ConnectionError(ErrorCode.enhanceYourCalm, `Too many of: ${what}`);
  }

  /** Counts a PING. Throws `ConnectionError` with the text that tells gRPC clients to ping less often. */
  receivePing(): void {
    this.chargeFrame("idleFrames", "PING");
    if (this.#pings?.tryTakeToken(this.#nowMs) === false) {
      throw new ConnectionError(ErrorCode.enhanceYourCalm, "too_many_pings");
    }
  }

  answerPing(data: Uint8Array): void {
    this.writer.ping(data, { isAck: true });
  }

  /** Counts a frame that does real work. Each such frame allows the peer a few idle frames. */
  countUsefulFrame(): void {
    this.#allowances.idleFrames.refillForWork();
    this.#pings?.refillForWork();
  }

  /** Counts received content, and measures the link from time to time. */
  countContent(bytes: number): void {
    if (this.windowBudget && this.estimator.onArrived(bytes, this.#nowMs)) {
      this.writer.ping(PROBE_PING, { isAck: false });
    }
  }

  /** Handles the answer to a PING. Returns true if the PING has measured the link. */
  receiveProbe(data: Uint8Array): boolean {
    if (!equalBytes(data, PROBE_PING)) return false;
    if (this.estimator.onAnswer(this.#nowMs)) this.followLink(this.estimator.windowBytes);
    return true;
  }

  /** Adds a stream. Throws `ConnectionError` if it violates the peer's SETTINGS. */
  addStream(streamId: number, { hasRemoteHead }: { readonly hasRemoteHead: boolean }): Stream {
    const { streamWindow } = this;
    const stream = new Stream(streamId, {
      sendWindow: this.sender.initialWindow,
      // Until the peer knows our SETTINGS, the default window applies.
      receiveWindow: new ReceiveWindow(
        this.isSettingsAcked ? streamWindow : Math.max(streamWindow, DEFAULT_WINDOW),
        this.limits.streamWindow,
      ),
      hasRemoteHead,
    });
    this.streams.set(streamId, stream);
    return stream;
  }

  /** Applies a setting that means the same on both sides. Passes other settings to the subclass. */
  apply(setting: Setting): void {
    const { id, value } = setting;
    switch (id) {
      case SettingId.headerTableSize:
        return this.sender.limitTable(value);
      case SettingId.maxFrameSize:
        this.sender.frameBytesMax = value;
        return undefined;
      case SettingId.initialWindowSize:
        // One frame has room for 2,730 of these settings, and each one affects every open stream.
        this.chargeFrame("settings", "SETTINGS_INITIAL_WINDOW_SIZE");
        if (this.sender.resizeWindows(value, this.streams.values())) return undefined;
        throw new ConnectionError(
          ErrorCode.flowControlError,
          "SETTINGS overflow a stream's window",
        );
      default:
        return this.applySetting(setting);
    }
  }

  /** Ends a stream early, from this side. */
  reset(stream: Stream, code: ErrorCode): void {
    this.writer.rstStream(stream.id, code);
    this.remove(stream, "reset");
  }

  /** Resets a stream after the peer has made an error on that stream (§5.4.2). */
  resetOnPeerError(stream: Stream, code: ErrorCode): void {
    this.emitShared({ kind: "reset", streamId: stream.id, errorCode: code });
    this.reset(stream, code);
    this.chargeFrame("resets", "errors of streams");
  }

  /** Removes a closed stream. `how` says whether our RST_STREAM closed it. */
  remove(stream: Stream, how: "ended" | "reset"): void {
    this.streams.delete(stream.id);
    this.closedStreams.recordClosed(stream.id, how);
    this.sender.forget(stream);
    if (stream.budgetBytes > 0) this.windowBudget?.release(stream.budgetBytes);
    if (stream.unconsumedBytes > 0 && this.holdsConnectionWindow) {
      this.growWindow(stream.unconsumedBytes);
    }
    this.closeIfDrained();
  }

  /** Returns bytes to the connection's window. */
  growWindow(bytes: number): void {
    const increment = this.window.consume(bytes);
    if (increment > 0) this.writer.windowUpdate(0, increment);
  }

  /** Returns consumed content to the connection's window, and to the stream's if the peer can still send. */
  releaseWindow(bytes: number, stream: Stream): void {
    this.estimator.onConsumed(bytes);
    if (this.holdsConnectionWindow) this.growWindow(bytes);
    if (stream.isRemoteEnded) return;
    const increment = stream.receiveWindow.consume(bytes);
    if (increment > 0)
      this.writer.windowUpdate(stream.id, increment + this.growStreamWindow(stream));
  }

  /** Closes the connection with GOAWAY (§5.4.1). */
  close(code: ErrorCode, message: string): void {
    if (this.isClosed) return;
    this.writer.goaway(this.lastPeerStreamId, code, encodeUtf8(message));
    this.#finish(code, message);
  }

  /** Closes the connection if it is shutting down and its last stream has ended. */
  closeIfDrained(): void {
    if (this.phase !== "draining" || this.streams.size > 0) return;
    this.#finish(ErrorCode.noError, "shut down");
  }

  get connectionWindow(): number {
    return this.limits.connectionWindow + this.window.addedBytes;
  }

  protected enlargeConnectionWindow(bytes: number): void {
    if (bytes <= 0) return;
    this.window.grow(bytes);
    this.writer.windowUpdate(0, bytes);
  }

  protected emit(event: Event): void {
    this.#events.push(event);
  }

  #finish(errorCode: ErrorCode, message: string): void {
    this.phase = "closed";
    if (this.holdsConnectionWindow) this.windowBudget?.release(this.window.addedBytes);
    for (const { budgetBytes } of this.streams.values()) this.windowBudget?.release(budgetBytes);
    this.streams.clear();
    this.emitShared({ kind: "closed", errorCode, message });
  }
}
