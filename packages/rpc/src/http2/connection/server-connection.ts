/** The server's side of one HTTP/2 connection. For its responsibilities and its use see `Connection`. */
import { AssertionError, type Clock, encodeUtf8, equalBytes } from "@sagong/base";
import { ConnectionError, ErrorCode } from "../frames/error-code.ts";
import { CLIENT_PREFACE, DEFAULT_WINDOW, SettingId } from "../frames/frame.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import { Connection } from "./connection.ts";
import type { ConnectionLimits } from "./limits.ts";
import type { HeaderOptions } from "./sender.ts";
import { GO_PROBE } from "./probe-answers.ts";
import { ServerState } from "./server-state.ts";
import type { StreamEnding } from "./stream.ts";
import type { WindowBudget } from "./window-budget.ts";

const SHARED_HEAD: HeaderOptions = { endStream: false, isShared: true };
const PREFACE: Uint8Array = encodeUtf8(CLIENT_PREFACE);

export interface ConnectionDependencies {
  readonly clock: Pick<Clock, "monotonicMs">;
  /** Pays for receive windows that grow with the link. Default: they do not grow. */
  readonly windowBudget?: WindowBudget;
}

export class ServerConnection extends Connection<ServerState> {
  #prefaceLength = 0;

  constructor(limits: ConnectionLimits, { clock, windowBudget }: ConnectionDependencies) {
    super(new ServerState({ limits, clock, windowBudget, holdsConnectionWindow: true }));
    const { writer } = this.state;
    // §3.4: our preface does not have to wait for the client's.
    writer.settings([
      { id: SettingId.maxConcurrentStreams, value: limits.streamsMax },
      { id: SettingId.initialWindowSize, value: limits.streamWindow },
      { id: SettingId.maxHeaderListSize, value: limits.headerListBytesMax },
    ]);
    const more = limits.connectionWindow - DEFAULT_WINDOW;
    if (more > 0) writer.windowUpdate(0, more);
  }

  /** Sends a complete response. The fields must never change. Has no effect on a stream that is gone. */
  answer(
    streamId: number,
    head: readonly HeaderField[],
    { content, ending }: { readonly content: readonly Uint8Array[]; readonly ending: StreamEnding },
  ): void {
    const stream = this.state.streams.get(streamId);
    if (stream === undefined) return;
    if (stream.hasLocalHead) throw new AssertionError(`the stream ${streamId} is answered twice`);
    const { sender } = this.state;
    sender.headers(stream, head, SHARED_HEAD);
    for (const part of content) sender.data(stream, part);
    sender.end(stream, ending);
  }

  /** Sends the head of a response. Has no effect on a stream that is gone. */
  sendResponseHead(streamId: number, fields: readonly HeaderField[], options: HeaderOptions): void {
    const stream = this.state.streams.get(streamId);
    if (stream === undefined) return;
    if (stream.hasLocalHead) throw new AssertionError(`the stream ${streamId} is answered twice`);
    this.state.sender.headers(stream, fields, options);
  }

  /** Ends a response with trailers after its content. Has no effect on a stream that is gone. */
  endWithTrailers(
    streamId: number,
    fields: readonly HeaderField[],
    { isShared }: { readonly isShared: boolean },
  ): void {
    const stream = this.sendingStream(streamId);
    if (stream !== undefined) this.state.sender.end(stream, { kind: "trailers", fields, isShared });
  }

  /**
   * Ends the connection after all open streams have ended, including streams that the client has
   * only just opened (§6.8). The caller must enforce a timeout.
   */
  shutdown(): void {
    this.state.shutdown();
  }

  answerProbe(): void {
    if (!this.isClosed) this.state.writer.ping(GO_PROBE, { isAck: true });
  }

  /** Enlarges the streams' windows at once. Measuring the link first would cost round trips. */
  expectBulk(): void {
    if (!this.isClosed) this.state.expectBulk();
  }

  /** The size of the connection's receive window. */
  get windowBytes(): number {
    return this.state.connectionWindow;
  }

  /** While the windows are narrow, the client can send only the first bytes of each request. */
  setNarrowWindows(isNarrow: boolean): void {
    this.state.setNarrow(isNarrow);
  }

  /** While the windows are narrow, this stream gets the initial window and `extraBytes`. Call it once. */
  keepFlowing(streamId: number, extraBytes = 0): void {
    const stream = this.state.streams.get(streamId);
    if (stream === undefined) return;
    stream.owedBytes = this.state.limits.streamWindow + extraBytes;
    this.state.payIfNarrow(stream);
  }

  /** Reads the client's connection preface (RFC 9113 §3.4). */
  protected readPreface(bytes: Uint8Array): Uint8Array {
    if (this.#prefaceLength === PREFACE.length) return bytes;
    const wanted = PREFACE.subarray(this.#prefaceLength, this.#prefaceLength + bytes.length);
    if (!equalBytes(wanted, bytes.subarray(0, wanted.length))) {
      throw new ConnectionError(
        ErrorCode.protocolError,
        "The connection does not begin with the preface of HTTP/2",
      );
    }
    this.#prefaceLength += wanted.length;
    return bytes.subarray(wanted.length);
  }
}
