/** Flags for TLS with clients and peers, and for access over plain HTTP. */
import { errorText } from "@sagong/base";
import type { TlsProtocol } from "@sagong/rpc";
import { ConfigError, type FlagGroup } from "../flag-group.ts";
import { INTEGER, NAMES, OPTIONAL_TEXT, SWITCH, TEXT } from "../flag-kinds.ts";
import { tlsProtocol } from "../go-tls-names.ts";
import { isHttps, type StoreUrl } from "../store-url.ts";
import { MEMBER, type MemberConfig, type MemberFlags } from "./member.ts";
import {
  restrictionOf,
  type TlsFiles,
  tlsFilesOf,
  type TlsFlags,
  type TlsSide,
} from "./tls-files.ts";

export interface SecurityFlags extends TlsFlags {
  readonly "tls-min-version": string;
  readonly "tls-max-version": string;
  readonly "cipher-suites": readonly string[];
  readonly cors: readonly string[];
  readonly "host-whitelist": readonly string[];
}

export interface SecurityConfig {
  /** Used for client and metrics URLs with https. */
  readonly clientTls?: TlsFiles | undefined;
  /** Used for peer URLs with https, as a server and as a client. */
  readonly peerTls?: TlsFiles | undefined;
  /** TLS versions and ciphers for clients and peers. Default: Node's, with at least TLS 1.2. */
  readonly tlsProtocol?: TlsProtocol | undefined;
  /** Origins whose web pages may use the store over HTTP. Default: pages of localhost. */
  readonly cors?: readonly string[] | undefined;
  /** Host names that HTTP requests without TLS may use. Default: only browsers are restricted. */
  readonly hostWhitelist?: readonly string[] | undefined;
}

const LOOPBACK = /^(?:127\.[\d.]+|::1|localhost)$/;

export const SECURITY: FlagGroup<
  SecurityFlags,
  SecurityConfig,
  SecurityFlags & MemberFlags,
  SecurityConfig & MemberConfig
