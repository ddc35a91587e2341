/** Adapts requests and responses of node:http, and of node:http2's compatible interface. */
import { type IncomingMessage, ServerResponse, validateHeaderValue } from "node:http";
import type { Http2ServerRequest, Http2ServerResponse, ServerHttp2Stream } from "node:http2";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { TLSSocket } from "node:tls";
import type { Clock } from "@sagong/base";
import type { PeerIdentity } from "../handler.ts";
import {
  peerIdentityOf,
  type PeerCertificateInfo,
  presentedCertificateOf,
} from "../listener/peer-identity.ts";
import type { HttpHandler, HttpRequest, HttpResponse } from "./http-exchange.ts";

/** The error code of HTTP/2 for a failure of the server (RFC 9113 §7). */
const INTERNAL_ERROR = 0x2;

export type NodeRequest = IncomingMessage | Http2ServerRequest;
export type NodeResponse = ServerResponse | Http2ServerResponse;

/** A client may keep sending for this long after it was answered. The connection is then closed. */
const ABANDONED_BODY_MS = 5_000;

/** Shared, because creating a stack trace costs more than a short request. */
const REQUEST_IS_OVER = new Error("the request is over");

/** Adapts a handler to Node's requests. */
export function adaptHttpHandler(
  handler: HttpHandler,
  { clock }: { readonly clock: Clock },
): (request: NodeRequest, response: NodeResponse) => void {
  return (request, response) => {
    const exchange = new NodeExchange(request, response, clock);
    handler(exchange, exchange);
  };
}

/**
 * Like `adaptHttpHandler`, for requests that ask for another protocol. The handler takes over the
 * connection or answers.
 */
export function adaptUpgrades(
  handler: HttpHandler,
  { clock }: { readonly clock: Clock },
): (request: IncomingMessage, socket: Duplex, head: Buffer) => void {
  return (request, connection, head) => {
    const response = new ServerResponse(request);
    response.shouldKeepAlive = false; // Node reads no second request from this connection.
    response.assignSocket(connection as Socket); // A response uses only the methods of a stream.
    const drain = (): void => void response.emit("drain");
    connection.on("drain", drain);
    const end = (): void => void connection.end(() => connection.destroy());
    response.once("finish", end);
    const exchange = new NodeExchange(request, response, clock, () => {
      connection.off("drain", drain);
      response.off("finish", end);
      response.detachSocket(connection as Socket); // See above.
      connection.once("close", () => response.emit("close"));
      if (head.length > 0) connection.unshift(head);
      return connection;
    });
    handler(exchange, exchange);
  };
}

class NodeExchange implements HttpRequest, HttpResponse {
  readonly #request: IncomingMessage;
  readonly #response: ServerResponse;
  readonly #clock: Clock;
  readonly takeConnection: (() => Duplex) | undefined;
  readonly #abortController = new AbortController();
  #headers: Record<string, string | undefined> | undefined;
  #isBodyRead = false;
  #wakeReader: (() => void) | undefined;
  #wakeWriter: (() => void) | undefined;

  constructor(
    request: NodeRequest,
    response: NodeResponse,
    clock: Clock,
    takeConnection?: () => Duplex,
  ) {
    this.takeConnection = takeConnection;
    // Both kinds are streams, and the methods and events used here are the same.
    this.#request = request as IncomingMessage;
    this.#response = response as ServerResponse; // Both kinds of responses have the same methods.
    this.#clock = clock;
    response.on("error", () => {}); // The client has disconnected. The event `close` follows.
    response.once("close", () => {
      this.#abortController.abort(REQUEST_IS_OVER);
      this.#wakeReader?.();
      this.#wakeWriter?.();
    });
  }

  get method(): string {
    return this.#request.method ?? "GET";
  }

  get url(): string {
    return this.#request.url ?? "/";
  }

