/**
 * Accepts plain and TLS connections, optionally on the same port, and hands them on: HTTP/1.1 goes
 * to node:http, and HTTP/2 goes to the HTTP/2 server. With TLS, the client selects the protocol by
 * ALPN. Without ALPN the first bytes decide, because HTTP/2 and TLS each begin with fixed bytes.
 *
 * The listener owns a socket until it hands the socket on. It limits the number of sockets and the
 * time until the handover, and closes them when the server closes. It does not handle requests.
 */
import { once } from "node:events";
import {
  createServer as createHttpServer,
  type IncomingMessage,
  type Server as HttpServer,
  type ServerResponse,
} from "node:http";
import { createServer as createNetServer, type Server as NetServer, type Socket } from "node:net";
import { TLSSocket } from "node:tls";
import type { Duplex } from "node:stream";
import type { Clock } from "@sagong/base";
import { openFilesMax, SocketWriter } from "@sagong/base/real";
import type { PeerIdentity } from "../handler.ts";
import type { ListenAddress, ListenRequest, ServerTls, Traffic } from "../server.ts";
import { admitOwnUser, TLS_HANDSHAKE } from "./admit-own-user.ts";
import { ConnectionLimit } from "./connection-limit.ts";
import { peerIdentityOf } from "./peer-identity.ts";
import { readUntil } from "./read-until.ts";
import { createHandshake, type Handshake } from "./tls-handshakes.ts";

/** The first bytes of every HTTP/2 connection (RFC 9113 §3.4). No HTTP/1.1 request begins with them. */
const HTTP2_PREFACE = "PRI * HTTP/2";
/**
 * Idle timeout for HTTP/1.1, as in kube-apiserver. If a client sends a request just when its idle
 * connection is closed, the request fails without an answer.
 */
const IDLE_TIMEOUT_MS = 90_000;
/**
 * Timeouts for connections that the client has half-closed. Such a client may still wait for a
 * response, or may be gone. `asked` limits silence before the response, and `answering` limits
 * silence during the response.
 */
const HALF_OPEN_MS = { asked: 10_000, answering: 1_000 } as const;
/**
 * A closing server still accepts requests on open HTTP/1.1 connections for this long. A client that
 * sends requests back to back then gets an answer with `connection: close`. Otherwise its next
 * request would hit a closed connection, and the client could not know whether that request was
 * handled.
 */
const LAST_REQUEST_MS = 100;
/** Default limit of open connections. Each socket takes about ten kilobytes. */
const CONNECTIONS_MAX = 50_000;
/**
 * Number of file descriptors reserved for other uses, as in etcd. Otherwise connections could use
 * up all descriptors, and nothing could be stored.
 */
const OTHER_FILES = 150;

/**
 * Maximum size of a request's URL and headers on servers that accept upgrades. The URL of `kubectl
 * exec` contains the whole command, which may exceed Node's default of 16 KiB.
 */
export const UPGRADE_HEAD_BYTES_MAX: number = 256 * 1024;
/** The limit of kube-apiserver. Each group of an impersonated user is one value. */
const HEADER_VALUES_MAX = 16_384;

export interface Http2Socket {
  readonly socket: Socket;
  /** Bytes that were already read to detect the protocol; empty if ALPN selected it. */
  readonly first: Buffer;
  readonly peerIdentity: PeerIdentity | undefined;
  /**
   * Marks the client as trusted, so that its connection is not closed to make room. Only relevant
   * with `hasStrangers`.
   */
  readonly admit: () => void;
}

