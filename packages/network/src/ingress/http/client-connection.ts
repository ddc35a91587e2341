/**
 * A client's connection over HTTP/1.1. It reads one request after the other, and sends their
 * responses in the same order.
 *
 * CC1 The next request is only read after the end of the previous request and of its response.
 * CC2 After a request with invalid syntax or framing the connection is closed, because it is
 *     unknown where the next request would begin.
 */
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { Clock } from "@sagong/base";
import { shareReadBuffer, SocketWriter } from "@sagong/base/real";
import { httpDate } from "@sagong/rpc";
import type { ConnectionTimeouts, TimedConnection } from "../http1/connection-timeouts.ts";
import { HeadReader } from "../http1/head-reader.ts";
import { beginBody, type BodySource, type IncomingBody } from "../http1/incoming-body.ts";
import { FieldScanner } from "../http1/message/field-lines.ts";
import { REQUEST_ROLES } from "../http1/message/field-roles.ts";
import { MessageError } from "../http1/message/message-error.ts";
import { type Http1RequestHead, parseRequestHead } from "../http1/message/request-head.ts";
import { OutgoingBody } from "../http1/outgoing-body.ts";
import { addToWriteBatch, type BatchedWriter, writeMessage } from "../http1/write-batch.ts";
import type { Entry } from "../routes/route.ts";
import { type ResponseMessage, STREAM_MS } from "./endpoint-response.ts";
import type { Exchange } from "./exchange.ts";
import { type ExchangeConnection, framingOf, Http1Exchange, statusLine } from "./http1-exchange.ts";

/** Maximum size of a request's head: the same as nginx's four buffers of 8 KiB. */
export const HEADER_BYTES: number = 32 * 1024;
/** Idle timeout of a connection: the same as nginx's keepalive_timeout. */
export const IDLE_MS = 75_000;
/** Time from the first to the last byte of a request's head. */
const HEADERS_MS = 30_000;
/**
 * Time for which a client may continue to send after its request was answered. Then the connection
 * is closed.
 */
const ABANDONED_BODY_MS = 5_000;
/**
 * Idle timeouts after a client has half-closed its connection. Such a client may still wait for a
 * response, or it may be gone. `asked` applies before the response begins, `answering` during it.
 */
const HALF_OPEN_MS = { asked: 10_000, answering: 1_000 } as const;

const KEPT = `connection: keep-alive\r\nkeep-alive: timeout=${IDLE_MS / 1_000}\r\n\r\n`;
const CLOSED = "connection: close\r\n\r\n";
const CONTINUE = "HTTP/1.1 100 Continue\r\n\r\n";
const NO_BYTES = Buffer.alloc(0);

export interface ClientConnectionOptions {
  readonly clock: Clock;
  readonly timeouts: ConnectionTimeouts;
  readonly onRequest: (exchange: Exchange) => void;
  readonly onClose: (connection: ClientConnection) => void;
}

