/** A small HTTP server that closes its connections when it is closed. */
import { once } from "node:events";
import type { Server } from "node:http";
import type { AddressInfo, Socket } from "node:net";

export interface ListeningServer {
  readonly port: number;
  close(): Promise<void>;
}

export interface ListenAddress {
  /** Address to listen on. Undefined: all addresses of the machine. */
  readonly host: string | undefined;
  /** Port to listen on. 0: any free port. */
  readonly port: number;
}

/** Starts the server. Rejects if the address is in use. */
export async function listen(
  server: Server,
  { host, port }: ListenAddress,
): Promise<ListeningServer> {
  // `closeAllConnections()` misses upgraded connections, and those in their TLS handshake.
  const sockets = new Set<Socket>();
  server.on("connection", (socket) => {
    sockets.add(socket.once("close", () => sockets.delete(socket)));
  });
  server.listen(port, host);
  await once(server, "listening");
  return {
    port: (server.address() as AddressInfo).port, // The address of a TCP server is always an object.
    close: async () => {
      const closed = once(server, "close");
      server.close();
      server.closeAllConnections();
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}
