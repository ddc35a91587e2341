/**
 * The socket of one connection. It drives a `ServerConnection` and its streams. All data that is
 * ready at the end of a turn, including its promises, is sent in one write. While the socket is
 * behind, no more frames are created. If too much output waits, no more input is read.
 */
import type { Socket } from "node:net";
import { TLSSocket } from "node:tls";
import { type Clock, EMPTY_BYTES, totalByteLength } from "@sagong/base";
import { shareReadBuffer, SocketWriter } from "@sagong/base/real";
import type { PeerIdentity } from "../../handler.ts";
import { type PeerCertificateInfo, presentedCertificateOf } from "../../listener/peer-identity.ts";
import type { HttpHandler } from "../../http/http-exchange.ts";
import type { Http2Socket } from "../../listener/connection-listener.ts";
import { RpcError, StatusCode } from "../../status.ts";
import type { DeadlineTimer } from "../deadline-timer.ts";
import type { ServerEvent } from "../connection/connection-event.ts";
import type { ConnectionLimits } from "../connection/limits.ts";
import { ProbeAnswers } from "../connection/probe-answers.ts";
import { ServerConnection } from "../connection/server-connection.ts";
import { StreamMap } from "../connection/stream-map.ts";
import { PROCESS_WINDOW_BUDGET } from "../connection/window-budget.ts";
import {
  type ConnectionTimeouts,
  TimeoutMonitor,
  type WatchedConnection,
} from "./connection-timeouts.ts";
import { ErrorCode } from "../frames/error-code.ts";
import type { NonGrpcRequest } from "./request-head.ts";
import { trailersOnly } from "./response-fields.ts";
import { HttpStream } from "./http-stream.ts";
import { LargeRequests } from "./large-requests.ts";
import type { CallHost } from "./server-call.ts";
import type { ReceiveBudget } from "./receive-budget.ts";
import { type MethodEntry, RequestRouteCache } from "./request-meanings.ts";
import { StreamCall } from "./stream-call.ts";
import type { StreamHandler } from "./stream-user.ts";
import { UnaryCall } from "./unary-call.ts";

/** The content of a keepalive PING has no meaning. */
const KEEPALIVE_PING: Uint8Array = new Uint8Array(8);
/** Shared, because each waiter of a lock cancels a watch, and a stack trace costs more than the call. */
const CANCELLED = new RpcError(StatusCode.cancelled, "the client cancelled the call");

export interface ServerSocketOptions {
  readonly methods: ReadonlyMap<string, MethodEntry>;
  /** Handles requests that are not gRPC. Default: they are refused. */
  readonly http: HttpHandler | undefined;
  readonly requestBytesMax: number;
  readonly compresses: boolean;
  readonly budget: ReceiveBudget;
  /** Marks the client as trusted, and returns its new maximum request size. Not set if all clients are trusted. */
  readonly admit?: (() => number) | undefined;
  readonly limits: ConnectionLimits;
  readonly times: ConnectionTimeouts;
}

export interface ServerSocketDependencies {
  readonly clock: Clock;
  readonly deadlines: DeadlineTimer;
}

type RequestEvent = ServerEvent & { readonly kind: "request" };

