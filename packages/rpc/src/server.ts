/** The server's interface, which is the same for every transport of `ServiceImplementation`s. */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { X509Certificate } from "node:crypto";
import type { SecureContext } from "node:tls";
import type { ServiceImplementation } from "./handler.ts";
import type { HttpHandler } from "./http/http-exchange.ts";
import type { ServerKeepalive } from "./server-keepalive-options.ts";
import type { TlsProtocol } from "./tls-protocol.ts";
import type { Transport } from "./transport.ts";

/** A certificate and its private key, in PEM format. */
export interface TlsPair {
  readonly key: string;
  readonly cert: string;
}

/** The current certificate. The same object is returned for as long as nothing changes. */
export interface TlsMaterial extends TlsPair {
  /** The authority for the peer's certificate. Default: the one in the original options. */
  readonly ca?: string | undefined;
}

/** A connection's peer whose certificate is signed by the expected authority. */
export interface VerifiedPeer {
  readonly certificate: X509Certificate;
  /** The peer's IP address; undefined if it is already disconnected. */
  readonly address: string | undefined;
}

/** A client whose connection was refused. */
export interface RefusedClient extends Partial<VerifiedPeer> {
  readonly reason: string;
}

export interface ServerTls extends TlsPair {
  /** Called for each handshake. Returns the current certificate and authority. */
  readonly current?: () => TlsMaterial;
  /** Returns the certificate for a server name (SNI). Undefined selects the default certificate. */
  readonly contextOf?: (serverName: string) => SecureContext | undefined;
  /** The authority for client certificates. If not set, clients are not asked for a certificate. */
  readonly clientCa?: string | undefined;
  /**
   * With "required" (the default), a client without a certificate from `clientCa` is refused. With
   * "optional", the client is accepted, and its calls have no `peerIdentity`.
   */
  readonly clientCertificate?: "required" | "optional";
  readonly protocol?: TlsProtocol | undefined;
  /** Returns why a client with a valid certificate is refused; undefined if it is accepted. */
  readonly refusalOf?: (client: VerifiedPeer) => Refusal | Promise<Refusal>;
  /** Applies `refusalOf` to open connections every two seconds. Default: only if `current` has changed. */
  readonly repeatsRefusal?: boolean;
  readonly onRefused?: (client: RefusedClient) => void;
}

export type Refusal = string | undefined;

export interface RpcServerOptions {
  readonly services: readonly ServiceImplementation[];
  /** Default: `DEFAULT_TRANSPORT`. */
  readonly transport?: Transport | undefined;
  /**
   * Handles requests on the same port that are not gRPC, over HTTP/1.1 and HTTP/2. Default: 404.
   * grpc-js does not support such requests over HTTP/2: if you need them, see `createHttpServer`.
   */
  readonly http?: HttpHandler;
  /** Whether `http` may take over connections for other protocols. Set by `createHttpServer`. */
  readonly upgrades?: boolean;
  /** The allowed protocols, in lower case. Default: all. */
  readonly upgradeProtocols?: readonly string[];
  /** Replaces `http` for HTTP/1.1. Gets Node's own request and response. */
  readonly http1?: (request: IncomingMessage, response: ServerResponse) => void;
  readonly tls?: ServerTls;
  /** Maximum size of a request message. A larger one ends its call with resourceExhausted. Default: 2 MiB. */
  readonly maxRequestBytes?: number;
  /**
   * Limits for unknown clients. At the connection limit, a new connection replaces the oldest
   * connection from an unknown client. Default: all clients are trusted.
   */
  readonly strangers?: UnauthenticatedLimits | undefined;
  /** Maximum number of open calls per connection. Default: 20,000. */
  readonly streamsMax?: number | undefined;
  /** Default: gRPC's values, 2 h and 20 s. */
  readonly keepalive?: ServerKeepalive | undefined;
  /** Maximum number of open connections. Default: the process's limit of open files, minus a reserve. */
  readonly connectionsMax?: number | undefined;
  /** Called for each new connection while the limit is reached. */
  readonly onFull?: ((connections: number) => void) | undefined;
  /** Compresses large responses for clients that support it. Default: no compression, because it takes time. */
  readonly responseCompression?: "gzip";
}

/**
 * Limits for clients that no handler has admitted yet (`ServerCall.admit`). Only our own HTTP/2
 * supports them: grpc-js has the same limits for all clients.
 */
export interface UnauthenticatedLimits {
  /** Maximum size of one request message. */
  readonly requestBytesMax: number;
  /** Maximum bytes of incomplete requests from all unknown clients together. */
  readonly unfinishedBytesMax: number;
}

export interface ListenAddress {
  readonly host: string;
  /** The port; 0 requests a free one from the system. */
  readonly port: number;
}

export interface ListenRequest extends ListenAddress {
  /** The path of a Unix socket, which is created. Replaces host and port. */
  readonly path?: string;
  /**
   * Whether other processes may listen on the same port. The system then distributes the
   * connections.
   */
  readonly reusesPort?: boolean;
  /**
   * The kind of connection to accept. "either" detects TLS by the first byte. Default: "tls" if the
   * server has a certificate, otherwise "plain".
   */
  readonly security?: "plain" | "tls" | "either";
  /** Whether only this process's user and root may connect without TLS. For loopback addresses. */
  readonly isPrivate?: boolean;
}

/** Bytes that were received and sent by all connections since the server was created. */
export interface Traffic {
  readonly receivedBytes: number;
  readonly sentBytes: number;
}

export interface RpcServer {
  traffic(): Traffic;
  /** Starts to listen. Can be called several times. Rejects with the system's error (EADDRINUSE, …). */
  listen(address: ListenRequest): Promise<ListenAddress>;
  /** Refuses new calls, waits up to `graceMs` for running unary calls, and then ends the rest. */
  close(graceMs?: number): Promise<void>;
}
