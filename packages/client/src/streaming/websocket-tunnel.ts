/**
 * Tunnels a connection through a WebSocket (kubectl port-forward). The messages carry the
 * connection's bytes.
 */
import type { Duplex } from "node:stream";
import type { WebSocket } from "ws";

/** Subprotocol for port-forward connections. The WebSocket messages carry SPDY frames. */
export const TUNNEL_PROTOCOL = "SPDY/3.1+portforward.k8s.io";

export async function tunnelThrough(socket: WebSocket): Promise<Duplex> {
  const { createWebSocketStream } = await import("ws");
  const stream = createWebSocketStream(socket);
  // Otherwise the stream would wait forever for the closing handshake of a client that has
  // disconnected.
  socket.once("close", () => stream.destroy());
  return stream;
}
