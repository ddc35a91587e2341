/**
 * Forwards connections to ports of a pod, over one connection to the API server. Uses SPDY, which
 * every API server supports for this. With WebSocket channels, neither side could close only its
 * own direction.
 */
import type { Duplex } from "node:stream";
import { PODS } from "@sagong/api";
import { resourcePath } from "../rest/rest-path.ts";
import { openForwardedPort, PORT_FORWARD_HEADERS } from "../streaming/forwarded-port.ts";
import { SpdyConnection } from "../streaming/spdy/spdy-connection.ts";
import type { ObjectSession } from "./object-session.ts";

export interface PodPorts {
  /** Resolves when the API server or the pod has closed the connection. */
  readonly closed: Promise<void>;
  /**
   * Connects `client` with a port of the pod. Resolves when the connection has ended, with the
   * error of the pod's side, if any.
   */
  forward(client: Duplex, port: number): Promise<string | undefined>;
  close(): void;
}

/** Rejects with `ApiError` or `ConnectionError`. */
export async function openPodPorts(
  { calls }: Pick<ObjectSession, "calls">,
  key: { readonly namespace: string; readonly name: string },
): Promise<PodPorts> {
  const path = resourcePath(PODS, { ...key, subresource: "portforward" });
  const carrier = await calls.upgrade(path, PORT_FORWARD_HEADERS);
  const closed = new Promise<void>((resolve) => void carrier.once("close", () => resolve()));
  const connection = new SpdyConnection(carrier, { role: "client" });
  let lastId = 0;
  return {
    closed,
    close: () => connection.close(),
    forward: async (client, port) => {
      const { data, failure } = openForwardedPort(connection, { port, id: lastId++ });
      client.on("error", () => client.destroy()); // The client has disconnected: `close` follows.
      client.once("close", () => data.destroy());
      client.pipe(data);
      data.pipe(client);
      const why = await failure;
      if (why !== undefined) client.destroy();
      return why;
    },
  };
}
