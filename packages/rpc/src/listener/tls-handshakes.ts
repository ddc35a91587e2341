/**
 * Performs a listener's TLS handshakes. Each handshake uses the certificate, authority and rules
 * that are current when it begins. Owns each connection until it is secure and its client is
 * accepted, and enforces a timeout for that. Closes it later if new files refuse its certificate.
 */
import { Socket } from "node:net";
import {
  createSecureContext,
  createServer as createTlsServer,
  type SecureContext,
  type Server as TlsServer,
  type TlsOptions,
  TLSSocket,
} from "node:tls";
import { type Clock, errorText, type Timer } from "@sagong/base";
import { trustIntermediateCas, trustOptions } from "@sagong/base/real";
import type { VerifiedPeer, Refusal, RefusedClient, ServerTls } from "../server.ts";
import { hasServerName } from "./client-hello.ts";
import { closeIfNotYetValid } from "./close-if-not-yet-valid.ts";
import { readUntil } from "./read-until.ts";

/**
 * Default timeout for the handshake and the decision whether to accept the client. The connection
 * is closed when it expires.
 */
const HANDSHAKE_TIMEOUT_MS = 10_000;
/** Time between two checks for changed files while clients with certificates are connected. */
const RECHECK_MS = 2_000;
const PROTOCOLS: readonly string[] = ["h2", "http/1.1"];

/** Starts the handshake of a connection. No bytes may have been read from it, or all must have been put back. */
export type Handshake = (socket: Socket) => void;

export interface HandshakeOptions {
  readonly tls: ServerTls;
  readonly clock: Clock;
  readonly onSecure: (socket: TLSSocket) => void;
  readonly timeoutMs?: number | undefined;
}

/** TLS options without a certificate, for clients whose certificate is selected by server name. */
type CurrentTls = Omit<ServerTls, "cert" | "key"> & Partial<Pick<ServerTls, "cert" | "key">>;

export function createHandshake(options: HandshakeOptions): Handshake {
  const { tls, clock, timeoutMs = HANDSHAKE_TIMEOUT_MS } = options;
  const accepted = new AcceptedClients(tls, clock);
  const createOne = (shown: CurrentTls, SNICallback?: TlsOptions["SNICallback"]): TlsServer => {
    const server = createTlsServer(
      {
        ...tlsOptions(shown),
        handshakeTimeout: timeoutMs,
        noDelay: true,
        ...(SNICallback ? { SNICallback } : {}),
      },
      (socket) => admitClient(socket, { ...options, timeoutMs }, accepted),
    );
    if (shown.clientCa !== undefined) trustIntermediateCas(server);
    return server.on("tlsClientError", (error, socket) => {
      reportFailure(tls, error, socket);
      socket.destroy(); // Node does not close a connection whose handshake timed out.
    });
  };
  const server = createOne(tls);
  const { current, contextOf } = tls;
  let shown = current?.();
  let context: SecureContext | undefined;
  const now = (): ServerTls => ({ ...tls, ...shown, clientCa: shown?.ca ?? tls.clientCa });
  const own = (): SecureContext => (context ??= createSecureContext(contextOptions(now())));
  // Node offers the certificate for a server name in addition to the default certificate, and the
  // client picks its preferred key type. Clients that name a server therefore get a TLS server
  // without a default certificate.
  const named =
    contextOf &&
    createOne(withoutKeyPair(tls), (name, done) => done(null, withAlpn(contextOf(name) ?? own())));
  return (socket) => {
    const latest = current?.();
    if (latest !== shown) {
      shown = latest;
      context = undefined;
      // This also invalidates all sessions. Otherwise clients could resume a session, and be
      // accepted by the old rules.
      server.setSecureContext(tlsOptions(now()));
      if (now().clientCa !== undefined) trustIntermediateCas(server);
    }
    if (!named) return void server.emit("connection", socket);
    readUntil(socket, {
      tell: hasServerName,
      onTold: (isNamed, seen) => {
        socket.unshift(seen);
        (isNamed ? named : server).emit("connection", socket);
      },
      clock,
    });
  };
}

const contextsWithAlpn = new WeakSet<SecureContext>();

/**
 * Enables ALPN on a secure context. The context for the server name handles a second ClientHello
 * (RFC 8446, HelloRetryRequest). Node enables ALPN only on contexts that a server socket was
 * created with, so the client would otherwise lose HTTP/2.
 */
