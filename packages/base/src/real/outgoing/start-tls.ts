import { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { connect, type ConnectionOptions, type TLSSocket } from "node:tls";

/**
 * Starts TLS on an open connection, for an HTTP agent. Node's HTTP client destroys a new socket that
 * has unread bytes, even if they belong to the handshake. The socket therefore counts as connecting
 * until the request has taken it, as a direct connection does. Timeouts and aborts of the request
 * then also cover the handshake.
 */
export function startTls(socket: Duplex, options: ConnectionOptions): TLSSocket {
  if (socket instanceof Socket) {
    Object.assign(socket, { connecting: true });
    setImmediate(() => Object.assign(socket, { connecting: false }).emit("connect"));
  }
  return connect({ ...options, socket });
}
