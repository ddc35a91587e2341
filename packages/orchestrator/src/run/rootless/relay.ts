/** Forwards one TCP or UDP port from one network namespace to another. */
import type { Socket as DatagramSocket, RemoteInfo } from "node:dgram";
import type { AddressInfo, Socket } from "node:net";
import { realClock } from "@sagong/base/real";
import { admitOwnUser } from "@sagong/rpc";
import type { SocketAddress, Sockets } from "./sockets.ts";

export interface RelayRoute {
  readonly protocol: "TCP" | "UDP";
  /** The address at which clients connect. Port 0: any free port. */
  readonly from: SocketAddress;
  readonly to: SocketAddress;
  /**
   * Whether only this process's user and root may connect without TLS. The server cannot check this
   * itself, because it sees only the relay's socket.
   */
  readonly isPrivate?: boolean | undefined;
}

export interface RelaySides {
  readonly clients: Sockets;
  readonly server: Sockets;
}

export interface Relay {
  /** The port for clients. */
  readonly port: number;
  /** Also ends open connections. */
  close(): void;
}

/**
 * Maximum number of UDP clients. Each needs a socket for its answers. At the limit, the client that
 * was idle longest loses its socket.
 */
const UDP_CLIENTS_MAX = 256;

/** Called when a client cannot be accepted or forwarded. */
type OnFailure = (error: unknown) => void;

/** Rejects with the system's error if it cannot listen. */
export function openRelay(
  route: RelayRoute,
  sides: RelaySides,
  onFailure: OnFailure,
): Promise<Relay> {
  const relay = route.protocol === "TCP" ? relayConnections : relayDatagrams;
  return relay(route, sides, onFailure);
}

async function relayConnections(
  { from, to, isPrivate }: RelayRoute,
  sides: RelaySides,
  onFailure: OnFailure,
): Promise<Relay> {
  const listener = await sides.clients.listen(from);
  const open = new Set<Socket>();
  const adopt = (socket: Socket): void => {
    socket.allowHalfOpen = true;
    socket.setNoDelay(true).on("error", () => socket.destroy());
    open.add(socket.once("close", () => open.delete(socket)));
  };
  const forward = async (client: Socket): Promise<void> => {
    const server = await sides.server.connect(to);
    adopt(server);
    if (client.destroyed) server.destroy();
    for (const [one, other] of [
      [client, server],
      [server, client],
    ] as const) {
      // After a graceful close, the other socket still has data to write.
      one.once("close", () => one.readableEnded || other.destroy()).pipe(other);
      one.once("error", () => other.destroy());
    }
  };
  listener.on("error", onFailure);
  listener.on("connection", (client) => {
    adopt(client);
    const begin = (): void => {
      forward(client).catch((error: unknown) => {
        onFailure(error);
        client.destroy();
      });
    };
    if (isPrivate) admitOwnUser(client, realClock(), begin);
    else begin();
  });
  return {
    port: (listener.address() as AddressInfo).port, // A TCP server has such an address.
    close: () => {
      listener.close();
      for (const socket of open) socket.destroy();
    },
  };
}

async function relayDatagrams(
  { from, to }: RelayRoute,
  sides: RelaySides,
  onFailure: OnFailure,
): Promise<Relay> {
  return forwardDatagrams(await sides.clients.bind(from), {
    target: () => to,
    bind: () => sides.server.bind({ host: to.host, port: 0 }),
    onFailure,
  });
}

export interface DatagramRoute {
  /** The server for the next datagram. Undefined: the datagram is dropped. */
  readonly target: () => SocketAddress | undefined;
  /** Creates a socket that reaches the server. */
  readonly bind: () => Promise<DatagramSocket>;
  readonly onFailure: OnFailure;
}

/** Forwards the datagrams that arrive at `front`, and their answers. Closing the relay closes `front`. */
export function forwardDatagrams(
  front: DatagramSocket,
  { target, bind, onFailure }: DatagramRoute,
): Relay {
  /** Each client's socket, ordered by last use. */
  const backs = new Map<string, Promise<DatagramSocket | undefined>>();
  let isOpen = true;
  const reportFailure = (error: unknown): undefined => {
    onFailure(error);
    return undefined; // The client tries again.
  };
  const openBack = async ({ address, port }: RemoteInfo): Promise<DatagramSocket> => {
    const back = await bind();
    return back.on("error", reportFailure).on("message", (answer) => {
      if (isOpen) front.send(answer, port, address);
    });
  };
  const forget = (client: string): void => {
    void backs.get(client)?.then((back) => back?.close());
    backs.delete(client);
  };
  front.on("error", reportFailure).on("message", (datagram, sender) => {
    const to = target();
    if (!to) return;
    const client = `${sender.address} ${sender.port}`;
    const back = backs.get(client) ?? openBack(sender).catch(reportFailure);
    backs.delete(client);
    backs.set(client, back);
    void back.then((socket) => socket?.send(datagram, to.port, to.host));
    const [oldest = client] = backs.keys();
    if (backs.size > UDP_CLIENTS_MAX) forget(oldest);
  });
  return {
    port: front.address().port,
    close: () => {
      isOpen = false;
      front.close();
      for (const client of backs.keys()) forget(client);
    },
  };
}
