import { createSocket, type Socket as DatagramSocket } from "node:dgram";
import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";

export interface SocketAddress {
  readonly host: string;
  readonly port: number;
}

/** Creates sockets in one network namespace. All methods reject with errors that have the system's code. */
export interface Sockets {
  listen(place: SocketAddress): Promise<Server>;
  connect(place: SocketAddress): Promise<Socket>;
  bind(place: SocketAddress): Promise<DatagramSocket>;
}

/** Sockets in the network of this process. */
export const MACHINE_SOCKETS: Sockets = {
  async listen(place) {
    const server = createServer().listen({ ...place, exclusive: true });
    await once(server, "listening");
    return server;
  },
  async connect(place) {
    const socket = connect(place);
    await once(socket, "connect");
    return socket;
  },
  async bind({ host, port }) {
    const socket = createSocket(host.includes(":") ? "udp6" : "udp4");
    socket.bind({ address: host, port, exclusive: true });
    await once(socket, "listening").catch((error: unknown) => {
      socket.close();
      throw error;
    });
    return socket;
  },
};
