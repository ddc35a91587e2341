/** Flags of etcd's v3 discovery: the initial members meet in another etcd or store. */
import { ConfigError, type FlagGroup } from "../flag-group.ts";
import { DURATION, NAMES, OPTIONAL_TEXT, SWITCH } from "../flag-kinds.ts";
import { parseStoreUrls } from "../store-url.ts";

export interface DiscoveryFlags {
  readonly "discovery-endpoints": readonly string[];
  readonly "discovery-token": string | undefined;
  readonly "discovery-request-timeout": number;
  readonly "discovery-insecure-transport": boolean;
  readonly "discovery-insecure-skip-tls-verify": boolean;
  readonly "discovery-cacert": string | undefined;
  readonly "discovery-cert": string | undefined;
  readonly "discovery-key": string | undefined;
  readonly "discovery-user": string | undefined;
  readonly "discovery-password": string | undefined;
}

export interface DiscoveryConfig {
  /** The store in which the initial members register. Default: none. */
  readonly discovery?: DiscoveryService | undefined;
}

export interface DiscoveryService {
  readonly urls: readonly string[];
  readonly token: string;
  readonly requestTimeoutMs: number;
  readonly skipsVerification: boolean;
  readonly caFile?: string | undefined;
  readonly certFile?: string | undefined;
  readonly keyFile?: string | undefined;
  readonly user?: { readonly name: string; readonly password: string } | undefined;
}

const OWN_TIMEOUTS = "--discovery-request-timeout limits each request, including its connection";

export const DISCOVERY: FlagGroup<DiscoveryFlags, DiscoveryConfig> = {
  title: "Discovery service",
  flags: {
    "discovery-endpoints": {
      kind: NAMES,
      default: "",
      help: "Client URLs of a store in which the initial members register. Replaces --initial-cluster.",
    },
    "discovery-token": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Name of the new cluster. The key /_etcd/registry/TOKEN/_config/size must hold its number of members.",
    },
    "discovery-request-timeout": {
      kind: DURATION,
      default: "5s",
      help: "Timeout of a request to the discovery service. A failed request is retried.",
    },
    "discovery-insecure-transport": {
      kind: SWITCH,
      default: "true",
      help: "Use no TLS for an endpoint without a scheme, unless a certificate is set.",
    },
    "discovery-insecure-skip-tls-verify": {
      kind: SWITCH,
      default: "false",
      help: "Accept any certificate from the discovery service. For experiments only.",
    },
    "discovery-cacert": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "CA file that verifies the discovery service.",
    },
    "discovery-cert": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Client certificate file for the discovery service.",
    },
    "discovery-key": { kind: OPTIONAL_TEXT, default: "", help: "Key file of --discovery-cert." },
    "discovery-user": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "User of the discovery service.",
    },
    "discovery-password": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Password of --discovery-user.",
    },
  },
  unused: {
    "discovery-dial-timeout": { kind: DURATION, default: "2s", why: OWN_TIMEOUTS },
    "discovery-keepalive-time": { kind: DURATION, default: "2s", why: OWN_TIMEOUTS },
    "discovery-keepalive-timeout": { kind: DURATION, default: "6s", why: OWN_TIMEOUTS },
  },
  read(flags) {
    const { "discovery-endpoints": endpoints, "discovery-token": token } = flags;
    if (endpoints.length === 0 && token === undefined) return {};
    if (endpoints.length === 0 || token === undefined) {
      throw new ConfigError("both --discovery-token and --discovery-endpoints must be set");
    }
    const { "discovery-cacert": caFile, "discovery-cert": certFile } = flags;
    const { "discovery-user": name, "discovery-password": password = "" } = flags;
    const skipsVerification = flags["discovery-insecure-skip-tls-verify"];
    const hasFiles = (caFile ?? certFile) !== undefined;
    const isSecure = hasFiles || skipsVerification || !flags["discovery-insecure-transport"];
    const scheme = isSecure ? "https" : "http";
    const discovery = {
      urls: endpoints.map((text) => (text.includes("://") ? text : `${scheme}://${text}`)),
      token,
      requestTimeoutMs: flags["discovery-request-timeout"],
      skipsVerification,
      caFile,
      certFile,
      keyFile: flags["discovery-key"],
      user: name === undefined ? undefined : { name, password },
    };
    return { discovery };
  },
  check: ({ discovery }) => discovery && checkService(discovery),
};

function checkService(service: DiscoveryService): string | undefined {
  const { urls, certFile, keyFile, requestTimeoutMs } = service;
  const wrong = urls.find((text) => !parseStoreUrls(text).ok);
  if (wrong !== undefined) {
    return `--discovery-endpoints has ${wrong}, expected host:port or a URL with a port`;
  }
  if (requestTimeoutMs <= 0) return "--discovery-request-timeout is 0s, expected more";
  if ((certFile === undefined) === (keyFile === undefined)) return undefined;
  return "--discovery-cert and --discovery-key must be given together";
}
