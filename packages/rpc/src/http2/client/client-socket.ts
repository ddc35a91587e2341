/**
 * The socket of one connection. It drives a `ClientConnection` and the calls on it. All data that
 * is ready at the end of a turn, including its promises, is sent in one write. While the socket is
 * behind, no more frames are created. Received data is always read: servers stop reading while
 * their output waits, and if the client did the same, both could wait for each other. Only open
 * calls keep the process alive.
 *
 *     connecting ──SETTINGS──▶ ready ──GOAWAY──▶ draining ──▶ closed
 */
import type { Socket } from "node:net";
import { type Clock, errorText, type Timer } from "@sagong/base";
import { SocketWriter } from "@sagong/base/real";
import type { ChannelTimeouts } from "../../channel-options.ts";
import { RpcError, StatusCode } from "../../status.ts";
import { ClientConnection } from "../connection/client-connection.ts";
import type { ClientEvent } from "../connection/connection-event.ts";
import { type ConnectionLimits, DEFAULT_LIMITS } from "../connection/limits.ts";
import { StreamMap } from "../connection/stream-map.ts";
import { PROCESS_WINDOW_BUDGET } from "../connection/window-budget.ts";
import { ErrorCode } from "../frames/error-code.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import type { ClientCall } from "./client-call.ts";

/** Time after which a closed connection is destroyed, even if the server has not read the rest. */
const CLOSE_TIMEOUT_MS = 1_000;
const KEEPALIVE_PING: Uint8Array = Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 1);

/** The client's own requests determine the number of streams and how much of each is read. */
const CLIENT_LIMITS: ConnectionLimits = DEFAULT_LIMITS;

/** The channel that owns the connection. */
export interface SocketOwner {
  /** Calls can be started while `canOpen` is true. */
  onOpenable(socket: ClientSocket): void;
  /** No more calls can be started. Open calls continue. */
  onDraining(socket: ClientSocket): void;
  /** The connection is gone, and its calls have ended. */
  onClosed(socket: ClientSocket): void;
}