> = {
  title: "Security",
  flags: {
    "cert-file": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Certificate (PEM) for client URLs with https.",
    },
    "key-file": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Private key of --cert-file.",
    },
    "trusted-ca-file": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Authority (PEM) of client certificates. If set, clients need a certificate over https.",
    },
    "client-cert-auth": {
      kind: SWITCH,
      default: "false",
      help: "Require client certificates. --trusted-ca-file must be set, too, and already requires them.",
    },
    "client-cert-file": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Checked as in etcd, but not used: a member needs no connection to itself.",
    },
    "client-key-file": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Private key of --client-cert-file.",
    },
    "client-crl-file": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Revocation list (PEM or DER) of client certificates.",
    },
    "client-cert-allowed-cn": {
      kind: NAMES,
      default: "",
      help: "Comma-separated common names. A client certificate must have one of them.",
    },
    "client-cert-allowed-hostname": {
      kind: NAMES,
      default: "",
      help: "Comma-separated host names. A client certificate must be valid for one of them.",
    },
    "auto-tls": {
      kind: SWITCH,
      default: "false",
      help: "Create a certificate for https if none is set. Clients must trust DATA-DIR/fixtures/client/cert.pem as authority.",
    },
    "peer-cert-file": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Certificate (PEM) for peer URLs with https, as a server and as a client.",
    },
    "peer-key-file": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Private key of --peer-cert-file.",
    },
    "peer-trusted-ca-file": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Authority (PEM) of peer certificates, in both directions.",
    },
    "peer-client-cert-auth": {
      kind: SWITCH,
      default: "false",
      help: "Require peer certificates. --peer-trusted-ca-file must be set, too, and already requires them.",
    },
    "peer-client-cert-file": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Certificate to show to other members. Default: --peer-cert-file.",
    },
    "peer-client-key-file": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Private key of --peer-client-cert-file.",
    },
    "peer-crl-file": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Revocation list (PEM or DER) of peer certificates.",
    },
    "peer-cert-allowed-cn": {
      kind: NAMES,
      default: "",
      help: "Comma-separated common names. A peer certificate must have one of them.",
    },
    "peer-cert-allowed-hostname": {
      kind: NAMES,
      default: "",
      help: "Comma-separated host names. A peer certificate must be valid for one of them.",
    },
    "peer-skip-client-san-verification": {
      kind: SWITCH,
      default: "false",
      help: "Accept peers from addresses that their certificates are not valid for.",
      formerly: "experimental-peer-skip-client-san-verification",
    },
    "peer-auto-tls": {
      kind: SWITCH,
      default: "false",
      help: "Create a certificate for peer URLs with https if none is set.",
    },
    "self-signed-cert-validity": {
      kind: INTEGER,
      default: "1",
      help: "Validity in years of the certificates of --auto-tls and --peer-auto-tls.",
    },
    "tls-min-version": {
      kind: TEXT,
      default: "TLS1.2",
      help: "Minimum version of TLS: TLS1.2 or TLS1.3.",
    },
    "tls-max-version": {
      kind: TEXT,
      default: "",
      help: "Maximum version of TLS: TLS1.2 or TLS1.3. Default: the newest available.",
    },
    "cipher-suites": {
      kind: NAMES,
      default: "",
      help: "Comma-separated ciphers of TLS 1.2, with Go's names. Default: Node's.",
    },
    cors: {
      kind: NAMES,
      default: "",
      help: "Comma-separated origins whose web pages may use the store, or * for all. Default: pages of localhost.",
    },
    "host-whitelist": {
      kind: NAMES,
      default: "",
      help: "Comma-separated host names that HTTP requests without TLS may use, or * for all. Default: all, but browsers only addresses and private names.",
    },
  },
  read(flags, isGiven) {
    const { dataDir, listenClientUrls, listenPeerUrls } = MEMBER.read(flags, isGiven);
    checkRestriction(flags, "client", listenClientUrls);
    checkRestriction(flags, "peer", listenPeerUrls);
    return {
      clientTls: tlsFilesOf(flags, "client", dataDir),
      peerTls: tlsFilesOf(flags, "peer", dataDir),
      tlsProtocol: protocolOf(flags),
      cors: flags.cors,
      hostWhitelist: flags["host-whitelist"],
    };
  },
  check({ listenClientUrls, listenMetricsUrls, listenPeerUrls, clientTls, peerTls }) {
    const metricsUrl = clientTls ? undefined : listenMetricsUrls.find(isHttps);
    if (metricsUrl) {
      return `client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url ${metricsUrl.text}`;
    }
    const withoutFiles = [
      ["client", "", clientTls ? [] : listenClientUrls],
      ["peer", "peer-", peerTls ? [] : listenPeerUrls],
    ] as const;
    for (const [kind, prefix, urls] of withoutFiles) {
      const url = urls.find(isHttps);
      if (!url) continue;
      return (
        `TLS key/cert (--${prefix}cert-file, --${prefix}key-file) must be provided for ` +
        `${kind} url ${url.text} with HTTPS scheme`
      );
    }
    return undefined;
  },
};

/**
 * Throws if the flags restrict who may connect, but other machines get only URLs without TLS. A
 * plain URL beside a secure one is a choice that etcd's users rely on.
 */
function checkRestriction(flags: TlsFlags, side: TlsSide, urls: readonly StoreUrl[]): void {
  const flag = restrictionOf(flags, side);
  const open = urls.find(({ host, path }) => path === undefined && !LOOPBACK.test(host));
  if (flag === undefined || open === undefined || urls.some(isHttps)) return;
  throw new ConfigError(
    `--${flag} is set, but --listen-${side}-urls has ${open.text}, expected https; ` +
      `to accept everybody, remove --${flag}`,
  );
}

function protocolOf(flags: SecurityFlags): TlsProtocol {
  try {
    return tlsProtocol({
      minVersion: flags["tls-min-version"],
      maxVersion: flags["tls-max-version"],
      cipherSuites: flags["cipher-suites"],
    });
  } catch (error) {
    throw new ConfigError(errorText(error));
  }
}