  get headers(): Readonly<Record<string, string | undefined>> {
    if (this.#headers) return this.#headers;
    // No prototype, because the names come from the client.
    // Contains only strings.
    const headers = Object.create(null) as Record<string, string | undefined>;
    for (const [name, value] of Object.entries(this.#request.headers)) {
      headers[name] = Array.isArray(value) ? value.join(", ") : value;
    }
    this.#headers = headers;
    return headers;
  }

  fieldsOf(name: string): readonly string[] {
    const { rawHeaders } = this.#request;
    return rawHeaders.filter(
      (_value, at) => rawHeaders[at - 1]?.toLowerCase() === name && at % 2 === 1,
    );
  }

  get peer(): string {
    const { remoteAddress, remotePort } = this.#request.socket;
    return `${remoteAddress}:${remotePort}`;
  }

  get isSecure(): boolean {
    return this.#tlsSocket !== undefined;
  }

  get peerIdentity(): PeerIdentity | undefined {
    return this.#tlsSocket && peerIdentityOf(this.#tlsSocket);
  }

  get shownCertificate(): PeerCertificateInfo | undefined {
    return this.#tlsSocket && presentedCertificateOf(this.#tlsSocket);
  }

  get #tlsSocket(): TLSSocket | undefined {
    // On an HTTP/2 request, `socket` is a proxy that hides the TLS data.
    const { socket } = this.#stream?.session ?? this.#request;
    return socket instanceof TLSSocket ? socket : undefined;
  }

  get body(): AsyncIterable<Uint8Array> {
    return this.#readBody();
  }

  get signal(): AbortSignal {
    return this.#abortController.signal;
  }

  get statusCode(): number {
    return this.#response.statusCode;
  }

  set statusCode(code: number) {
    this.#response.statusCode = code;
  }

  get headersSent(): boolean {
    return this.#response.headersSent;
  }

  get writableEnded(): boolean {
    return this.#response.writableEnded || this.#abortController.signal.aborted;
  }

  get writableNeedDrain(): boolean {
    return (this.#stream ?? this.#response).writableNeedDrain;
  }

  setHeader(name: string, value: string | readonly string[]): void {
    const values = typeof value === "string" ? [value] : value;
    // Not all of Node's response classes check this.
    for (const one of values) validateHeaderValue(name, one);
    this.#response.setHeader(name, value);
  }

  hasHeader(name: string): boolean {
    return this.#response.hasHeader(name);
  }

  flushHeaders(): void {
    if (!this.writableEnded) this.#response.flushHeaders();
  }

  write(part: Uint8Array): boolean {
    return this.writableEnded || this.#response.write(part);
  }

  drained(): Promise<void> {
    return new Promise((resolve) => {
      if (this.writableEnded) return resolve();
      const done = (): void => {
        this.#response.off("drain", done);
        this.#wakeWriter = undefined;
        resolve();
      };
      this.#wakeWriter = done;
      this.#response.on("drain", done);
    });
  }

  end(part?: Uint8Array): void {
    if (this.writableEnded) return;
    if (!this.#isBodyRead && !this.#request.complete) this.#abandonBody();
    if (part === undefined) this.#response.end();
    else this.#response.end(part);
  }

  destroy(): void {
    const stream = this.#stream;
    if (stream) stream.close(INTERNAL_ERROR);
    else this.#response.destroy();
  }

  /** The HTTP/2 stream; undefined for HTTP/1.1 requests. */
  get #stream(): ServerHttp2Stream | undefined {
    return "stream" in this.#request
      ? (this.#request.stream as ServerHttp2Stream) // This kind of request has a stream.
      : undefined;
  }

  #abandonBody(): void {
    const stream = this.#stream;
    if (stream) {
      this.#response.once("finish", () => stream.close());
      return;
    }
    this.#isBodyRead = true;
    this.#wakeReader?.();
    const request = this.#request;
    // A listener for `readable` keeps the stream from flowing.
    request.removeAllListeners("readable");
    request.resume();
    const timer = this.#clock.schedule(ABANDONED_BODY_MS, () => request.socket.destroy());
    request.once("close", () => timer.cancel());
  }

  async *#readBody(): AsyncGenerator<Uint8Array> {
    const request = this.#request;
    const wake = (): void => this.#wakeReader?.();
    let error: Error | undefined;
    const fail = (cause: Error): void => {
      error = cause;
      wake();
    };
    request.on("readable", wake).on("end", wake).on("close", wake).on("error", fail);
    try {
      for (;;) {
        if (error) throw error;
        // The stream has no encoding, so it returns buffers.
        const part = this.#isBodyRead ? null : (request.read() as Buffer | null);
        if (part !== null) {
          yield part;
        } else if (request.readableEnded && !this.#isBodyRead) {
          return;
        } else if (this.#isBodyRead || request.destroyed || this.#abortController.signal.aborted) {
          throw new Error("the connection was closed");
        } else {
          await new Promise<void>((resolve) => {
            this.#wakeReader = resolve;
          });
        }
      }
    } finally {
      request.off("readable", wake).off("end", wake).off("close", wake).off("error", fail);
      this.#wakeReader = undefined;
    }
  }
}