export class ClientSocket {
  readonly #socket: Socket;
  readonly #writer: SocketWriter;
  readonly #owner: SocketOwner;
  readonly #clock: Clock;
  readonly #timeouts: ChannelTimeouts;
  readonly #connection: ClientConnection;
  readonly #calls = new StreamMap<ClientCall>();
  readonly #flush = (): void => {
    this.#isAwake = false;
    this.#write();
  };
  #isAwake = false;
  #isConnected = false;
  #isReady = false;
  #wasUsed = false;
  #closeReason: string | undefined;
  #timer: Timer | undefined;
  #lastReadMs = 0;
  /** Whether nothing has arrived since the keepalive PING. */
  #isPinged = false;

  /**
   * `socket` is still connecting. `connected` names the event that the socket emits once it is
   * connected.
   */
  constructor(
    socket: Socket,
    {
      owner,
      clock,
      patience,
    }: { readonly owner: SocketOwner; readonly clock: Clock; readonly patience: ChannelTimeouts },
  ) {
    this.#socket = socket;
    this.#writer = new SocketWriter(socket);
    this.#owner = owner;
    this.#clock = clock;
    this.#timeouts = patience;
    this.#connection = new ClientConnection(CLIENT_LIMITS, {
      clock,
      windowBudget: PROCESS_WINDOW_BUDGET,
    });
    const { connectMs } = patience;
    this.#timer = clock.schedule(connectMs, () =>
      this.#destroy(`no answer within ${connectMs} ms`),
    );
    socket.on("data", (chunk: Buffer) => this.#read(chunk));
    socket.on("drain", () => this.#write());
    socket.on("error", (error) => {
      this.#closeReason ??= reasonOf(error);
    });
    socket.on("close", () => this.#onClose());
  }

  /** Whether calls can be started now. */
  get canOpen(): boolean {
    return this.#isReady && this.#connection.canOpen;
  }

  /** Whether a call was ever started on this connection. */
  get wasUsed(): boolean {
    return this.#wasUsed;
  }

  /** The reason why the connection is gone. */
  get closeReason(): string {
    return this.#closeReason ?? "the server closed the connection";
  }

  /** Must be called when the socket is connected. Starts HTTP/2. */
  onConnected(): void {
    this.#isConnected = true;
    this.wake();
  }

  /** Closes the connection because the socket leads to the wrong server. */
  refuse(reason: string): void {
    this.#destroy(reason);
  }

  /** Opens a stream. `canOpen` must be true. */
  open(
    call: ClientCall,
    fields: readonly HeaderField[],
    ownFields: readonly HeaderField[] | undefined,
  ): number {
    this.#wasUsed = true;
    const { isReadAtOnce } = call;
    const streamId = this.#connection.request(fields, {
      endStream: false,
      ownFields,
      isReadAtOnce,
    });
    if (this.#calls.size === 0) this.#socket.ref();
    this.#calls.set(streamId, call);
    if (this.#timer === undefined) this.#scheduleKeepalive();
    this.wake();
    return streamId;
  }

  /** Sends parts of a request. Returns false if the caller should wait for `onWritable`. */
  send(streamId: number, parts: readonly Uint8Array[]): boolean {
    let takesMore = true;
    for (const part of parts) takesMore = this.#connection.send(streamId, part);
    this.wake();
    return takesMore;
  }

  sendAndEnd(streamId: number, parts: readonly Uint8Array[]): void {
    const last = parts.length - 1;
    // The loop's condition keeps `i` in range.
    for (let i = 0; i < last; i++) this.#connection.send(streamId, parts[i] as Uint8Array);
    // There is at least one part, the prefix.
    this.#connection.sendAndEnd(streamId, parts[last] as Uint8Array);
    this.wake();
  }

  end(streamId: number): void {
    this.#connection.end(streamId);
    this.wake();
  }

  consume(streamId: number, bytes: number): void {
    this.#connection.consume(streamId, bytes);
    if (this.#connection.hasOutput) this.wake();
  }

  /** Removes a call that is over. If its stream is still open, it is cancelled. */
  release(streamId: number): void {
    if (!this.#calls.delete(streamId)) return;
    if (this.#calls.size === 0) this.#socket.unref();
    if (!this.#connection.isOpen(streamId)) return;
    this.#connection.reset(streamId, ErrorCode.cancel);
    this.wake();
  }

  wake(): void {
    if (this.#isAwake) return;
    this.#isAwake = true;
    process.nextTick(this.#flush);
  }

  /** Ends all calls with `error`, and closes the connection. Resolves when it is closed. */
  close(error: RpcError): Promise<void> {
    this.#endCalls(error);
    if (this.#socket.closed) return Promise.resolve();
    const closed = new Promise<void>((resolve) => void this.#socket.once("close", () => resolve()));
    this.#closeReason ??= error.message;
    if (!this.#isConnected) {
      this.#socket.destroy();
      return closed;
    }
    this.#socket.ref();
    this.#setTimer(CLOSE_TIMEOUT_MS, () => this.#socket.destroy());
    this.#connection.close(ErrorCode.noError, "");
    this.wake();
    return closed;
  }

  #read(chunk: Uint8Array): void {
    this.#lastReadMs = this.#clock.monotonicMs();
    // Any data counts as the answer: on a slow link, the PING waits behind megabytes.
    this.#isPinged = false;
    this.#connection.receive(chunk);
    this.#handleEvents();
    // Run after this turn's promises, so that requests made by their callers go out in the same
    // write.
    if (this.#connection.hasOutput) queueMicrotask(() => this.wake());
  }

  #handleEvents(): void {
    for (let events = this.#connection.takeEvents(); events.length > 0;) {
      for (const event of events) this.#handle(event);
      events = this.#connection.takeEvents();
    }
  }

  #handle(event: ClientEvent): void {
    switch (event.kind) {
      case "response":
        return this.#calls.get(event.streamId)?.onResponse(event.fields, event.endStream);
      case "data": {
        const call = this.#calls.get(event.streamId);
        if (event.data.length > 0) call?.onData(event.data);
        if (event.endStream) call?.onEnd();
        return undefined;
      }
      case "trailers":
        return this.#calls.get(event.streamId)?.onTrailers(event.fields);
      case "reset":
        return this.#calls.get(event.streamId)?.onReset(event.errorCode);
      case "unprocessed": {
        const call = this.#calls.get(event.streamId);
        this.release(event.streamId);
        return call?.onUnprocessed(event.message);
      }
      case "writable":
        return this.#calls.get(event.streamId)?.onWritable();
      case "pong":
        return undefined;
      case "settings":
        return this.#onSettings();
      case "openable":
        return this.#owner.onOpenable(this);
      case "draining":
        return this.#owner.onDraining(this);
      case "closed":
        if (event.message !== "") this.#closeReason ??= event.message;
        this.#endCalls(this.#connectionLostError());
        return this.wake();
    }
  }

  #onSettings(): void {
    if (this.#isReady) return;
    this.#isReady = true;
    this.#setTimer(undefined);
    this.#socket.unref();
    this.#owner.onOpenable(this);
  }

  #write(): void {
    const socket = this.#socket;
    if (!this.#isConnected) return;
    while (this.#connection.hasOutput && !socket.writableNeedDrain && socket.writable) {
      this.#writer.write(this.#connection.takeOutput());
      this.#handleEvents();
    }
    if (this.#connection.isClosed && !this.#connection.hasOutput && socket.writable) {
      this.#setTimer(CLOSE_TIMEOUT_MS, () => socket.destroy());
      socket.end(() => socket.destroy());
    }
  }

  #onClose(): void {
    this.#setTimer(undefined);
    this.#connection.close(ErrorCode.noError, "");
    this.#endCalls(this.#connectionLostError());
    this.#owner.onClosed(this);
  }

  #connectionLostError(): RpcError {
    return new RpcError(StatusCode.unavailable, `The connection was lost: ${this.closeReason}`);
  }

  #endCalls(error: RpcError): void {
    const calls = this.#calls.values();
    this.#calls.clear();
    for (const call of calls) call.onLost(error);
  }

  /** Pings a server that is silent for too long while calls are open. */
  #scheduleKeepalive(): void {
    const { silenceMs } = this.#timeouts;
    const silentMs = this.#clock.monotonicMs() - this.#lastReadMs;
    this.#setTimer(Math.max(Math.ceil(silenceMs - silentMs), 0), () => this.#pingIfSilent());
  }

  #pingIfSilent(): void {
    const { silenceMs, answerMs } = this.#timeouts;
    this.#timer = undefined;
    if (this.#calls.size === 0) return;
    if (this.#clock.monotonicMs() - this.#lastReadMs < silenceMs) return this.#scheduleKeepalive();
    this.#isPinged = true;
    this.#connection.ping(KEEPALIVE_PING);
    this.wake();
    this.#setTimer(answerMs, () => {
      if (!this.#isPinged) return this.#pingIfSilent();
      this.#timer = undefined;
      this.#destroy(`no answer to a PING within ${answerMs} ms`);
    });
  }

  #setTimer(delayMs: number | undefined, callback: () => void = () => {}): void {
    this.#timer?.cancel();
    this.#timer = delayMs === undefined ? undefined : this.#clock.schedule(delayMs, callback);
  }

  #destroy(reason: string): void {
    this.#closeReason ??= reason;
    this.#socket.destroy();
  }
}

/**
 * Returns the message of a connection error. A host name with several addresses fails with one
 * error per address, and the combined error has no message.
 */
function reasonOf(error: Error): string {
  const errors: readonly unknown[] = error instanceof AggregateError ? error.errors : [error];
  return errors.map((one) => errorText(one)).join("; ");
}