export interface ConnectionListenerOptions {
  readonly tls?: ServerTls | undefined;
  /** Handles requests that node:http has read, or takes over whole connections. */
  readonly http1:
    | ((request: IncomingMessage, response: ServerResponse) => void)
    | { readonly onConnection: (socket: Socket) => void };
  /**
   * Handles HTTP/1.1 upgrade requests. Gets the connection, and the bytes that were received after
   * the request. Default: they are handled as normal requests (RFC 9110 §7.8 allows a server to
   * ignore an upgrade).
   */
  readonly upgrade?: ((request: IncomingMessage, socket: Duplex, head: Buffer) => void) | undefined;
  /**
   * The protocols that `upgrade` handles. Default: all. Requests for other protocols are handled as
   * normal requests.
   */
  readonly upgradeProtocols?: readonly string[];
  readonly http2: (connection: Http2Socket) => void;
  /** Maximum number of open connections. Default: the process's limit of open files, minus a reserve. */
  readonly connectionsMax?: number | undefined;
  /**
   * Whether clients are unknown until `Http2Socket.admit` is called. Otherwise a client is trusted
   * after its first bytes.
   */
  readonly hasStrangers?: boolean | undefined;
  /** Called for each new connection while the limit is reached. */
  readonly onFull?: ((connections: number) => void) | undefined;
}

export class ConnectionListener {
  readonly #options: ConnectionListenerOptions;
  readonly #clock: Clock;
  readonly #http: HttpServer;
  readonly #listeners: NetServer[] = [];
  /** All sockets, including those in a TLS handshake: a closed node:tls server would wait for them. */
  readonly #sockets = new Set<Socket>();
  readonly #places: ConnectionLimit;
  /** The last response of each connection. */
  readonly #answers = new WeakMap<Socket, ServerResponse>();
  /** HTTP/1.1 responses that are not complete. */
  readonly #unfinished = new Set<ServerResponse>();
  /** The traffic of closed connections. */
  #closedTraffic: Traffic = { receivedBytes: 0, sentBytes: 0 };
  #isClosing = false;
  #lastRequestMs = LAST_REQUEST_MS;
  #onLastClose: (() => void) | undefined;

  constructor(options: ConnectionListenerOptions, { clock }: { readonly clock: Clock }) {
    this.#options = options;
    this.#clock = clock;
    this.#places = new ConnectionLimit(options.connectionsMax ?? defaultConnectionsMax());
    const isHandledUpgrade = ({ headers }: IncomingMessage): boolean =>
      options.upgradeProtocols?.includes(headers.upgrade?.toLowerCase() ?? "") ?? true;
    const settings = {
      keepAliveTimeout: IDLE_TIMEOUT_MS,
      ...(options.upgrade && {
        maxHeaderSize: UPGRADE_HEAD_BYTES_MAX,
        // Node reads the body of an upgrade request, so it must know the decision in advance.
        shouldUpgradeCallback: isHandledUpgrade,
      }),
    };
    this.#http = createHttpServer(settings, (request, response) => {
      if (this.#isClosing) response.setHeader("connection", "close");
      this.#answers.set(request.socket, response);
      this.#unfinished.add(response);
      if (!response.socket) closeWithSocket(response, request.socket);
      response.once("close", () => {
        this.#unfinished.delete(response);
        if (this.#isClosing) this.#closeIdle();
      });
      if (typeof options.http1 === "function") options.http1(request, response);
    });
    // Node's types do not contain this option.
    Object.assign(this.#http, { httpAllowHalfOpen: true });
    if (options.upgrade) {
      this.#http.maxHeadersCount = HEADER_VALUES_MAX;
      const { upgrade } = options;
      const begin = (request: IncomingMessage, socket: Duplex, head: Buffer): void => {
        if (socket.destroyed) return;
        request.socket.setTimeout(0); // The end of the last response may have set the idle timeout.
        this.#answers.delete(request.socket); // Its short limit of silence does not apply either.
        socket.allowHalfOpen = false;
        upgrade(request, socket, head);
      };
      this.#http.on("upgrade", (request, socket, head) => {
        // Node passes a new stream, without a listener for errors, if the request's body is late.
        if (socket !== request.socket) socket.on("error", () => socket.destroy());
        // Node queues other requests behind the last response, but no upgrade. That response may
        // own the socket for a moment even after the client has read it.
        const last = this.#answers.get(request.socket);
        if (last && this.#unfinished.has(last))
          last.once("close", () => begin(request, socket, head));
        else begin(request, socket, head);
      });
    }
    // The HTTP server never listens itself. Emit the event anyway, because the server only enforces
    // request timeouts after "listening".
    this.#http.emit("listening");
  }