export class ClientConnection
  implements BodySource, ExchangeConnection, TimedConnection, BatchedWriter
{
  timeoutAtMs: number = Infinity;
  readonly entry: Entry;
  readonly peer: string;
  readonly #socket: Socket;
  readonly #writer: SocketWriter;
  readonly #options: ClientConnectionOptions;
  readonly #heads = new HeadReader(HEADER_BYTES);
  readonly #scanner = new FieldScanner(REQUEST_ROLES);
  /** Received bytes after the current request. */
  #held: Buffer = NO_BYTES;
  #exchange: Http1Exchange | undefined;
  /** The body of the request, until it has arrived completely. */
  #input: IncomingBody | undefined;
  /** The body of the response, while it is sent. */
  #output: OutgoingBody | undefined;
  /** A complete response that waits for `flush`. */
  #unsentHead = "";
  #unsentBody: Buffer = NO_BYTES;
  #expectsContinue = false;
  #hasResponded = false;
  /** Whether the connection stays open after the response. */
  #isKept = true;
  #isShutDown = false;
  /** Whether further bytes are ignored. */
  #ignoresInput = false;
  #hasClientEnded = false;
  #isReading = false;
  /** Number of sent bytes at the last check of a half-open connection. */
  #sentBytes = -1;

  constructor(socket: Socket, options: ClientConnectionOptions) {
    this.#socket = socket;
    this.#writer = new SocketWriter(socket);
    this.#options = options;
    this.entry = "encrypted" in socket ? "https" : "http";
    this.peer = socket.remoteAddress?.replace(/^::ffff:/, "") ?? "";
    socket.allowHalfOpen = true;
    shareReadBuffer(socket);
    socket.on("data", this.#read);
    socket.on("drain", this.#onDrain);
    socket.on("end", this.#onClientEnd);
    socket.on("close", this.#onClose);
    options.timeouts.add(this);
    options.timeouts.set(this, HEADERS_MS);
  }

  /** Closes the connection after the current response. */
  shutdown(): void {
    this.#isShutDown = true;
    if (!this.#exchange) this.#end();
  }

  respond(exchange: Http1Exchange, response: ResponseMessage): void {
    const { status, lines, hasDate, body, trailers } = response;
    const isWhole = Buffer.isBuffer(body);
    if (this.#exchange !== exchange) {
      if (!isWhole) body.destroy();
      return;
    }
    // The client must not mistake the aborted response for a complete response.
    if (this.#hasResponded) return void this.#socket.destroy();
    this.#hasResponded = true;
    const framing = framingOf(response, exchange.head);
    const isCut = framing.hasBody && framing.body === "close";
    const isUnread = isWhole && this.#input !== undefined;
    this.#isKept = exchange.head.isKept && !isCut && !isUnread && !this.#isShutDown;
    const date = hasDate ? "" : `date: ${httpDate(this.#options.clock.wallMs())}\r\n`;
    const last = this.#isKept ? KEPT : CLOSED;
    const head = `${statusLine(status)}${lines}${date}${framing.line}${last}`;
    if (isWhole) {
      this.#unsentHead = head;
      this.#unsentBody = framing.hasBody ? body : NO_BYTES;
      return addToWriteBatch(this);
    }
    this.#socket.cork(); // The first part of the body can go into the same packet.
    this.#socket.write(head, "latin1");
    setImmediate(() => this.#socket.uncork());
    if (!framing.hasBody) {
      body.destroy();
      return this.#onSent();
    }
    this.#output = new OutgoingBody(this.#socket, body, {
      framing: framing.body,
      trailers,
      onPart: () => {},
      onEnd: (hasEnd) => {
        this.#output = undefined;
        if (hasEnd) this.#onSent();
        else this.#socket.destroy();
      },
    });
  }

  flush(): void {
    const head = this.#unsentHead;
    const body = this.#unsentBody;
    this.#unsentHead = "";
    this.#unsentBody = NO_BYTES;
    if (this.#socket.destroyed) return;
    writeMessage(this.#writer, head, body);
    if (!this.#socket.destroyed) this.#onSent();
  }

  detach(): Duplex {
    const socket = this.#socket;
    this.#options.timeouts.delete(this);
    this.#options.onClose(this);
    socket.pause();
    socket.off("data", this.#read).off("drain", this.#onDrain);
    socket.off("end", this.#onClientEnd).off("close", this.#onClose);
    socket.allowHalfOpen = false;
    if (this.#held.length > 0) socket.unshift(this.#held);
    return socket;
  }

  onTimeout(): void {
    if (this.#exchange) {
      const isQuiet = SocketWriter.bytesWritten(this.#socket) === this.#sentBytes;
      if (this.#hasClientEnded && !isQuiet) this.#watchHalfOpen();
      else this.#socket.destroy();
    } else if (this.#heads.hasBegun && !this.#ignoresInput) {
      this.#refuse(new MessageError("the header fields did not arrive in time", 408));
    } else {
      this.#socket.destroy();
    }
  }

  pauseBody(): void {
    this.#socket.pause();
  }

  resumeBody(): void {
    if (this.#expectsContinue && !this.#hasResponded) this.#socket.write(CONTINUE, "latin1");
    this.#expectsContinue = false;
    this.#socket.resume();
  }

  abandonBody(): void {
    this.#input = undefined;
    this.#isKept = false;
    this.#ignoresInput = true;
  }

  readonly #read = (bytes: Buffer): void => {
    if (this.#ignoresInput) return;
    let left = bytes;
    if (this.#input) {
      try {
        left = bytes.subarray(this.#input.read(bytes));
      } catch (error) {
        return this.#refuse(error);
      }
      if (!this.#input.isComplete) return;
      this.#input = undefined;
      if (!this.#exchange) this.#options.timeouts.set(this, IDLE_MS);
    }
    this.#bufferPipelinedBytes(left);
    if (!this.#exchange) this.#readRequests();
    else if (this.#held.length > HEADER_BYTES) this.#socket.pause();
  };

  /**
   * Buffers bytes of the next requests. An empty slice is not stored, because it would keep its
   * whole parent buffer in memory.
   */
  #bufferPipelinedBytes(bytes: Buffer): void {
    if (bytes.length === 0) return;
    this.#held = this.#held.length === 0 ? bytes : Buffer.concat([this.#held, bytes]);
  }

  /** Reads the buffered requests. Stops at the first one that is not answered immediately. */
  #readRequests(): void {
    if (this.#isReading) return;
    this.#isReading = true;
    while (!this.#exchange && !this.#input && !this.#ignoresInput && this.#held.length > 0) {
      const bytes = this.#held;
      this.#held = NO_BYTES;
      try {
        const isFirst = !this.#heads.hasBegun;
        const text = this.#heads.read(bytes);
        if (text !== undefined)
          this.#startExchange(parseRequestHead(text, this.#scanner), this.#heads.takeRest());
        else if (isFirst) this.#options.timeouts.set(this, HEADERS_MS);
      } catch (error) {
        this.#refuse(error);
      }
    }
    this.#isReading = false;
    if (this.#hasClientEnded && !this.#exchange && !this.#input) this.#end();
  }

  #startExchange(head: Http1RequestHead, rest: Buffer): void {
    const { length, isChunked, expect } = head.fields;
    const bodyEnd = isChunked ? "last chunk" : (length ?? 0);
    const begun = bodyEnd === 0 ? undefined : beginBody(bodyEnd, rest, this);
    this.#input = begun?.rest;
    this.#bufferPipelinedBytes(begun ? rest.subarray(begun.used) : rest);
    this.#expectsContinue = begun?.rest !== undefined && expect?.toLowerCase() === "100-continue";
    this.#hasResponded = false;
    this.timeoutAtMs = Infinity;
    this.#exchange = new Http1Exchange(this, head, begun);
    if (this.#hasClientEnded) this.#watchHalfOpen();
    this.#options.onRequest(this.#exchange);
  }

  /** Called when the whole response was passed to the socket. */
  #onSent(): void {
    if (this.#socket.writableLength === 0) return this.#finishExchange();
    this.#options.timeouts.set(this, STREAM_MS);
    this.#socket.write(NO_BYTES, () => this.#finishExchange()); // Called after all earlier bytes.
  }

  #finishExchange(): void {
    const exchange = this.#exchange;
    if (!exchange) return; // The connection was closed.
    this.#exchange = undefined;
    exchange.onEnd?.(true);
    if (!this.#isKept || this.#isShutDown) return this.#end();
    this.#options.timeouts.set(this, this.#input ? ABANDONED_BODY_MS : IDLE_MS);
    this.#input?.stream.resume();
    if (this.#socket.isPaused()) this.#socket.resume();
    this.#readRequests();
  }

  /**
   * Closes our side of the connection. The client gets some time to close its side, so that it can
   * still read the response.
   */
  #end(): void {
    this.#ignoresInput = true;
    this.#held = NO_BYTES;
    this.#options.timeouts.set(this, ABANDONED_BODY_MS);
    this.#socket.end();
    this.#socket.resume();
  }

  /** Answers an invalid request, unless its response has already begun. */
  #refuse(error: unknown): void {
    if (!(error instanceof MessageError)) throw error;
    const exchange = this.#exchange;
    if (this.#hasResponded && exchange) return void this.#socket.destroy(error);
    this.#exchange = undefined;
    this.#ignoresInput = true;
    const text = `${error.status}: ${error.message}\n`;
    const head = `${statusLine(error.status)}content-type: text/plain; charset=utf-8\r\n`;
    const length = `content-length: ${text.length}\r\n`;
    this.#socket.write(`${head}${length}${CLOSED}${text}`, "latin1");
    this.#input?.fail(error);
    this.#input = undefined;
    exchange?.onEnd?.(false);
    this.#end();
  }

  readonly #onDrain = (): void => {
    this.#output?.drained();
  };

  readonly #onClientEnd = (): void => {
    this.#hasClientEnded = true;
    if (this.#input?.onConnectionEnd() === false) return void this.#socket.destroy();
    if (this.#exchange) this.#watchHalfOpen();
    else this.#end();
  };

  #watchHalfOpen(): void {
    this.#sentBytes = SocketWriter.bytesWritten(this.#socket);
    const timeoutMs = HALF_OPEN_MS[this.#hasResponded ? "answering" : "asked"];
    this.#options.timeouts.set(this, timeoutMs);
  }

  readonly #onClose = (): void => {
    this.#options.timeouts.delete(this);
    this.#options.onClose(this);
    const exchange = this.#exchange;
    this.#exchange = undefined;
    this.#output?.stop();
    this.#input?.fail(new Error("the client closed the connection"));
    exchange?.onEnd?.(false);
  };
}
