/** Connections to endpoints: requests over HTTP/1.1, and a pool of idle connections. */
import type { Clock } from "@sagong/base";
import { ConnectionTimeouts } from "../http1/connection-timeouts.ts";
import type { SocketEndpoint } from "../routes/service-endpoints.ts";
import { type SendRequest, isRetryable, type UpstreamRequest } from "./endpoint-response.ts";
import { EndpointConnection } from "./endpoint-connection.ts";

/**
 * Maximum number of idle connections per endpoint, and their idle timeout. Servers close idle
 * connections after five seconds or later (the default of Node.js).
 */
const IDLE_MAX = 256;
const IDLE_MS = 3_000;
/** Allowed characters of a path. Others could start a field or another request. */
const PATH = /^[\x21-\x7e]+$/;

export class ConnectionPool {
  readonly #clock: Clock;
  readonly #timeouts: ConnectionTimeouts;
  readonly #idle = new Map<string, EndpointConnection[]>();
  readonly #open = new Set<EndpointConnection>();

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
    this.#timeouts = new ConnectionTimeouts({ clock });
  }

  /**
   * Sends a request. The endpoint may close an idle connection at any moment. A request therefore
   * gets a new connection if it is not safe to retry, or if it is already a retry.
   */
  readonly ask: SendRequest = (endpoint, request, receiver) => {
    const head = formatRequestHead(request);
    const idle =
      isRetryable(request) && !receiver.isRepeated ? this.#takeIdle(endpoint) : undefined;
    const connection = idle ?? this.#connect(endpoint, request);
    connection.ask(request, head, receiver);
  };

  close(): void {
    for (const connection of this.#open) connection.close();
  }

  #takeIdle({ key }: SocketEndpoint): EndpointConnection | undefined {
    const idle = this.#idle.get(key);
    let connection = idle?.pop();
    // A connection that was just closed stays here until its socket reports this.
    while (connection && !connection.isOpen) connection = idle?.pop();
    return connection;
  }

  #connect(endpoint: SocketEndpoint, { timeouts }: UpstreamRequest): EndpointConnection {
    const { key } = endpoint;
    const connection = new EndpointConnection(endpoint, {
      clock: this.#clock,
      timeouts: this.#timeouts,
      connectMs: timeouts?.connectMs,
      onIdle: (one) => this.#addIdle(key, one),
      onClose: (one) => this.#removeConnection(key, one),
    });
    this.#open.add(connection);
    return connection;
  }

  #addIdle(key: string, connection: EndpointConnection): void {
    let idle = this.#idle.get(key);
    if (!idle) this.#idle.set(key, (idle = []));
    if (idle.length >= IDLE_MAX) return connection.close();
    connection.setIdleTimeout(IDLE_MS);
    idle.push(connection);
  }

  #removeConnection(key: string, connection: EndpointConnection): void {
    this.#open.delete(connection);
    const idle = this.#idle.get(key);
    const at = idle?.indexOf(connection) ?? -1;
    if (at !== -1) idle?.splice(at, 1);
    if (idle?.length === 0) this.#idle.delete(key);
  }
}

/** The head of a request. Its lines are already valid. */
function formatRequestHead({
  method,
  path,
  lines,
  length,
  body,
  upgrade,
}: UpstreamRequest): string {
  if (!PATH.test(path))
    throw new TypeError("Cannot send the path: it has characters that must be escaped");
  // Without a length or encoding, the server would parse the body as the next request.
  const chunked = body === undefined ? "" : "transfer-encoding: chunked\r\n";
  const framing = length === undefined ? chunked : `content-length: ${length}\r\n`;
  const change = upgrade === undefined ? "" : `connection: upgrade\r\nupgrade: ${upgrade}\r\n`;
  return `${method} ${path} HTTP/1.1\r\n${lines}${framing}${change}\r\n`;
}
