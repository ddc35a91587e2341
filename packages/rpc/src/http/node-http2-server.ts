/** HTTP with node:http and node:http2: the reference implementation for our own HTTP/2. */
import type * as Http2 from "node:http2";
import { createRequire } from "node:module";
import { realClock } from "@sagong/base/real";
import { ConnectionListener } from "../listener/connection-listener.ts";
import type { RpcServer } from "../server.ts";
import type { HttpServerOptions } from "./http-server-options.ts";
import { adaptHttpHandler, adaptUpgrades } from "./node-exchange.ts";

const DEFAULT_GRACE_MS = 5_000;
const require = createRequire(import.meta.url);

export function createNodeHttp2ServerOf({ handler, tls, upgrades }: HttpServerOptions): RpcServer {
  const clock = realClock();
  const adapted = adaptHttpHandler(handler, { clock });
  const sessions = new Set<Http2.ServerHttp2Session>();
  // Loaded here, because it takes ten milliseconds and nothing else needs it.
  const http2 = (require("node:http2") as typeof Http2).createServer(adapted);
  http2.on("sessionError", () => {}); // A broken connection is the client's problem.
  http2.on("session", (session) => {
    sessions.add(session);
    session.once("close", () => sessions.delete(session));
  });
  const listener = new ConnectionListener(
    {
      tls,
      http1: adapted,
      upgrade: upgrades ? adaptUpgrades(handler, { clock }) : undefined,
      http2: ({ socket, first }) => {
        if (first.length > 0) socket.unshift(first);
        http2.emit("connection", socket);
      },
    },
    { clock },
  );
  return {
    listen: (address) => listener.listen(address),
    traffic: () => listener.traffic(),
    close: async (graceMs: number = DEFAULT_GRACE_MS) => {
      for (const session of sessions) session.close();
      await listener.close(graceMs);
    },
  };
}
