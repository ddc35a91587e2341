/** Creates the socket of a connection, with or without TLS, and reports when HTTP/2 can start. */
import { X509Certificate } from "node:crypto";
import { connect as connectTcp, type Socket } from "node:net";
import {
  checkServerIdentity,
  connect as connectTls,
  createSecureContext,
  type PeerCertificate,
  type SecureContext,
} from "node:tls";
import { outgoingSettings, trustOptions } from "@sagong/base/real";
import type { ChannelOptions, Endpoint } from "../../channel-options.ts";

export interface SocketEvents {
  connected(): void;
  /** The server supports TLS, but not HTTP/2 over it. */
  refused(reason: string): void;
}

export interface SocketSecurity {
  readonly secureContext: SecureContext | undefined;
  readonly tls: ChannelOptions["tls"];
}

/** Throws OpenSSL's error if a certificate or key cannot be read. */
export function secureContextOf(tls: ChannelOptions["tls"]): SecureContext {
  return createSecureContext({
    ...(tls?.skipsVerification ? {} : trustOptions(tls?.ca ?? [...outgoingSettings().authorities])),
    ...(tls?.cert === undefined ? {} : { cert: tls.cert }),
    ...(tls?.key === undefined ? {} : { key: tls.key }),
    ...tls?.protocol,
  });
}

/**
 * Explains why a server with a valid certificate is not the expected server. Used for Node's
 * `checkServerIdentity`.
 */
export function verifyServerIdentity(
  host: string,
  certificate: PeerCertificate,
  tls: ChannelOptions["tls"],
): Error | undefined {
  const fault = checkServerIdentity(host, certificate);
  if (fault || !tls?.refusalOf) return fault;
  const server = { certificate: new X509Certificate(certificate.raw), address: undefined };
  const refusal = tls.refusalOf(server);
  return refusal === undefined ? undefined : new Error(refusal);
}

/**
 * Opens a connection. `events` are only called after this returns. The socket reports failures
 * through its `error` event.
 */
export function connectSocket(
  { isTls, host, port, serverName, path }: Endpoint,
  { secureContext, tls }: SocketSecurity,
  events: SocketEvents,
): Socket {
  if (!isTls) {
    const socket = connectTcp(path === undefined ? { host, port, noDelay: true } : { path });
    socket.once("connect", () => events.connected());
    return socket;
  }
  const socket = connectTls({
    ...(path === undefined ? { host, port } : { path }),
    ALPNProtocols: ["h2"],
    servername: serverName,
    checkServerIdentity: (_name, certificate) => verifyServerIdentity(host, certificate, tls),
    rejectUnauthorized: tls?.skipsVerification !== true,
    ...(secureContext === undefined ? {} : { secureContext }),
  });
  socket.setNoDelay(true);
  socket.once("secureConnect", () => {
    // RFC 9113 §3.2: ALPN negotiates HTTP/2 over TLS.
    if (socket.alpnProtocol === "h2") events.connected();
    else events.refused("the server does not offer HTTP/2 (ALPN h2)");
  });
  return socket;
}
