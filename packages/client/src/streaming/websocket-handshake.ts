/** The server's side of a WebSocket handshake, for requests whose connection is already taken over. */
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { waitUntilClosed } from "@sagong/base/real";
import type { WebSocket } from "ws";

export interface Handshake {
  readonly request: Pick<IncomingMessage, "headers"> & {
    readonly method?: string | undefined;
    readonly url?: string | undefined;
  };
  readonly connection: Duplex;
  /** Data that was received after the request. Default: none. */
  readonly head?: Buffer;
}

export interface HandshakeOptions {
  /** The subprotocol chosen from the client's offers. Undefined if none was chosen. */
  readonly protocol: string | undefined;
  /** Maximum size of a message. A larger one ends the connection. */
  readonly maxMessageBytes: number;
}

/** Maximum message size on streams into pods. Kubernetes' own clients send 32 KiB. */
export const STREAM_MESSAGE_BYTES_MAX: number = 16 * 1024 * 1024;

/** If the handshake is invalid, sends the error response and resolves with undefined. */
export async function completeHandshake(
  { request, connection, head = Buffer.alloc(0) }: Handshake,
  { protocol, maxMessageBytes }: HandshakeOptions,
): Promise<WebSocket | undefined> {
  const { WebSocketServer } = await import("ws"); // Loaded on demand, because few clients use it.
  const server = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    maxPayload: maxMessageBytes,
    perMessageDeflate: false,
  });
  // One of Kubernetes' protocol names contains a slash. This is not a valid token, and the library
  // would refuse it.
  const { "sec-websocket-protocol": offered, ...headers } = request.headers;
  if (offered !== undefined && protocol !== undefined)
    server.on("headers", (lines) => lines.push(`Sec-WebSocket-Protocol: ${protocol}`));
  const { method, url } = request;
  const handshake = { method, url, headers } as unknown as IncomingMessage; // The fields that `ws` reads.
  return new Promise((resolve) => {
    void waitUntilClosed(connection).then(() => resolve(undefined));
    server.handleUpgrade(handshake, connection, head, resolve);
  });
}
