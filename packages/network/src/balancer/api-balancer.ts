/**
 * A local address that forwards connections to a working API server of the cluster. Used by
 * kubectl, which only supports a single address, and by our own components. The data is not
 * modified, so TLS works directly between client and server.
 *
 * The health of each server is checked periodically. If a server does not respond, its connections
 * are closed and the clients connect again. A machine that has lost power would never close these
 * connections itself. A server that is slow or stops in order keeps them, because a client cannot
 * know whether a write on a closed connection was applied.
 */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { type Clock, hostAndPort, type Logger, sleep } from "@sagong/base";
import { startDeadline } from "@sagong/client/objects";
import { firstAnsweringServer } from "./first-answering-server.ts";
import { checkServerHealth, type ServerHealth } from "./server-health.ts";

export interface ApiBalancerOptions {
  readonly host: string;
  /** Port to listen on. 0: any free port. */
  readonly port: number;
  /** `https://host:port` of each server, the preferred one first. */
  readonly servers: readonly string[];
  /** Returns the current CA of the servers' certificates, in PEM format. */
  readonly ca: () => string;
}

export interface BalancerDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Backend {
  readonly url: string;
  readonly sockets: Set<Socket>;
  failures: number;
  /** Result of the last check. */
  health?: ServerHealth;
}

/**
 * Server name that clients of the balancer must check. Every API server's certificate contains this
 * name, including certificates made by kubeadm. Not all certificates contain this machine's
 * loopback address.
 */
export const SERVER_NAME = "kubernetes";

const CHECK_MS = 2_000;
/** The TLS handshake timeout of kubectl. Other servers are tried meanwhile. */
const CONNECT_MS = 10_000;
/** Time for a removed server's running requests. A server leaves the list before it stops. */
const DRAIN_MS = 10_000;
/** TCP keepalive ends idle connections that a restarted machine no longer knows. */
const SOCKET_OPTIONS = {
  allowHalfOpen: true,
  noDelay: true,
  keepAlive: true,
  keepAliveInitialDelay: 10_000,
} as const;
/**
 * Number of failed checks after which a server counts as down. A single late response may only mean
 * that the machine is busy.
 */
const FAILURES_MAX = 3;

export class ApiBalancer {
  readonly #options: ApiBalancerOptions;
  readonly #dependencies: BalancerDependencies;
  readonly #server: Server;
  readonly #closing = new AbortController();
  readonly #checked: Promise<void>;
  /** Removed servers, with the time at which their connections are closed. */
  readonly #draining = new Map<Backend, number>();
  #backends: readonly Backend[] = [];

  private constructor(options: ApiBalancerOptions, dependencies: BalancerDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.setServers(options.servers);
    this.#server = createServer({ allowHalfOpen: true }, (client) => void this.#serve(client));
    this.#checked = this.#runHealthChecks();
  }

  /** Starts to listen. Rejects with the system's error if the port is in use. */
  static async listen(
    options: ApiBalancerOptions,
    dependencies: BalancerDependencies,
  ): Promise<ApiBalancer> {
    const balancer = new ApiBalancer(options, dependencies);
    const { host, port } = options;
    balancer.#server.listen({ host, port, exclusive: true });
    try {
      await once(balancer.#server, "listening");
    } catch (error) {
      await balancer.close();
      throw error;
    }
    return balancer;
  }

  get url(): string {
    const { port } = this.#server.address() as AddressInfo; // The address of a listening TCP server.
    const { host } = this.#options;
    return `https://${hostAndPort(host, port)}`;
  }

  /**
   * Replaces the list of servers, the preferred one first. Connections to removed servers are
   * closed after `DRAIN_MS`.
   */
  setServers(urls: readonly string[]): void {
    const before = [...this.#backends, ...this.#draining.keys()];
    const endMs = this.#dependencies.clock.monotonicMs() + DRAIN_MS;
    for (const backend of this.#backends) this.#draining.set(backend, endMs);
    this.#backends = urls.map(
      (url) =>
        before.find((one) => one.url === url) ?? { url, sockets: new Set<Socket>(), failures: 0 },
    );
    for (const backend of this.#backends) this.#draining.delete(backend);
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    for (const backend of [...this.#backends, ...this.#draining.keys()]) closeConnections(backend);
    if (this.#server.listening) {
      this.#server.close();
      await once(this.#server, "close");
    }
    await this.#checked;
  }

  async #serve(client: Socket): Promise<void> {
    client.on("error", () => client.destroy()); // The event `close` informs the other side.
    // Failed servers are tried last. They may work again, and there may be no others.
    const order = this.#backends.toSorted((a, b) => Number(isDown(a)) - Number(isDown(b)));
    const servers = order.map((backend) => () => this.#connect(backend));
    const socket = await firstAnsweringServer(client, servers, this.#dependencies.clock);
    if (!socket || socket.destroyed || client.destroyed) {
      socket?.destroy();
      return void client.destroy();
    }
    socket.once("close", () => client.destroy());
    client.once("close", () => socket.destroy());
    socket.pipe(client);
    client.pipe(socket);
  }

  async #connect({ url, sockets }: Backend): Promise<Socket | undefined> {
    const { hostname, port } = new URL(url);
    const { signal } = this.#closing;
    if (signal.aborted) return undefined;
    const limit = startDeadline(this.#dependencies.clock, { ms: CONNECT_MS, signal });
    const host = hostname.replace(/^\[|\]$/g, "");
    const socket = connect({ host, port: Number(port || 443), ...SOCKET_OPTIONS });
    try {
      await once(socket, "connect", { signal: limit.signal });
      socket.on("error", () => socket.destroy());
      sockets.add(socket);
      return socket.once("close", () => sockets.delete(socket));
    } catch {
      socket.on("error", () => {});
      socket.destroy();
      return undefined; // The next server is tried.
    } finally {
      limit.cancel();
    }
  }

  async #runHealthChecks(): Promise<void> {
    const { clock } = this.#dependencies;
    const { signal } = this.#closing;
    while (!signal.aborted) {
      await Promise.all(this.#backends.map((backend) => this.#checkServer(backend)));
      this.#closeLostConnections();
      await sleep(clock, CHECK_MS, signal);
    }
  }

  #closeLostConnections(): void {
    for (const [backend, endMs] of this.#draining) {
      if (this.#dependencies.clock.monotonicMs() < endMs) continue;
      closeConnections(backend);
      this.#draining.delete(backend);
    }
    // A failing server is better than none.
    if (!this.#backends.some(({ health }) => health === "ready")) return;
    for (const backend of this.#backends) {
      if (isDown(backend) && backend.health === "failing") closeConnections(backend);
    }
  }

  async #checkServer(backend: Backend): Promise<void> {
    const { clock, logger } = this.#dependencies;
    const { signal } = this.#closing;
    const wasDown = isDown(backend);
    backend.health = await checkServerHealth(backend.url, {
      ca: this.#options.ca(),
      servername: SERVER_NAME,
      clock,
      signal,
    });
    if (signal.aborted) return;
    const isReady = backend.health === "ready";
    backend.failures = isReady ? 0 : backend.failures + 1;
    if (isDown(backend) === wasDown) return;
    logger.info(isReady ? "API server answers" : "API server does not answer", {
      server: backend.url,
    });
  }
}

function isDown({ failures }: Backend): boolean {
  return failures >= FAILURES_MAX;
}

function closeConnections({ sockets }: Backend): void {
  for (const socket of sockets) socket.destroy();
}
