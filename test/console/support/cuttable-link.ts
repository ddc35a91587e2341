/** A TCP proxy between a browser and a console, which a test can cut. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

export interface CuttableLink {
  /** The console's address through the proxy. */
  readonly address: string;
  /** `silence` loses all bytes, as a broken network does. `reset` ends each connection. */
  cut(how: "silence" | "reset"): void;
  restore(): void;
  close(): void;
}

export async function openCuttableLink(consoleAddress: string): Promise<CuttableLink> {
  const url = new URL(consoleAddress);
  const target = Number(url.port);
  const sockets = new Set<Socket>();
  let fault: "silence" | "reset" | undefined;
  const keep = (socket: Socket): Socket => {
    sockets.add(socket);
    return socket.on("error", () => socket.destroy()).on("close", () => sockets.delete(socket));
  };
  const proxy = createServer((socket) => {
    keep(socket);
    if (fault === "reset") socket.destroy();
    else if (!fault) socket.pipe(keep(connect(target, "127.0.0.1"))).pipe(socket);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  url.port = String((proxy.address() as AddressInfo).port); // The server listens on a port.
  const resetAll = (): void => sockets.forEach((socket) => socket.destroy());
  return {
    address: url.href,
    cut: (how) => {
      fault = how;
      if (how === "reset") resetAll();
      else sockets.forEach((socket) => socket.unpipe());
    },
    restore: () => {
      fault = undefined;
      resetAll();
    },
    close: () => {
      resetAll();
      proxy.close();
    },
  };
}
