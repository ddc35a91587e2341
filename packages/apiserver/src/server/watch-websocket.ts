/**
 * A watch over a WebSocket, for programs that cannot read a response while it is being sent. Each
 * event is a message: text for JSON, binary for protobuf (apiserver, endpoints/handlers/watch.go).
 */
import type { IncomingMessage } from "node:http";
import type { Clock } from "@sagong/base";
import type { HttpRequest, HttpResponse } from "@sagong/rpc";
import type { WebSocket, WebSocketServer } from "ws";
import { protocolsWithoutToken } from "../authentication/bearer-tokens.ts";
import type { WatchEventWriter } from "./watch-event-writer.ts";
import type { Parts } from "./media/media.ts";

/** Maximum size of a client's message. Clients have nothing to send, so larger messages are an error. */
const MAX_MESSAGE_BYTES = 1_024;
/** Amount of unsent data at which the watch waits for the client. */
const MAX_WAITING_BYTES = 64 * 1024;
/** Protobuf frames start with their length. Messages do not need it. */
const FRAME_HEAD_BYTES = 4;

export function isWebSocketRequest({ headers, takeConnection }: HttpRequest): boolean {
  return takeConnection !== undefined && headers["upgrade"]?.toLowerCase() === "websocket";
}

export interface SocketWriterOptions {
  readonly request: HttpRequest;
  readonly response: HttpResponse;
  readonly clock: Clock;
  readonly isText: boolean;
  /** Clients that read nothing for this time are disconnected. */
  readonly stallMs: number;
}

export async function openSocketWriter(options: SocketWriterOptions): Promise<WatchEventWriter> {
  // Loaded on demand, because few clients use it.
  const { WebSocketServer: Server } = await import("ws");
  const server = new Server({
    noServer: true,
    clientTracking: false,
    maxPayload: MAX_MESSAGE_BYTES,
    perMessageDeflate: false,
  });
  return new SocketWriter(options, server);
}

class SocketWriter implements WatchEventWriter {
  readonly #options: SocketWriterOptions;
  readonly #server: WebSocketServer;
  #socket: WebSocket | undefined;
  #sent: Promise<void> = Promise.resolve();
  readonly sendsMessages = true;
  hasBegun = false;

  constructor(options: SocketWriterOptions, server: WebSocketServer) {
    this.#options = options;
    this.#server = server;
  }

  /** Accepts the WebSocket. Before this, errors can still be sent as HTTP responses. */
  begin(): void {
    const { request, response } = this.#options;
    if (this.hasBegun || !request.takeConnection) return;
    this.hasBegun = true;
    response.statusCode = 101; // Reported in metrics.
    // The fields of a request that `ws` reads.
    const { method, url } = request;
    const protocols = protocolsWithoutToken(request.headers["sec-websocket-protocol"] ?? "");
    const headers = { ...request.headers, "sec-websocket-protocol": protocols || undefined };
    const handshake = { method, url, headers } as unknown as IncomingMessage;
    const connection = request.takeConnection();
    this.#server.handleUpgrade(handshake, connection, Buffer.alloc(0), (socket) => {
      this.#socket = socket.on("error", () => socket.terminate()); // `close` ends the watch.
    });
  }

  add(event: Parts): Promise<void> | undefined {
    this.begin();
    const socket = this.#socket;
    const { isText } = this.#options;
    if (!socket) return undefined;
    const bytes = Buffer.concat(event);
    const message = isText ? bytes : bytes.subarray(FRAME_HEAD_BYTES);
    this.#sent = new Promise((resolve) => {
      socket.send(message, { binary: !isText }, () => resolve());
    });
    return socket.bufferedAmount > MAX_WAITING_BYTES ? this.flush() : undefined;
  }

  async flush(): Promise<void> {
    this.begin();
    if ((this.#socket?.bufferedAmount ?? 0) === 0) return;
    const { clock, stallMs } = this.#options;
    const stall = clock.schedule(stallMs, () => this.#socket?.terminate());
    await this.#sent;
    stall.cancel();
  }

  end(): void {
    this.#socket?.close();
  }
}