  /** Starts to listen. Can be called several times. Rejects with the system's error. */
  async listen({
    host,
    port,
    path,
    security,
    reusesPort = false,
    isPrivate = false,
  }: ListenRequest): Promise<ListenAddress> {
    const accept = this.#createAcceptHandler(security, isPrivate);
    const listener = createNetServer({ noDelay: true }, accept);
    listener.listen(path === undefined ? { host, port, reusePort: reusesPort } : { path });
    await once(listener, "listening");
    this.#listeners.push(listener);
    const bound = listener.address();
    return { host, port: typeof bound === "object" && bound ? bound.port : port };
  }

  /** Accepts the connections of a server that already listens. */
  adopt(listener: NetServer, security: ListenRequest["security"]): void {
    const accept = this.#createAcceptHandler(security);
    listener.on("connection", (socket: Socket) => accept(socket.setNoDelay(true)));
    this.#listeners.push(listener);
  }

  /** Number of open connections. */
  get connections(): number {
    return this.#sockets.size;
  }

  traffic(): Traffic {
    let total = this.#closedTraffic;
    for (const socket of this.#sockets) total = addSocketTraffic(total, socket);
    return total;
  }

  /**
   * Stops accepting connections, waits up to `graceMs` for open connections to end, and then closes
   * them. The owners of HTTP/2 connections must announce the shutdown themselves.
   */
  async close(graceMs: number): Promise<void> {
    this.#isClosing = true;
    this.#lastRequestMs = Math.min(LAST_REQUEST_MS, graceMs);
    for (const response of this.#unfinished) {
      if (!response.headersSent) response.setHeader("connection", "close");
    }
    const closed = this.#listeners.map(async (listener) => {
      if (!listener.listening) return;
      const end = once(listener, "close");
      listener.close();
      await end;
    });
    this.#closeIdle();
    await this.#waitUntilAllClosed(graceMs);
    this.#http.closeAllConnections();
    // The server is not listening, so this call reports an error. It is only made to stop the
    // server's timer.
    this.#http.close(() => {});
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all(closed);
  }

  /** Closes idle HTTP/1.1 connections, after the grace period for a last request. */
  #closeIdle(): void {
    this.#clock.schedule(this.#lastRequestMs, () => this.#http.closeIdleConnections());
  }

  #waitUntilAllClosed(graceMs: number): Promise<void> {
    if (this.#sockets.size === 0) return Promise.resolve();
    return new Promise((resolve) => {
      const timer = this.#clock.schedule(graceMs, resolve);
      this.#onLastClose = () => {
        timer.cancel();
        resolve();
      };
    });
  }

  #createAcceptHandler(
    security: ListenRequest["security"],
    isPrivate = false,
  ): (socket: Socket) => void {
    const accepted = security ?? (this.#options.tls ? "tls" : "plain");
    const shakeHands = accepted === "plain" ? undefined : this.#createHandshake();
    return (socket) => {
      if (this.#isClosing) return void socket.destroy();
      if (this.#places.isFull) this.#options.onFull?.(this.#sockets.size);
      if (!this.#places.take(socket)) return void socket.destroy();
      this.#trackSocket(socket);
      if (accepted === "tls" && shakeHands) shakeHands(socket);
      else if (isPrivate)
        admitOwnUser(socket, this.#clock, () => this.#detectProtocol(socket, shakeHands));
      else this.#detectProtocol(socket, shakeHands);
    };
  }

  #createHandshake(): Handshake {
    const { tls } = this.#options;
    if (!tls) throw new TypeError("Cannot listen for TLS: the server has no certificate");
    return createHandshake({
      tls,
      clock: this.#clock,
      onSecure: (socket) => this.#onSecure(socket),
    });
  }

  #trackSocket(socket: Socket): void {
    this.#sockets.add(socket);
    socket.once("close", () => {
      this.#sockets.delete(socket);
      this.#closedTraffic = addSocketTraffic(this.#closedTraffic, socket);
      if (this.#sockets.size === 0) this.#onLastClose?.();
    });
    socket.on("error", () => socket.destroy()); // A broken connection is the client's problem.
  }

  #onSecure(socket: TLSSocket): void {
    if (socket.alpnProtocol === "h2") {
      // RFC 9113 §9.2.1 forbids renegotiation, which clients could use to cause work.
      socket.disableRenegotiation();
      this.#serveHttp2(socket, Buffer.alloc(0));
    } else if (socket.alpnProtocol === "http/1.1") {
      this.#serveHttp1(socket);
    } else {
      this.#detectProtocol(socket);
    }
  }

  #detectProtocol(socket: Socket, shakeHands?: Handshake): void {
    readUntil(socket, {
      tell: protocolOf,
      onTold: (protocol, seen) => {
        if (protocol === "HTTP/2") return this.#serveHttp2(socket, seen);
        socket.unshift(seen);
        if (protocol === "TLS" && shakeHands) shakeHands(socket);
        else this.#serveHttp1(socket);
      },
      clock: this.#clock,
    });
  }

  #serveHttp1(socket: Socket): void {
    const { http1, hasStrangers } = this.#options;
    if (hasStrangers !== true) this.#places.markActive(socket);
    if (typeof http1 !== "function") return http1.onConnection(socket);
    socket.allowHalfOpen = true;
    socket.once("end", () => this.#closeWhenIdle(socket));
    this.#http.emit("connection", socket);
  }

  #closeWhenIdle(socket: Socket): void {
    // Queued bytes are no progress. After a reset that it took for an end, Node's TLS queues forever.
    const countSent = (): number => socket.bytesWritten - socket.writableLength;
    const sent = countSent();
    const isAnswering = this.#answers.get(socket)?.headersSent ?? false;
    const timer = this.#clock.schedule(HALF_OPEN_MS[isAnswering ? "answering" : "asked"], () => {
      socket.off("close", cancel);
      if (countSent() === sent) socket.destroy();
      else this.#closeWhenIdle(socket);
    });
    const cancel = (): void => timer.cancel();
    socket.once("close", cancel);
  }

  #serveHttp2(socket: Socket, first: Buffer): void {
    const admit = (): void => this.#places.markActive(socket);
    if (this.#options.hasStrangers !== true) admit();
    const peerIdentity = socket instanceof TLSSocket ? peerIdentityOf(socket) : undefined;
    this.#options.http2({ socket, first, peerIdentity, admit });
  }
}