export class ServerSocket implements CallHost, WatchedConnection {
  readonly connection: ServerConnection;
  readonly clock: Clock;
  readonly deadlines: DeadlineTimer;
  readonly peer: string;
  readonly peerIdentity: PeerIdentity | undefined;
  requestBytesMax: number;
  readonly compresses: boolean;
  readonly budget: ReceiveBudget;
  readonly largeRequests: LargeRequests = new LargeRequests(this);
  #isAdmitted = false;
  readonly #socket: Socket;
  readonly #writer: SocketWriter;
  readonly #options: ServerSocketOptions;
  readonly #timeoutWatch: TimeoutMonitor;
  readonly #probes: ProbeAnswers;
  readonly #users = new StreamMap<StreamHandler>();
  /** Callbacks by stream, for responses that are not completely sent yet. */
  readonly #waiting = new Map<number, () => void>();
  /** Callbacks by stream, which also run if the stream or the socket fails. */
  readonly #closing = new Map<number, () => void>();
  readonly #meanings: RequestRouteCache;
  #isAwake = false;
  readonly #flush = (): void => {
    this.#isAwake = false;
    this.#write();
  };
  readonly #flushSoon = (): void => {
    process.nextTick(this.#flush);
  };

  constructor(
    { socket, peerIdentity }: Pick<Http2Socket, "socket" | "peerIdentity">,
    options: ServerSocketOptions,
    { clock, deadlines }: ServerSocketDependencies,
  ) {
    this.#socket = socket;
    this.#writer = new SocketWriter(socket);
    this.#options = options;
    this.clock = clock;
    this.deadlines = deadlines;
    this.peer = `${socket.remoteAddress}:${socket.remotePort}`;
    this.peerIdentity = peerIdentity;
    this.requestBytesMax = options.requestBytesMax;
    this.compresses = options.compresses;
    this.budget = options.budget;
    this.#meanings = new RequestRouteCache(options.methods);
    this.connection = new ServerConnection(options.limits, {
      clock,
      windowBudget: PROCESS_WINDOW_BUDGET,
    });
    this.#probes = new ProbeAnswers(clock, () => {
      this.connection.answerProbe();
      this.wake();
    });
    this.#timeoutWatch = new TimeoutMonitor(this, { clock, times: options.times });
  }

  get shownCertificate(): PeerCertificateInfo | undefined {
    return this.#socket instanceof TLSSocket ? presentedCertificateOf(this.#socket) : undefined;
  }

  /** Takes over the socket. `first` contains the bytes that were already read. */
  start(first: Uint8Array): void {
    this.#socket.setNoDelay(true);
    shareReadBuffer(this.#socket);
    // Use a plain array: a view of a Buffer costs 50 % more, and a request needs five views.
    this.#socket.on("data", ({ buffer, byteOffset, length }: Buffer) =>
      this.#read(new Uint8Array(buffer, byteOffset, length)),
    );
    this.#socket.on("drain", () => this.#onDrain());
    this.#socket.on("close", () => this.#onClose());
    this.#timeoutWatch.start();
    if (first.length > 0) this.#read(first);
    this.wake();
  }

  /** Starts the shutdown: accepts no new calls, ends streams, and lets unary calls finish. */
  shutdown(): void {
    this.connection.shutdown();
    for (const user of this.#users.values()) user.onShutdown();
    this.wake();
  }

  admit(): void {
    const { admit } = this.#options;
    if (this.#isAdmitted || !admit) return;
    this.#isAdmitted = true;
    this.requestBytesMax = admit();
    this.connection.expectBulk();
    this.wake();
  }

  wake(): void {
    if (this.#isAwake) return;
    this.#isAwake = true;
    process.nextTick(this.#flush);
  }

  ended(streamId: number): void {
    this.#users.delete(streamId);
  }

  whenSent(streamId: number, then: () => void): void {
    this.#waiting.set(streamId, then);
  }

  whenClosed(streamId: number, then: () => void): void {
    if (this.#socket.destroyed || !this.connection.isOpen(streamId)) then();
    else this.#closing.set(streamId, then);
  }

  holdLargeRequests(): () => void {
    return this.largeRequests.hold();
  }

  // Interface for `TimeoutMonitor`

  get isSetUp(): boolean {
    return this.connection.isSettingsAcked;
  }

  ping(): void {
    this.connection.ping(KEEPALIVE_PING);
    this.wake();
  }

  refuseSetup(): void {
    this.connection.close(ErrorCode.settingsTimeout, "The client does not acknowledge SETTINGS");
    this.#handleEvents();
    this.wake();
  }

  cut(): void {
    this.#socket.destroy();
  }

  #read(chunk: Uint8Array): void {
    // Run after the promises of this turn, so that their responses are sent in the same write.
    const isFirst = !this.#isAwake;
    this.#isAwake = true;
    this.connection.receive(chunk);
    this.#handleEvents();
    this.#timeoutWatch.onDataReceived(this.connection.isWithinFieldBlock);
    if (isFirst) queueMicrotask(this.#flushSoon);
  }

  #handleEvents(): void {
    for (let events = this.connection.takeEvents(); events.length > 0;) {
      for (const event of events) this.#handle(event);
      events = this.connection.takeEvents();
    }
  }

  #handle(event: ServerEvent): void {
    switch (event.kind) {
      case "request":
        return this.#onRequest(event);
      case "data": {
        const user = this.#users.get(event.streamId);
        if (user === undefined) return undefined;
        if (event.data.length > 0) user.onData(event.data, event.endStream);
        if (event.endStream) user.onEnd();
        return undefined;
      }
      case "trailers":
        return this.#users.get(event.streamId)?.onEnd();
      case "reset":
        return this.#users.get(event.streamId)?.onCancel(CANCELLED);
      case "writable":
        return this.#users.get(event.streamId)?.onWritable();
      case "probe":
        return this.#probes.onProbe();
      case "pong":
        return undefined;
      case "closed":
        return this.wake();
    }
  }

  #onRequest(event: RequestEvent): void {
    const { streamId, fields, endStream } = event;
    // Already reset (CVE-2023-44487): do not start any work for it.
    if (!this.connection.isOpen(streamId)) return;
    const meaning = this.#meanings.of(fields);
    if (meaning.kind === "http") return this.#onPlainRequest(event, meaning.head);
    if (meaning.kind === "refused") {
      return this.connection.sendResponseHead(streamId, trailersOnly(meaning.error), {
        endStream: true,
      });
    }
    if (meaning.call.method.kind === "unary") {
      const call = new UnaryCall(this, streamId, meaning.call);
      this.#users.set(streamId, call);
      if (endStream) call.onEnd();
      return;
    }
    const call = new StreamCall(this, streamId, meaning.call);
    this.#users.set(streamId, call);
    this.connection.keepFlowing(streamId);
    call.start();
    if (endStream) call.onEnd();
  }

  #onPlainRequest(event: RequestEvent, { httpStatus }: NonGrpcRequest): void {
    const { http } = this.#options;
    if (http === undefined) {
      const status = [{ name: ":status", value: httpStatus }];
      return this.connection.sendResponseHead(event.streamId, status, { endStream: true });
    }
    const stream = new HttpStream(this, event);
    this.#users.set(event.streamId, stream);
    this.connection.keepFlowing(event.streamId);
    if (event.endStream) stream.onEnd();
    http(stream, stream);
  }

  #write(): void {
    const { connection } = this;
    const socket = this.#socket;
    while (connection.hasOutput && !socket.writableNeedDrain && socket.writable) {
      // Collect the callbacks before more frames are created. At this point, all data of ended
      // streams is in this output or in earlier output.
      const told = this.#waiting.size > 0 ? this.#takeEndedCallbacks() : undefined;
      const output = connection.takeOutput();
      const bytes = totalByteLength(output);
      if (this.#writer.write(output)) connection.reuseOutput();
      this.#probes.onSent(bytes);
      // The callback runs after all earlier bytes.
      if (told) socket.write(EMPTY_BYTES, (error) => runSentCallbacks(told, error));
      this.#handleEvents();
    }
    if (connection.isClosed && !connection.hasOutput) {
      socket.end(() => socket.destroy());
    } else if (!connection.wantsInput && !socket.isPaused()) {
      socket.pause();
    }
    if (socket.writableNeedDrain || connection.isClosed) this.#timeoutWatch.onStalled();
    if (this.#closing.size > 0) this.#reportClosedStreams();
  }

  #reportClosedStreams(): void {
    for (const [streamId, then] of this.#closing) {
      if (!this.#socket.destroyed && this.connection.isOpen(streamId)) continue;
      this.#closing.delete(streamId);
      then();
    }
  }

  /** Removes and returns the callbacks whose streams have ended. */
  #takeEndedCallbacks(): readonly (() => void)[] | undefined {
    const told: (() => void)[] = [];
    for (const [streamId, then] of this.#waiting) {
      if (this.connection.isOpen(streamId)) continue;
      this.#waiting.delete(streamId);
      told.push(then);
    }
    return told.length > 0 ? told : undefined;
  }

  #onDrain(): void {
    this.#timeoutWatch.onProgress();
    this.#write();
    if (this.connection.wantsInput && this.#socket.isPaused()) this.#socket.resume();
  }

  #onClose(): void {
    this.#timeoutWatch.stop();
    this.#probes.stop();
    this.largeRequests.stop();
    this.#waiting.clear();
    const error = new RpcError(StatusCode.cancelled, "the client closed the connection");
    for (const user of this.#users.values()) user.onCancel(error);
    this.connection.close(ErrorCode.noError, ""); // Returns its windows to the budget.
    this.#reportClosedStreams();
  }
}

/**
 * Runs the callbacks, unless the socket has failed. A failed socket may still be reading from the
 * buffers.
 */
function runSentCallbacks(told: readonly (() => void)[], error: Error | null | undefined): void {
  if (error) return;
  for (const then of told) then();
}
