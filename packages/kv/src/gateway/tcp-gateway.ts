/**
 * etcd's TCP gateway: forwards connections from one address to the members of a cluster,
 * round-robin. Bytes are forwarded unchanged, so TLS is end-to-end. An endpoint that refuses a
 * connection is skipped for a while.
 */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { type Clock, delay, errorText, hostAndPort, type Logger } from "@sagong/base";

export interface GatewayAddress {
  /** A name or an address, without brackets. */
  readonly host: string;
  readonly port: number;
}

export interface GatewayOptions {
  readonly listen: GatewayAddress;
  readonly endpoints: readonly GatewayAddress[];
  /** Time for which a failed endpoint is skipped. */
  readonly retryMs: number;
}

interface Endpoint {
  readonly address: GatewayAddress;
  activeFromMs: number;
}

/** Maximum number of concurrent client connections. Further ones are closed at once. */
const CONNECTIONS_MAX = 20_000;
/** An endpoint that does not accept a connection within this time has failed. */
const CONNECT_MS = 5_000;

export class TcpGateway {
  readonly #options: GatewayOptions;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #server: Server;
  readonly #endpoints: readonly Endpoint[];
  readonly #sockets = new Set<Socket>();
  readonly #closing = new AbortController();
  #next = 0;

  private constructor(
    options: GatewayOptions,
    { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
  ) {
    this.#options = options;
    this.#clock = clock;
    this.#logger = logger;
    this.#endpoints = options.endpoints.map((address) => ({ address, activeFromMs: 0 }));
    this.#server = createServer({ allowHalfOpen: true }, (client) => void this.#serve(client));
    this.#server.maxConnections = CONNECTIONS_MAX;
  }

  /** Rejects with the system's error if the port is taken. */
  static async listen(
    options: GatewayOptions,
    surroundings: { readonly clock: Clock; readonly logger: Logger },
  ): Promise<TcpGateway> {
    const gateway = new TcpGateway(options, surroundings);
    gateway.#server.listen({ ...options.listen, exclusive: true });
    await once(gateway.#server, "listening");
    surroundings.logger.info("ready to proxy client requests", {
      listen: `${options.listen.host}:${gateway.port}`,
      endpoints: options.endpoints.map(textOf).join(","),
    });
    return gateway;
  }

  get port(): number {
    // The address of a listening TCP server is always an object.
    return (this.#server.address() as AddressInfo).port;
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("the gateway is closed"));
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
    await once(this.#server, "close");
  }

  /** Never rejects. */
  async #serve(client: Socket): Promise<void> {
    this.#trackSocket(client);
    const member = await this.#connect();
    if (!member || client.destroyed) {
      member?.destroy();
      client.destroy();
      return;
    }
    member.once("close", () => client.destroy());
    client.once("close", () => member.destroy());
    member.pipe(client);
    client.pipe(member);
  }

  #trackSocket(socket: Socket): void {
    this.#sockets.add(socket);
    socket.setNoDelay(true);
    socket.on("error", () => socket.destroy()); // The other side is closed with it.
    socket.once("close", () => this.#sockets.delete(socket));
  }

  /**
   * Connects to the next endpoint, round-robin, that accepts a connection. Returns undefined if
   * none does.
   */
  async #connect(): Promise<Socket | undefined> {
    for (let tries = 0; tries < this.#endpoints.length; tries++) {
      const endpoint = this.#nextEndpoint();
      if (!endpoint || this.#closing.signal.aborted) return undefined;
      const socket = connect({ ...endpoint.address, allowHalfOpen: true });
      this.#trackSocket(socket);
      const limit = new AbortController();
      try {
        await Promise.race([
          once(socket, "connect", { signal: limit.signal }),
          delay(this.#clock, CONNECT_MS, limit.signal).then(() => {
            throw new Error(`no connection after ${CONNECT_MS} ms`);
          }),
        ]);
        return socket;
      } catch (error) {
        socket.destroy();
        const { retryMs } = this.#options;
        endpoint.activeFromMs = this.#clock.monotonicMs() + retryMs;
        this.#logger.warn("deactivated endpoint", {
          address: textOf(endpoint.address),
          retryMs,
          error: errorText(error),
        });
      } finally {
        limit.abort();
      }
    }
    return undefined;
  }

  #nextEndpoint(): Endpoint | undefined {
    const nowMs = this.#clock.monotonicMs();
    const active = this.#endpoints.filter(({ activeFromMs }) => activeFromMs <= nowMs);
    return active[this.#next++ % active.length];
  }
}

function textOf({ host, port }: GatewayAddress): string {
  return hostAndPort(host, port);
}
