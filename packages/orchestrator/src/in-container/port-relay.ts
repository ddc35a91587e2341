/** Passes connections from the container's outer address to the cluster's ports at its loopback address. */
import { timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { HOST } from "../layout/layout.ts";
import type { ClusterPort } from "./run-arguments.ts";

/** Time for a client of a private port to send the key. */
const KEY_MS = 30_000;

/**
 * Resolves with the function that ends all relays and their connections. A connection to a private
 * port must begin with `key`, which only host-relay.ts has.
 */
export async function openRelays(ports: readonly ClusterPort[], key: string): Promise<() => void> {
  if (key === "") throw new Error("Cannot open the cluster's ports: expected a key, found none");
  const sockets = new Set<Socket>();
  const adopt = (socket: Socket): Socket => {
    sockets.add(socket);
    return socket.once("close", () => sockets.delete(socket));
  };
  const options = { allowHalfOpen: true, noDelay: true };
  const servers = ports.map(({ port, relayPort, isPrivate }) =>
    createServer(options, (outer) => {
      adopt(outer);
      const forward = (): void => {
        const inner = adopt(connect({ ...options, host: HOST, port }));
        // The other side sees a failure as an end.
        outer.on("error", () => inner.destroy()).pipe(inner);
        inner.on("error", () => outer.destroy()).pipe(outer);
      };
      if (isPrivate) requireKey(outer, Buffer.from(key), forward);
      else forward();
    }).listen({ host: "0.0.0.0", port: relayPort }),
  );
  await Promise.all(servers.map((server) => once(server, "listening")));
  return () => {
    for (const server of servers) server.close();
    for (const socket of sockets) socket.destroy();
  };
}

function requireKey(socket: Socket, key: Buffer, onAdmitted: () => void): void {
  const refuse = (): void => void socket.destroy();
  const read = (): void => {
    const given: Buffer | null = socket.read(key.length);
    if (given === null) return;
    socket.off("readable", read).setTimeout(0);
    if (given.length === key.length && timingSafeEqual(given, key)) onAdmitted();
    else refuse();
  };
  socket.setTimeout(KEY_MS, refuse).on("error", refuse).on("readable", read);
}
