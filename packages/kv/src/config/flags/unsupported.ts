/**
 * Flags for features of etcd that Sagong does not have (the v2 API with its discovery service and its
 * proxy), and flags that etcd itself accepts but ignores.
 */
import type { FlagGroup, UnusedFlag } from "../flag-group.ts";
import {
  DURATION,
  type FlagKind,
  NATURAL,
  unsupportedFlag,
  oneOf,
  SWITCH,
  TEXT,
} from "../flag-kinds.ts";

const NO_DISCOVERY =
  "the v2 discovery service is not supported; use --initial-cluster, --discovery-endpoints or --discovery-srv";
const NO_V2 = "there is no v2 API";
const V2_STAGES = [
  "not-yet",
  "write-only",
  "write-only-skip-check",
  "write-only-drop-data",
  "gone",
];

/** Flags of etcd 0.4, such as `cluster-active-size`. */
const ANCIENT: FlagKind<string> = { isSwitch: true, parse: (value) => ({ ok: true, value }) };
const ANCIENT_NAMES = `cluster-active-size cluster-remove-delay cluster-sync-interval config force max-result-buffer
   max-retry-attempts peer-heartbeat-interval peer-election-timeout retry-interval snapshot v vv`;

type NoFlags = Readonly<Record<never, never>>;

export const UNSUPPORTED: FlagGroup<NoFlags, NoFlags> = {
  title: "Not supported",
  flags: {},
  unused: {
    discovery: { kind: unsupportedFlag("", NO_DISCOVERY), default: "" },
    "discovery-proxy": { kind: TEXT, default: "", why: NO_DISCOVERY },
    "discovery-fallback": { kind: oneOf(["exit", "proxy"]), default: "exit", why: NO_V2 },
    "enable-v2": { kind: SWITCH, default: "false", why: NO_V2 },
    "experimental-enable-v2v3": { kind: TEXT, default: "", why: NO_V2 },
    "v2-deprecation": {
      kind: oneOf(V2_STAGES),
      default: "write-only",
      why:
        `${NO_V2}. In etcd, --v2-deprecation is deprecated and scheduled for removal in v3.8. ` +
        "The default value is enforced, ignoring user input",
    },
    proxy: {
      kind: unsupportedFlag("off", "the v2 proxy is not supported, expected off"),
      default: "off",
    },
    "proxy-failure-wait": { kind: NATURAL, default: "5000", why: NO_V2 },
    "proxy-refresh-interval": { kind: NATURAL, default: "30000", why: NO_V2 },
    "proxy-dial-timeout": { kind: NATURAL, default: "1000", why: NO_V2 },
    "proxy-write-timeout": { kind: NATURAL, default: "5000", why: NO_V2 },
    "proxy-read-timeout": { kind: NATURAL, default: "0", why: NO_V2 },
    debug: { kind: SWITCH, default: "false", why: "use --log-level=debug instead" },
    "log-package-levels": { kind: TEXT, default: "", why: "--log-level applies to all components" },
    "downgrade-check-time": {
      kind: DURATION,
      default: "5s",
      formerly: "experimental-downgrade-check-time",
      why: "members learn about a downgrade from the log at once",
    },
    ...Object.fromEntries(
      ANCIENT_NAMES.split(/\s+/).map((name): [string, UnusedFlag] => [
        name,
        { kind: ANCIENT, default: "", why: "etcd also accepts and ignores it" },
      ]),
    ),
  },
  read: () => ({}),
};
