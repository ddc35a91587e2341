/**
 * A connection to an endpoint for consecutive requests over HTTP/1.1.
 *
 * KC1 A connection is only reused after a complete request and a complete response with no bytes
 *     after it.
 * KC2 An invalid response, or one that nobody reads, closes the connection.
 */
import { connect, isIP, type Socket } from "node:net";
import { type ConnectionOptions, connect as connectTls } from "node:tls";
import { type Clock, errorText } from "@sagong/base";
import { shareReadBuffer, SocketWriter } from "@sagong/base/real";
import type { ConnectionTimeouts, TimedConnection } from "../http1/connection-timeouts.ts";
import { HeadReader } from "../http1/head-reader.ts";
import { beginBody, type BodySource, type IncomingBody } from "../http1/incoming-body.ts";
import { FieldScanner } from "../http1/message/field-lines.ts";
import { RESPONSE_ROLES } from "../http1/message/field-roles.ts";
import { MessageError } from "../http1/message/message-error.ts";
import { parseResponseHead } from "../http1/message/response-head.ts";
import { isRequestedUpgrade } from "../http1/message/upgrade-protocol.ts";
import { OutgoingBody } from "../http1/outgoing-body.ts";
import { addToWriteBatch, type BatchedWriter, writeMessage } from "../http1/write-batch.ts";
import type { EndpointTimeouts } from "../routes/route.ts";
import type { EndpointTls, SocketEndpoint } from "../routes/service-endpoints.ts";
import {
  ANSWER_MS,
  AttemptError,
  type AttemptReceiver,
  CONNECT_MS,
  HEADER_BYTES,
  STREAM_MS,
  type UpstreamRequest,
} from "./endpoint-response.ts";

export interface EndpointConnectionOptions {
  readonly clock: Clock;
  readonly timeouts: ConnectionTimeouts;
  readonly connectMs?: number | undefined;
  /** Called when the connection can take another request. */
  readonly onIdle: (connection: EndpointConnection) => void;
  readonly onClose: (connection: EndpointConnection) => void;
}

interface PendingRequest {
  readonly request: UpstreamRequest;
  readonly receiver: AttemptReceiver;
}

const NO_BYTES = Buffer.alloc(0);
const NO_TRAILERS = (): string => "";

export class EndpointConnection implements BodySource, TimedConnection, BatchedWriter {
  timeoutAtMs: number = Infinity;
  readonly #endpoint: SocketEndpoint;
  readonly #socket: Socket;
  readonly #writer: SocketWriter;
  readonly #options: EndpointConnectionOptions;
  readonly #heads = new HeadReader(HEADER_BYTES);
  readonly #scanner = new FieldScanner(RESPONSE_ROLES);
  #isConnected = false;
  #isLate = false;
  #error: Error | undefined;
  #waiting: PendingRequest | undefined;
  /** Timeouts of the latest request. */
  #limits: EndpointTimeouts | undefined;
  /** The head of the request, until it is sent. */
  #unsentHead: string | undefined;
  /** The body of the response, if it has not arrived completely. */
  #input: IncomingBody | undefined;
  /** Whether the connection can be used again after the response. */
  #isKept = false;
  /** The body of the request, while it is sent. */
  #output: OutgoingBody | undefined;

