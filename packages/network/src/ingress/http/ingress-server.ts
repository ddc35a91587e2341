/**
 * Listens on two ports, for HTTP and HTTPS. Both support HTTP/1.1 and HTTP/2. If a port is in use
 * by another program, the server retries until the port is free.
 */
import { once } from "node:events";
import {
  createServer as createHttp2Server,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from "node:http2";
import { type AddressInfo, createServer, type Server } from "node:net";
import {
  browserPortOf,
  type Clock,
  errorText,
  type Logger,
  TaskGroup,
  type Timer,
} from "@sagong/base";
import { ConnectionListener, type ServerTls } from "@sagong/rpc";
import { ConnectionTimeouts } from "../http1/connection-timeouts.ts";
import { MessageError } from "../http1/message/message-error.ts";
import type { Entry } from "../routes/route.ts";
import { ClientConnection, HEADER_BYTES, IDLE_MS } from "./client-connection.ts";
import type { Exchange } from "./exchange.ts";
import { Http2Exchange } from "./http2-exchange.ts";
import { respondWithText } from "./write-response.ts";

export interface IngressServerOptions {
  readonly hosts: readonly string[];
  readonly ports: Readonly<Record<Entry, number>>;
  /** Addresses at which ports 80 and 443 are opened as well. */
  readonly publicHosts?: readonly string[] | undefined;
  readonly tls: ServerTls;
  readonly handle: (exchange: Exchange) => void;
  /** Called with all open ports when a port is open at the last host. */
  readonly onListening: (ports: Readonly<Partial<Record<Entry, number>>>) => void;
}

/** A server that listens on a port of the ingress. */
export interface OpenPort {
  readonly entry: Entry;
  readonly host: string;
  /** Whether this is a public port, or the port for browsers. The service does not lead to these. */
  readonly isExtra?: boolean | undefined;
  readonly server: Server;
}

type WantedPort = Omit<OpenPort, "server"> & { readonly port: number };

const PUBLIC_PORTS = { http: 80, https: 443 } as const;
const LOCALHOST = "127.0.0.1";
const ENTRIES = ["http", "https"] as const;
const RETRY_MS = 5_000;
const STREAMS_MAX = 256;

export class IngressServer {
  readonly #options: IngressServerOptions;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #listener: ConnectionListener;
  readonly #connections = new Set<ClientConnection>();
  readonly #sessions = new Set<ServerHttp2Session>();
  readonly #tasks: TaskGroup;
  readonly #retries = new Set<Timer>();
  readonly #open: Partial<Record<Entry, number>> = {};
  readonly #openPorts = new Set<OpenPort>();
  #isShedding = false;
  #isClosing = false;

  constructor(
    options: IngressServerOptions,
    { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
  ) {
    this.#options = options;
    this.#clock = clock;
    this.#logger = logger;
    this.#tasks = new TaskGroup((error) =>
      logger.error("cannot listen again", { error: errorText(error) }),
    );
    const http2 = createHttp2Server({
      maxHeaderListPairs: 256,
      settings: { maxConcurrentStreams: STREAMS_MAX, maxHeaderListSize: HEADER_BYTES },
    });
    http2.on("stream", (stream: ServerHttp2Stream, headers) => {
      stream.on("error", () => {}); // The client disconnected. The end of the response reports this.
      try {
        this.#handle(new Http2Exchange(stream, headers));
      } catch (error) {
        if (!(error instanceof MessageError)) throw error;
        stream.respond({ ":status": error.status }, { endStream: true });
      }
    });
    http2.on("sessionError", () => {}); // The client has to handle a broken connection.
    http2.on("session", (session) => {
      this.#sessions.add(session);
      session.setTimeout(IDLE_MS, () => session.close());
      session.once("close", () => this.#sessions.delete(session));
    });
    const connectionOptions = {
      clock,
      timeouts: new ConnectionTimeouts({ clock }),
      onClose: (connection: ClientConnection) => void this.#connections.delete(connection),
    };
    this.#listener = new ConnectionListener(
      {
        tls: options.tls,
        http1: {
          onConnection: (socket) => {
            const connection = new ClientConnection(socket, {
              ...connectionOptions,
              onRequest: (exchange) => {
                if (this.#isShedding) connection.shutdown();
                this.#handle(exchange);
              },
            });
            this.#connections.add(connection);
          },
        },
        http2: ({ socket, first }) => {
          if (first.length > 0) socket.unshift(first);
          http2.emit("connection", socket);
        },
      },
      { clock },
    );
  }

  async listen(): Promise<void> {
    const { hosts, ports, publicHosts = [] } = this.#options;
    const port = browserPortOf(ports.http);
    if (port !== ports.http && hosts.includes(LOCALHOST))
      await this.#listen({ entry: "http", host: LOCALHOST, port, isExtra: true });
    await Promise.all(
      ENTRIES.flatMap((entry) => [
        ...hosts.map((host) => this.#listen({ entry, host, port: ports[entry] })),
        ...publicHosts.map((host) =>
          this.#listen({ entry, host, port: PUBLIC_PORTS[entry], isExtra: true }),
        ),
      ]),
    );
  }

  /** The ports that are open at the moment. */
  get openPorts(): ReadonlySet<OpenPort> {
    return this.#openPorts;
  }

  /** The open ports among 80 and 443. */
  get publicPorts(): readonly number[] {
    const open = [...this.#openPorts].map(({ server }) => portOf(server));
    return Object.values(PUBLIC_PORTS).filter((port) => open.includes(port));
  }

  /** Number of open connections. */
  get connections(): number {
    return this.#listener.connections;
  }

  /**
   * Asks clients to reconnect after their next response. No request is lost. HTTP/2 connections
   * stay, because some clients cannot continue on a new connection.
   */
  shedConnections(): void {
    this.#isShedding = true;
  }

  /** Closes the server. Running requests have `graceMs` to finish. */
  async close(graceMs: number): Promise<void> {
    this.#isClosing = true;
    for (const retry of this.#retries) retry.cancel();
    for (const connection of this.#connections) connection.shutdown();
    for (const session of this.#sessions) session.close();
    await this.#listener.close(graceMs);
    await this.#tasks.settled();
  }

  async #listen(wanted: WantedPort): Promise<void> {
    const { entry, host, port, isExtra } = wanted;
    try {
      const server = createServer();
      // IPv4 has a public port of its own, so that its clients keep their usual addresses.
      server.listen({ host, port, ipv6Only: isExtra && host === "::" });
      await once(server, "listening");
      if (this.#isClosing) return void server.close();
      this.#acceptFromPort({ entry, host, isExtra, server });
      this.#logger.info("listening for requests", { entry, host, port: portOf(server) });
    } catch (error) {
      this.#logger.warn("cannot listen on the port: retrying every 5 s", {
        entry,
        host,
        port,
        error: errorText(error),
      });
      if (this.#isClosing) return;
      const retry = this.#clock.schedule(RETRY_MS, () => {
        this.#retries.delete(retry);
        this.#tasks.run("listen", () => this.#listen(wanted));
      });
      this.#retries.add(retry);
    }
  }

  #acceptFromPort(port: OpenPort): void {
    const { entry, host, isExtra, server } = port;
    this.#listener.adopt(server, entry === "https" ? "tls" : "plain");
    this.#openPorts.add(port);
    if (isExtra || host !== this.#options.hosts.at(-1)) return;
    this.#open[entry] = portOf(server);
    this.#options.onListening({ ...this.#open });
  }

  #handle(exchange: Exchange): void {
    try {
      this.#options.handle(exchange);
    } catch (error) {
      this.#logger.error("request failed unexpectedly", { error: errorText(error) });
      respondWithText(exchange, { status: 500, text: "the ingress cannot forward the request" });
    }
  }
}

function portOf(server: Server): number {
  return (server.address() as AddressInfo).port; // A listening TCP server has this type of address.
}
