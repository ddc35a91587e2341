/**
 * A TCP listener for one address of a service port. Each connection goes to the first endpoint that
 * accepts it. Data is forwarded unchanged and with backpressure. Either side may half-close the
 * connection.
 */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import type { Endpoint } from "../service-rule.ts";
import type { ChosenEndpoints, Frontend, FrontendDependencies } from "./front.ts";
import type { ListenAddress } from "./listen-places.ts";

/**
 * Timeout of a connection attempt. A closed port refuses immediately, but a missing host does not
 * respond.
 */
const CONNECT_MS = 3_000;
/**
 * Clients without an allowed endpoint get no response, as with a firewall. Their connections are
 * closed after this time.
 */
const SILENCE_MS = 60_000;
/** Keep-alive interval, which detects peers that disappeared. */
const KEEP_ALIVE_MS = 60_000;

export interface TcpFrontend extends Frontend {
  /** The actual port. Useful if the system chose it. */
  readonly port: number;
}

/** Starts to listen. Rejects with the system's error if the address is not available. */
export async function openTcpFrontend(
  { address, port, family }: ListenAddress,
  dependencies: FrontendDependencies,
): Promise<TcpFrontend> {
  const { connections } = dependencies;
  const server: Server = createServer({ allowHalfOpen: true, pauseOnConnect: true }, (client) => {
    if (!connections.add(client)) return;
    void forward(client, dependencies);
  });
  server.listen({ host: address, port, ipv6Only: family === "IPv6", exclusive: true });
  await once(server, "listening");
  // Errors after the start only concern single connections, which their clients retry.
  server.on("error", () => {});
  return {
    port: (server.address() as AddressInfo).port, // A listening TCP server always has such an address.
    dropStaleFlows: () => {},
    // Existing connections remain open until they end.
    close: async () => {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      if (connections.isClosed) await closed;
    },
  };
}

async function forward(client: Socket, dependencies: FrontendDependencies): Promise<void> {
  const destroyClient = (): void => void client.destroy();
  client.on("error", destroyClient);
  const { remoteAddress = "" } = client;
  const first = dependencies.served(remoteAddress);
  const visit = first.enter?.(client);
  if (first.endpoints.length === 0 && !visit)
    return void client.setTimeout(SILENCE_MS, destroyClient);
  let upstream = await connectToAny(first, remoteAddress, dependencies);
  while (!upstream && (await visit?.wait()))
    upstream = await connectToAny(dependencies.served(remoteAddress), remoteAddress, dependencies);
  visit?.end();
  if (!upstream) return void client.resetAndDestroy();
  if (client.destroyed) return void upstream.destroy();
  client.off("error", destroyClient);
  pipeBothWays(client, upstream);
}

/** Connects to the first endpoint that accepts. Resolves with undefined if none does. */
async function connectToAny(
  { endpoints, note }: ChosenEndpoints,
  client: string,
  dependencies: FrontendDependencies,
): Promise<Socket | undefined> {
  for (const endpoint of endpoints) {
    const upstream = await connectTo(endpoint, client, dependencies);
    if (!upstream) continue;
    note(endpoint);
    return upstream;
  }
  return undefined;
}

/** Connects to an endpoint. Resolves with undefined if that fails. */
async function connectTo(
  { address, port }: Endpoint,
  client: string,
  { connections, clock }: FrontendDependencies,
): Promise<Socket | undefined> {
  const upstream = connect({
    host: address,
    port,
    allowHalfOpen: true,
    ...sourceAddressOptions(client, address),
  });
  if (!connections.add(upstream)) return undefined;
  const late = clock.schedule(CONNECT_MS, () => upstream.destroy(new Error("no answer")));
  try {
    await once(upstream, "connect");
    return upstream;
  } catch {
    return undefined; // The next endpoint is tried. If there is none, the client's connection is closed.
  } finally {
    late.cancel();
  }
}

/** Lets pods on loopback keep their own source address. A process may use any loopback address. */
function sourceAddressOptions(
  client: string,
  endpoint: string,
): { readonly localAddress?: string } {
  const isPod = client.startsWith("127.") && client !== "127.0.0.1";
  return isPod && client !== endpoint && endpoint.startsWith("127.")
    ? { localAddress: client }
    : {};
}

function pipeBothWays(client: Socket, upstream: Socket): void {
  for (const [one, other] of [
    [client, upstream],
    [upstream, client],
  ] as const) {
    one.setNoDelay(true);
    one.setKeepAlive(true, KEEP_ALIVE_MS);
    one.on("error", () => {}); // The event "close" reports the error.
    // A broken connection breaks the other side, too. If both halves ended normally, nothing is
    // left to do.
    one.on("close", (isBroken) => {
      if (isBroken || !one.readableEnded) other.resetAndDestroy();
    });
    one.pipe(other);
  }
}