  constructor(endpoint: SocketEndpoint, options: EndpointConnectionOptions) {
    const { address: host, port, tls } = endpoint;
    this.#endpoint = endpoint;
    this.#options = options;
    const socket = tls
      ? connectTls({ ...tlsOptionsOf(tls, "http/1.1"), host, port })
      : connect({ host, port, noDelay: true });
    if (tls) socket.setNoDelay();
    this.#socket = socket;
    this.#writer = new SocketWriter(socket);
    const timer = options.clock.schedule(options.connectMs ?? CONNECT_MS, () => {
      socket.destroy(new Error("no connection in time"));
    });
    socket.once(tls ? "secureConnect" : "connect", () => {
      this.#isConnected = true;
      timer.cancel();
      shareReadBuffer(socket);
      this.flush();
    });
    socket.on("data", this.#read);
    socket.on("drain", () => {
      if (this.#output) this.#restartTimeout();
      this.#output?.drained();
    });
    socket.on("end", () => this.#input?.onConnectionEnd());
    socket.on("error", (error) => {
      this.#error ??= error;
    });
    socket.once("close", () => {
      timer.cancel();
      this.#onClose();
    });
    options.timeouts.add(this);
  }

  /** Sends a request. Only one at a time. `head` includes the final empty line. */
  ask(request: UpstreamRequest, head: string, receiver: AttemptReceiver): void {
    this.#waiting = { request, receiver };
    request.cancellation.onCancel = this.#cancel;
    this.#limits = request.timeouts;
    this.timeoutAtMs = Infinity;
    this.#unsentHead = head;
    if (this.#isConnected) addToWriteBatch(this);
  }

  /** Sends the request. Its body is not read before the connection is established. */
  flush(): void {
    const head = this.#unsentHead;
    if (head === undefined || !this.#waiting || !this.isOpen) return;
    this.#unsentHead = undefined;
    const { body = NO_BYTES, length, trailers } = this.#waiting.request;
    if (Buffer.isBuffer(body)) {
      this.#restartTimeout();
      return writeMessage(this.#writer, head, body);
    }
    this.#writer.writeLatin1(head);
    this.#output = new OutgoingBody(this.#socket, body, {
      framing: length ?? "chunked",
      trailers,
      onPart: () => this.#restartTimeout(),
      onEnd: (isWhole) => {
        this.#output = undefined;
        if (isWhole) this.#restartTimeout();
        else this.#socket.destroy(new Error("the client did not send the whole body"));
      },
    });
    this.#restartTimeout();
  }

  /** Sets the timeout for the next step. A slow client does not count against a short timeout. */
  #restartTimeout(): void {
    const limits = this.#limits;
    let timeoutMs = limits?.readMs ?? (this.#input ? STREAM_MS : ANSWER_MS);
    if (this.#input) {
      if (this.#socket.isPaused()) timeoutMs = Math.max(timeoutMs, STREAM_MS);
    } else if (this.#output) {
      const sendMs = limits?.sendMs ?? ANSWER_MS;
      timeoutMs = this.#socket.writableNeedDrain ? sendMs : Math.max(sendMs, ANSWER_MS);
    }
    this.#options.timeouts.set(this, timeoutMs);
  }

  readonly #cancel = (): void => this.close();

  /** Whether another request can be sent. */
  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  setIdleTimeout(timeoutMs: number): void {
    this.#options.timeouts.set(this, timeoutMs);
  }

  close(): void {
    this.#socket.destroy();
  }

  onTimeout(): void {
    this.#isLate = true;
    this.#socket.destroy(new Error("no answer in time"));
  }

  pauseBody(): void {
    this.#socket.pause();
  }

  resumeBody(): void {
    if (!this.#socket.isPaused()) return;
    this.#socket.resume();
    this.#restartTimeout();
  }

  abandonBody(): void {
    this.close();
  }

  readonly #read = (bytes: Buffer): void => {
    try {
      if (this.#input) this.#readBody(this.#input, bytes);
      else if (this.#waiting && this.#unsentHead === undefined)
        this.#readHead(this.#waiting, bytes);
      else this.close(); // There is no request for this data.
    } catch (error) {
      this.#error ??= new Error(`invalid response: ${errorText(error)}`, { cause: error });
      this.close();
    }
  };

  #readHead(waiting: PendingRequest, bytes: Buffer): void {
    const { request } = waiting;
    let text = this.#heads.read(bytes);
    let head =
      text === undefined ? undefined : parseResponseHead(text, request.method, this.#scanner);
    // The informational responses 100 and 103 come before the real one.
    while (head && head.status < 200 && head.status !== 101) {
      text = this.#heads.read(this.#heads.takeRest());
      head =
        text === undefined ? undefined : parseResponseHead(text, request.method, this.#scanner);
    }
    if (!head) return this.#restartTimeout();
    if (head.status === 101 && !isRequestedUpgrade(request.upgrade, head.fields.upgrade))
      throw new MessageError("the response changes to a protocol that nobody has asked for");
    const { status, fields } = head;
    const { lines, hasDate, length } = fields;
    const rest = this.#heads.takeRest();
    if (status === 101) {
      this.#waiting = undefined;
      request.cancellation.onCancel = undefined;
      const upgraded = { socket: this.#detach(), head: rest };
      return waiting.receiver.onAnswer({
        status,
        lines,
        hasDate,
        length,
        body: NO_BYTES,
        trailers: NO_TRAILERS,
        upgraded,
      });
    }
    this.#isKept = head.isKept && request.upgrade === undefined;
    const { body, trailers, used, rest: input } = beginBody(head.bodyEnd, rest, this);
    this.#waiting = undefined;
    this.#input = input;
    // The connection may serve another request later, so only the body is cancelled.
    request.cancellation.onCancel = Buffer.isBuffer(body) ? undefined : () => void body.destroy();
    if (input) this.#restartTimeout();
    else this.#release(used === rest.length);
    waiting.receiver.onAnswer({ status, lines, hasDate, length, body, trailers });
  }

  #readBody(input: IncomingBody, bytes: Buffer): void {
    const used = input.read(bytes);
    if (!input.isComplete) return this.#restartTimeout();
    this.#input = undefined;
    this.#release(used === bytes.length);
  }

  /** Called after a complete response. `isClean`: no further bytes were received. */
  #release(isClean: boolean): void {
    // The endpoint may answer before it has received the whole request.
    const isSent = this.#output === undefined;
    this.#output?.stop();
    this.#output = undefined;
    if (!this.#isKept || !isClean || !isSent) return this.close();
    if (this.#socket.isPaused()) this.#socket.resume();
    this.#options.onIdle(this);
  }

  /** Hands the socket over to the caller after an upgrade. */
  #detach(): Socket {
    const socket = this.#socket;
    this.#options.timeouts.delete(this);
    socket.pause();
    socket.off("data", this.#read);
    return socket;
  }

  #onClose(): void {
    this.#options.timeouts.delete(this);
    this.#options.onClose(this);
    const error = this.#error ?? closedError();
    this.#output?.stop();
    const wasTaken = this.#isConnected ? "maybe" : "no";
    this.#input?.fail(error);
    this.#input = undefined;
    const waiting = this.#waiting;
    this.#waiting = undefined;
    const isLate = this.#isLate;
    waiting?.receiver.onFailure(this.#endpoint, new AttemptError(error, { wasTaken, isLate }));
  }
}

/** The error that Node's own HTTP client reports for a closed connection. */
function closedError(): Error {
  return Object.assign(new Error("the connection was closed"), { code: "ECONNRESET" });
}

/** TLS options for connections to an endpoint. */
export function tlsOptionsOf(
  { serverName, isVerified }: EndpointTls,
  protocol: "h2" | "http/1.1",
): ConnectionOptions {
  return {
    rejectUnauthorized: isVerified,
    ALPNProtocols: [protocol],
    // The server name must not be an IP address (RFC 6066 §3).
    ...(isIP(serverName) === 0 ? { servername: serverName } : {}),
  };
}
