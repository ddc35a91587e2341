/** Channel options, which are the same for every transport, and the parser for the endpoint. */
import { isIP } from "node:net";
import type { VerifiedPeer, Refusal, TlsMaterial } from "./server.ts";
import type { TlsProtocol } from "./tls-protocol.ts";
import type { Transport } from "./transport.ts";

export interface ChannelOptions {
  /** `http://host:port`, `https://host:port`, `unix:/path/of/socket` or `unix://relative/path`. `unixs:` adds TLS. */
  readonly endpoint: string;
  /** Default: `DEFAULT_TRANSPORT`. */
  readonly transport?: Transport | undefined;
  readonly tls?: {
    readonly ca?: string | undefined;
    readonly cert?: string | undefined;
    readonly key?: string | undefined;
    /** Called for each connection. The result replaces `cert`, `key` and `ca`. */
    readonly current?: (() => TlsMaterial) | undefined;
    readonly protocol?: TlsProtocol | undefined;
    /** Returns why a server with a valid certificate is refused anyway; undefined if it is accepted. */
    readonly refusalOf?: ((server: VerifiedPeer) => Refusal) | undefined;
    /** Accepts any server without verification. For experiments only. */
    readonly skipsVerification?: boolean | undefined;
  };
  /** Largest accepted response. Default: unlimited, because servers are trusted here. */
  readonly maxResponseBytes?: number;
  /** Default: `DEFAULT_PATIENCE`. */
  readonly patience?: ChannelTimeouts | undefined;
}

/** Timeouts for a server that does not respond. */
export interface ChannelTimeouts {
  /** Timeout from the first packet until the server's SETTINGS arrive. */
  readonly connectMs: number;
  /** The server is pinged after this much silence while calls are open. */
  readonly silenceMs: number;
  /** Timeout for the answer to the ping. The connection is closed when it expires. */
  readonly answerMs: number;
}

/** `connectMs` is gRPC's MIN_CONNECT_TIMEOUT. */
export const DEFAULT_PATIENCE: ChannelTimeouts = {
  connectMs: 20_000,
  silenceMs: 10_000,
  answerMs: 5_000,
};

/** Minimum delay before a broken connection is retried. */
export const RECONNECT_MIN_MS = 20;
/** Maximum delay. Short, so that callers do not wait longer than a restart of the server takes. */
export const RECONNECT_MAX_MS = 500;

/** The server name to use when the endpoint is an IP address. */
const NAME_FOR_ADDRESSES = "localhost";

export interface Endpoint {
  readonly isTls: boolean;
  /** A name or an address, without brackets. The server's certificate is checked against it. */
  readonly host: string;
  readonly port: number;
  /** Host and port, formatted as in a URL. */
  readonly authority: string;
  /** The server name for TLS, which must not be an address (RFC 6066 §3). */
  readonly serverName: string;
  /** 4 or 6 if the host is an address, 0 if it is a name. */
  readonly ipVersion: number;
  /** The path of a Unix socket, which replaces host and port. */
  readonly path?: string;
}

/** Throws `TypeError` if the endpoint has none of the three forms. */
export function parseEndpoint(endpoint: string): Endpoint {
  if (/^unixs?:\//.test(endpoint)) {
    // The URL `unix://a:1` names the socket `a:1` in the working directory, as in etcd.
    const path = endpoint.replace(/^unixs?:(?:\/\/)?/, "");
    const host = NAME_FOR_ADDRESSES;
    const isTls = endpoint.startsWith("unixs:");
    return { isTls, host, port: 0, authority: host, serverName: host, ipVersion: 0, path };
  }
  const url = new URL(endpoint);
  if (url.protocol !== "http:" && url.protocol !== "https:") {
    throw new TypeError(`Cannot connect to ${endpoint}: expected http://, https:// or unix:/`);
  }
  const isTls = url.protocol === "https:";
  const host = url.hostname.replace(/^\[|\]$/g, "");
  const port = Number(url.port || (isTls ? "443" : "80"));
  const ipVersion = isIP(host);
  return {
    isTls,
    host,
    port,
    authority: `${url.hostname}:${port}`,
    serverName: ipVersion === 0 ? host : NAME_FOR_ADDRESSES,
    ipVersion,
  };
}