function withAlpn(secureContext: SecureContext): SecureContext {
  if (contextsWithAlpn.has(secureContext)) return secureContext;
  contextsWithAlpn.add(secureContext);
  const options = { isServer: true, secureContext, ALPNProtocols: [...PROTOCOLS] };
  new TLSSocket(new Socket(), options).destroy();
  return secureContext;
}

function admitClient(
  socket: TLSSocket,
  { tls, clock, onSecure, timeoutMs }: HandshakeOptions & { readonly timeoutMs: number },
  accepted: AcceptedClients,
): void {
  socket.on("error", () => socket.destroy()); // A broken connection is the client's problem.
  closeIfNotYetValid(socket, clock);
  const certificate = tls.refusalOf && socket.authorized && socket.getPeerX509Certificate();
  if (!certificate || !tls.refusalOf) return onSecure(socket);
  const client: VerifiedPeer = { certificate, address: addressOf(socket) };
  const decide = (reason: Refusal): void => {
    if (reason !== undefined) return refuse(socket, { ...client, reason }, tls);
    if (socket.destroyed) return;
    accepted.add(socket, client);
    onSecure(socket);
  };
  const refusal = tls.refusalOf(client);
  if (!(refusal instanceof Promise)) return decide(refusal);
  const timer = clock.schedule(timeoutMs, () => socket.destroy());
  void refusal
    .catch((error: unknown) => errorText(error))
    .then((reason) => {
      timer.cancel();
      decide(reason);
    });
}

function refuse(socket: TLSSocket, client: RefusedClient, { onRefused }: ServerTls): void {
  onRefused?.(client);
  socket.destroy();
}

/** Applies the rules again to open connections, so that a revoked certificate loses its connections. */
class AcceptedClients {
  readonly #tls: ServerTls;
  readonly #clock: Clock;
  readonly #clients = new Map<TLSSocket, VerifiedPeer>();
  #checkedFiles: unknown;
  #timer: Timer | undefined;

  constructor(tls: ServerTls, clock: Clock) {
    this.#tls = tls;
    this.#clock = clock;
  }

  add(socket: TLSSocket, client: VerifiedPeer): void {
    if (this.#clients.size === 0) this.#schedule();
    this.#clients.set(socket, client);
    socket.once("close", () => {
      this.#clients.delete(socket);
      if (this.#clients.size === 0) this.#timer?.cancel();
    });
  }

  #schedule(): void {
    this.#timer = this.#clock.schedule(RECHECK_MS, () => {
      this.#schedule();
      const files = this.#tls.current?.();
      if (files === this.#checkedFiles && !this.#tls.repeatsRefusal) return;
      this.#checkedFiles = files;
      for (const [socket, client] of this.#clients) {
        // A decision that needs a name server is not repeated: its failure must not end a connection.
        const reason = this.#tls.refusalOf?.(client);
        if (typeof reason === "string") refuse(socket, { ...client, reason }, this.#tls);
      }
    });
  }
}

function reportFailure({ onRefused }: ServerTls, error: Error, socket: TLSSocket): void {
  // If the certificate is not valid, Node closes the connection itself, and reports the reason only
  // here.
  const why: unknown = socket.authorizationError;
  // Health checks connect and disconnect without sending anything.
  if (!why && "code" in error && error.code === "ECONNRESET") return;
  // OpenSSL's own message, without the position in its source code.
  const reason = "reason" in error ? error.reason : error;
  onRefused?.({ address: addressOf(socket), reason: errorText(why || reason) });
}

/**
 * The client's address. An IPv4 address is returned in IPv4 form, even if an IPv6 socket accepted
 * the connection.
 */
function addressOf({ remoteAddress }: TLSSocket): string | undefined {
  return remoteAddress?.replace(/^::ffff:(?=\d+\.)/i, "");
}

function withoutKeyPair({ key: _key, cert: _cert, ...tls }: ServerTls): CurrentTls {
  return tls;
}

function tlsOptions(tls: CurrentTls): TlsOptions {
  return {
    ...contextOptions(tls),
    ALPNProtocols: [...PROTOCOLS],
    ...(tls.clientCa === undefined
      ? {}
      : { requestCert: true, rejectUnauthorized: tls.clientCertificate !== "optional" }),
  };
}

function contextOptions({ key, cert, clientCa, protocol }: CurrentTls): TlsOptions {
  return { key, cert, ...protocol, ...(clientCa === undefined ? {} : trustOptions(clientCa)) };
}
