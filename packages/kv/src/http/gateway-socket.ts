/**
 * Serves the JSON gateway over a WebSocket, for browsers, which cannot send a request body while
 * they read the response. As in etcd, each message is a part of the request body, and each line of
 * the response is a message. A token is sent as a protocol name (`Bearer, TOKEN`), because browsers
 * cannot set headers.
 */
import type { HttpRequest, HttpResponse, JsonGateway } from "@sagong/rpc";

/** A WebSocket after its handshake. */
export interface MessageSocket {
  /** Ends when the client closes the connection. */
  readonly messages: AsyncIterable<Uint8Array>;
  /** Resolves when the client can receive more. */
  send(text: string): Promise<void>;
  close(): void;
}

/**
 * Completes the handshake on the request's connection. If the handshake is invalid, sends the error
 * and returns undefined.
 */
export type AcceptSocket = (
  request: HttpRequest,
  options: { readonly protocol: string | undefined; readonly maxMessageBytes: number },
) => Promise<MessageSocket | undefined>;

interface GatewaySocketOptions {
  readonly gateway: JsonGateway;
  readonly accept: AcceptSocket;
  readonly maxMessageBytes: number;
}

const BEARER = "Bearer";

export function isWebSocketUpgrade({ headers, takeConnection }: HttpRequest): boolean {
  return takeConnection !== undefined && headers["upgrade"]?.toLowerCase() === "websocket";
}

export async function answerOverSocket(
  path: string,
  request: HttpRequest,
  { gateway, accept, maxMessageBytes }: GatewaySocketOptions,
): Promise<void> {
  const [protocol, token] = (request.headers["sec-websocket-protocol"] ?? "")
    .split(",")
    .map((part) => part.trim());
  const isNamed = protocol === BEARER && token !== undefined;
  const socket = await accept(request, {
    protocol: isNamed ? BEARER : undefined,
    maxMessageBytes,
  });
  if (!socket) return;
  const authorization = isNamed ? `${BEARER} ${token}` : request.headers["authorization"];
  const posted: HttpRequest = {
    method: "POST",
    url: request.url,
    headers: { ...request.headers, authorization },
    fieldsOf: (name) => request.fieldsOf(name),
    isSecure: request.isSecure,
    peer: request.peer,
    peerIdentity: request.peerIdentity,
    body: socket.messages,
    signal: request.signal,
  };
  await gateway.answer(path, posted, new SocketResponse(socket, request.signal));
}

/** The gateway writes whole lines. HTTP status and headers have no equivalent here. */
class SocketResponse implements HttpResponse {
  readonly #socket: MessageSocket;
  readonly #signal: AbortSignal;
  #sent: Promise<void> = Promise.resolve();
  #hasEnded = false;
  statusCode = 200;
  headersSent = false;

  constructor(socket: MessageSocket, signal: AbortSignal) {
    this.#socket = socket;
    this.#signal = signal;
  }

  get writableEnded(): boolean {
    return this.#hasEnded || this.#signal.aborted;
  }

  /** Makes the gateway wait after each message. */
  get writableNeedDrain(): boolean {
    return true;
  }

  setHeader(): void {}

  hasHeader(): boolean {
    return false;
  }

  flushHeaders(): void {}

  write(part: Uint8Array): boolean {
    this.headersSent = true;
    if (!this.writableEnded) this.#sent = this.#socket.send(Buffer.from(part).toString().trimEnd());
    return false;
  }

  drained(): Promise<void> {
    return this.#sent;
  }

  end(part?: Uint8Array): void {
    if (part) this.write(part);
    this.#hasEnded = true;
    this.#socket.close();
  }

  destroy(): void {
    this.end();
  }
}
