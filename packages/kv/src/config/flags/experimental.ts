/** Flags that may change from one release to the next. */
import { DEFAULT_TRANSPORT, type Transport, TRANSPORTS } from "@sagong/rpc";
import { type FeatureGateFlags, GATES } from "../feature-gates.ts";
import type { FlagGroup } from "../flag-group.ts";
import { oneOf, OPTIONAL_TEXT } from "../flag-kinds.ts";
import { isHttps } from "../store-url.ts";
import type { MemberConfig } from "./member.ts";
import type { SecurityConfig } from "./security.ts";

export interface ExperimentalFlags extends FeatureGateFlags {
  readonly "experimental-transport": Transport;
  readonly "experimental-guarded-prefix": string | undefined;
}

export interface ExperimentalConfig {
  /** The transport of gRPC for clients and peers. */
  readonly transport?: Transport | undefined;
  /**
   * Keys with this prefix are accessible only within this process, and over TLS with a certificate
   * from `clientTls.trustedCaFile`. Default: all keys are accessible to everybody.
   */
  readonly guardedPrefix?: string | undefined;
}

export const EXPERIMENTAL: FlagGroup<
  ExperimentalFlags,
  ExperimentalConfig,
  ExperimentalFlags,
  ExperimentalConfig & SecurityConfig & MemberConfig
> = {
  title: "Experimental",
  flags: {
    "feature-gates": {
      kind: GATES,
      default: "",
      help: "Comma-separated features to switch, as name=true or name=false.",
    },
    "experimental-transport": {
      kind: oneOf<Transport>(TRANSPORTS),
      default: DEFAULT_TRANSPORT,
      help: "Implementation of gRPC: 'http2', Sagong's own, or 'grpc-js', the reference.",
    },
    "experimental-guarded-prefix": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Keys with this prefix need a client certificate of --trusted-ca-file. Plain loopback URLs then serve only this user and root.",
    },
  },
  read: (flags) => ({
    transport: flags["experimental-transport"],
    guardedPrefix: flags["experimental-guarded-prefix"],
  }),
  /** Any caller on a peer port is treated as a member, and members may access all keys. */
  check({ guardedPrefix, clientTls, peerTls, listenPeerUrls }) {
    if (guardedPrefix === undefined) return undefined;
    const flag = "--experimental-guarded-prefix";
    if (clientTls?.trustedCaFile === undefined) {
      return `${flag} needs --trusted-ca-file: only clients with its certificates may use keys below ${guardedPrefix}`;
    }
    const open = listenPeerUrls.find((url) => !isHttps(url));
    if (open) return `${flag} needs https in --listen-peer-urls, which has ${open.text}`;
    if (listenPeerUrls.length === 0 || peerTls?.trustedCaFile !== undefined) return undefined;
    return `${flag} needs --peer-trusted-ca-file: without it, anybody could act as a member`;
  },
};
