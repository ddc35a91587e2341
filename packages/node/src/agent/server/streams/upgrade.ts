/** Upgrade requests for streams to the kubelet's server, and the responses. */
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { completeHandshake, STREAM_MESSAGE_BYTES_MAX } from "@sagong/client/streaming";
import type { WebSocket } from "ws";

/** An HTTP upgrade request and its connection. */
export interface UpgradeRequest {
  readonly request: IncomingMessage;
  readonly socket: Duplex;
  /** Data that was received after the request. */
  readonly head: Buffer;
}

/** An error that is sent as the HTTP response instead of opening streams. */
export class UpgradeError extends Error {
  override readonly name: string = "UpgradeError";
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

export function isWebSocket({ headers }: Pick<IncomingMessage, "headers">): boolean {
  return headers.upgrade?.toLowerCase() === "websocket";
}

/**
 * Returns the first of the client's protocols that is supported, or `whenNone` if the client names
 * none. Throws `UpgradeError`.
 */
export function chooseProtocol<P extends string>(
  { headers }: IncomingMessage,
  { ours, whenNone }: { readonly ours: readonly P[]; readonly whenNone: P },
): P {
  const field = isWebSocket({ headers })
    ? headers["sec-websocket-protocol"]
    : headers["x-stream-protocol-version"];
  const theirs = String(field ?? "")
    .split(",")
    .map((text) => text.trim())
    .filter((text) => text !== "");
  if (theirs.length === 0) return whenNone;
  for (const one of theirs) {
    const found = ours.find((known) => known === one);
    if (found !== undefined) return found;
  }
  throw new UpgradeError(
    403,
    `unable to upgrade: unable to negotiate protocol: client supports [${theirs.join(" ")}], server accepts [${ours.join(" ")}]`,
  );
}

/** Completes the handshake. The response contains `protocol` if the client has named any. */
export async function acceptWebSocket(
  { request, socket: connection, head }: UpgradeRequest,
  protocol: string,
): Promise<WebSocket> {
  const options = { protocol, maxMessageBytes: STREAM_MESSAGE_BYTES_MAX };
  const socket = await completeHandshake({ request, connection, head }, options);
  if (!socket) throw new Error("invalid WebSocket handshake");
  return socket;
}

/** Switches the connection to SPDY. */
export function acceptSpdy({ socket, head }: UpgradeRequest, protocol: string): Duplex {
  socket.write(
    [
      "HTTP/1.1 101 Switching Protocols",
      "Connection: Upgrade",
      "Upgrade: SPDY/3.1",
      `X-Stream-Protocol-Version: ${protocol}`,
      "",
      "",
    ].join("\r\n"),
  );
  if (head.length > 0) socket.unshift(head);
  return socket;
}

export function refuse(socket: Duplex, code: number, text: string): void {
  socket.end(
    `HTTP/1.1 ${code} Refused\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Length: ${Buffer.byteLength(text)}\r\nConnection: close\r\n\r\n${text}`,
  );
}