/** Node may leave a response open that waits behind another one when their connection closes. */
function closeWithSocket(response: ServerResponse, socket: Socket): void {
  const close = (): void => void response.emit("close");
  const forget = (): void => void socket.off("close", close);
  // A client may send any number of requests ahead.
  socket.setMaxListeners(0).once("close", close);
  response.once("socket", forget).once("close", forget);
}

function defaultConnectionsMax(): number {
  return Math.max(1, Math.min(CONNECTIONS_MAX, (openFilesMax() ?? Infinity) - OTHER_FILES));
}

function addSocketTraffic({ receivedBytes, sentBytes }: Traffic, socket: Socket): Traffic {
  return {
    receivedBytes: receivedBytes + socket.bytesRead,
    sentBytes: sentBytes + SocketWriter.bytesWritten(socket),
  };
}

/**
 * Detects the protocol from the first `bytes`. Undefined while several protocols are still
 * possible.
 */
function protocolOf(bytes: Buffer): "HTTP/1.1" | "HTTP/2" | "TLS" | undefined {
  const start = bytes.subarray(0, HTTP2_PREFACE.length).toString("latin1");
  if (HTTP2_PREFACE.startsWith(start)) {
    return start.length < HTTP2_PREFACE.length ? undefined : "HTTP/2";
  }
  return bytes[0] === TLS_HANDSHAKE ? "TLS" : "HTTP/1.1";
}
