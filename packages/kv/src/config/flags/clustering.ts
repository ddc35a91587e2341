/** Flags that define the other members of the cluster, and the URLs at which they reach this member. */
import { checkRanges, ConfigError, type FlagGroup } from "../flag-group.ts";
import { NATURAL, oneOf, OPTIONAL_TEXT, SWITCH, TEXT, URLS } from "../flag-kinds.ts";
import { STORE_DEFAULTS } from "../store-defaults.ts";
import { parseStoreUrls, type StoreUrl } from "../store-url.ts";
import type { DiscoveryConfig, DiscoveryFlags } from "./discovery.ts";
import type { MemberConfig, MemberFlags } from "./member.ts";

const CLUSTER_STATES = ["new", "existing"] as const;
const LEADER_PRIORITY_MAX = 1_000;

export interface ClusteringFlags {
  readonly "initial-advertise-peer-urls": readonly StoreUrl[];
  readonly "initial-cluster": string;
  readonly "initial-cluster-state": "new" | "existing";
  readonly "initial-cluster-token": string;
  readonly "advertise-client-urls": readonly StoreUrl[];
  readonly "strict-reconfig-check": boolean;
  readonly "max-learners": number;
  readonly "pre-vote": boolean;
  readonly "leader-priority": number;
  readonly "discovery-srv": string | undefined;
  readonly "discovery-srv-name": string | undefined;
  readonly "force-new-cluster": boolean;
}

/** One member of `--initial-cluster`. */
export interface InitialMember {
  readonly name: string;
  /** Sorted. At least one. */
  readonly peerUrls: readonly string[];
}

export interface DiscoverySrv {
  readonly domain: string;
  /** A suffix for the SRV service names `etcd-server-ssl-` and `etcd-server-`. */
  readonly serviceName?: string | undefined;
}

export interface ClusteringConfig {
  readonly advertiseClientUrls: readonly string[];
  readonly initialAdvertisePeerUrls: readonly string[];
  /** Empty if the members are to be found through DNS or a discovery service. */
  readonly initialCluster: readonly InitialMember[];
  /** The domain whose records `_etcd-server._tcp.…` list the initial members. */
  readonly discoverySrv?: DiscoverySrv | undefined;
  readonly initialClusterState: "new" | "existing";
  readonly initialClusterToken: string;
  /** Whether to refuse changes that could cost the cluster its majority. Default: true. */
  readonly strictReconfigCheck?: boolean | undefined;
  /** Maximum number of learners. Default: 1. */
  readonly maxLearners?: number | undefined;
  /** Whether members check that they could win an election before they start one. Default: true. */
  readonly preVote?: boolean | undefined;
  /** A leader hands over to a member with a higher priority. Default: 0. */
  readonly leaderPriority?: number | undefined;
  /** The other members are lost for good, and this member continues alone. */
  readonly forceNewCluster?: boolean | undefined;
}

export const CLUSTERING: FlagGroup<
  ClusteringFlags,
  ClusteringConfig,
  ClusteringFlags & MemberFlags & DiscoveryFlags,
  ClusteringConfig & MemberConfig & DiscoveryConfig
> = {
  title: "Clustering",
  flags: {
    "initial-advertise-peer-urls": {
      kind: URLS,
      default: STORE_DEFAULTS.peerUrl,
      help: "This member's peer URLs, as other members reach them.",
    },
    "initial-cluster": {
      kind: TEXT,
      default: `${STORE_DEFAULTS.name}=${STORE_DEFAULTS.peerUrl}`,
      help: "All members as name=peerURL,name=peerURL. A member with two URLs is listed twice.",
    },
    "initial-cluster-state": {
      kind: oneOf(CLUSTER_STATES),
      default: "new",
      help: "'new', or 'existing' for a member that has lost its data directory: the others fill it.",
    },
    "initial-cluster-token": {
      kind: TEXT,
      default: STORE_DEFAULTS.clusterToken,
      help: "Token that separates clusters with the same URLs. It is part of every id.",
    },
    "advertise-client-urls": {
      kind: URLS,
      default: STORE_DEFAULTS.clientUrl,
      help: "This member's client URLs, as MemberList returns them.",
    },
    "strict-reconfig-check": {
      kind: SWITCH,
      default: "true",
      help: "Refuse membership changes that could cost the cluster its majority.",
    },
    "max-learners": {
      kind: NATURAL,
      default: "1",
      help: "Maximum number of members without a vote.",
    },
    "pre-vote": {
      kind: SWITCH,
      default: "true",
      help: "Check that an election can be won before starting it. A returning member then disturbs nobody.",
    },
    "leader-priority": {
      kind: NATURAL,
      default: "0",
      help: `From 0 to ${LEADER_PRIORITY_MAX}. A leader hands over to a healthy member with a higher priority.`,
    },
    "discovery-srv": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Domain with SRV records of the initial members. Replaces --initial-cluster.",
    },
    "discovery-srv-name": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Suffix in the names of the records of --discovery-srv: _etcd-server-NAME._tcp.DOMAIN.",
    },
    "force-new-cluster": {
      kind: SWITCH,
      default: "false",
      help: "Continue alone with this member's data, after the majority is lost for good.",
    },
  },
  read(flags, isGiven) {
    if (isGiven("listen-client-urls") && !isGiven("advertise-client-urls")) {
      throw new ConfigError(
        "--advertise-client-urls is required when --listen-client-urls is set explicitly",
      );
    }
    const domain = flags["discovery-srv"];
    const hasService = flags["discovery-endpoints"].length > 0;
    const hasList = isGiven("initial-cluster") && flags["initial-cluster"] !== "";
    if ([domain !== undefined, hasService, hasList].filter(Boolean).length > 1) {
      throw new ConfigError(
        "multiple discovery or bootstrap flags are set. " +
          'Choose one of "initial-cluster", "discovery-endpoints" or "discovery-srv"',
      );
    }
    const advertised = urlTexts(flags["initial-advertise-peer-urls"]);
    const initialCluster = initialMembers(flags["initial-cluster"], {
      alone: [{ name: flags.name, peerUrls: advertised.toSorted() }],
      isGiven: isGiven("initial-cluster"),
      isDiscovered: domain !== undefined || hasService,
    });
    // `member add` has already announced a joining member's peer URLs. The member's entry in
    // `--initial-cluster` repeats those URLs.
    const isJoining = flags["initial-cluster-state"] === "existing";
    const self = isJoining && initialCluster.find(({ name }) => name === flags.name);
    return {
      advertiseClientUrls: urlTexts(flags["advertise-client-urls"]),
      initialAdvertisePeerUrls: self ? self.peerUrls : advertised,
      initialCluster,
      discoverySrv:
        domain === undefined ? undefined : { domain, serviceName: flags["discovery-srv-name"] },
      strictReconfigCheck: flags["strict-reconfig-check"],
      maxLearners: flags["max-learners"],
      preVote: flags["pre-vote"],
      leaderPriority: flags["leader-priority"],
      initialClusterState: flags["initial-cluster-state"],
      initialClusterToken: flags["discovery-token"] ?? flags["initial-cluster-token"],
      forceNewCluster: flags["force-new-cluster"],
    };
  },
  check(config) {
    const { name, initialCluster, discoverySrv, discovery, leaderPriority = 0 } = config;
    const wrong = checkRanges([["leader-priority", leaderPriority, 0, LEADER_PRIORITY_MAX]]);
    if (wrong !== undefined) return wrong;
    if ((discoverySrv ?? discovery) && initialCluster.length === 0) return undefined;
    const clusterText = initialCluster
      .flatMap((member) => member.peerUrls.map((url) => `${member.name}=${url}`))
      .toSorted()
      .join(",");
    const self = initialCluster.find((member) => member.name === name);
    if (!self) {
      return (
        `couldn't find local name "${name}" in the initial cluster configuration ` +
        `(--initial-cluster is "${clusterText}")`
      );
    }
    const seen = new Set<string>();
    for (const url of initialCluster.flatMap((member) => member.peerUrls)) {
      const address = url.replace(/^https?:/, "");
      if (seen.has(address)) return `initial cluster ${clusterText} has duplicate url ${url}`;
      seen.add(address);
    }
    const advertised = config.initialAdvertisePeerUrls;
    return mayResolveToSameUrls(self.peerUrls, advertised)
      ? undefined
      : describeMismatch(self, advertised);
  },
};

/**
 * Whether the URLs differ only in their hosts, and one host is a name or an IPv6 address. A name may
 * resolve to the other host's address, and an IPv6 address has several spellings.
 */
function mayResolveToSameUrls(some: readonly string[], others: readonly string[]): boolean {
  const shapes = [some, others].map((urls) =>
    urls.map((url) => url.replace(/\/\/.*:/, "//:")).toSorted(),
  );
  const isNamed = [...some, ...others].some((url) => /\/\/.*[[a-z]/i.test(url));
  return isNamed && String(shapes[0]) === String(shapes[1]);
}

/** Explains the difference between the URLs of the two flags. Returns undefined if they are the same. */
export function describeMismatch(
  self: InitialMember,
  advertised: readonly string[],
): string | undefined {
  const rows = self.peerUrls
    .filter((url) => !advertised.includes(url))
    .map((url) => `${self.name}=${url}`);
  if (rows.length > 0) {
    return (
      `--initial-cluster has ${rows.join(",")} but missing from ` +
      `--initial-advertise-peer-urls=${advertised.join(",")}`
    );
  }
  const missing = advertised.filter((url) => !self.peerUrls.includes(url));
  if (missing.length === 0) return undefined;
  const own = self.peerUrls.map((url) => `${self.name}=${url}`);
  return (
    `--initial-advertise-peer-urls has ${missing.join(",")} but missing from ` +
    `--initial-cluster=${own.join(",")}`
  );
}

/** Without `--initial-cluster`, this member is the only one, and its own name and URLs are used. */
function initialMembers(
  text: string,
  given: {
    readonly isGiven: boolean;
    readonly isDiscovered: boolean;
    readonly alone: readonly InitialMember[];
  },
): readonly InitialMember[] {
  if (given.isDiscovered) return [];
  return given.isGiven ? parseMembers(text) : given.alone;
}

/** Parses `name=URL,name=URL`. Throws `ConfigError`. */
export function parseMembers(text: string): readonly InitialMember[] {
  const byName = new Map<string, string[]>();
  for (const row of text.split(",")) {
    const [name, url] = splitOnce(row.trim());
    const parsed = parseStoreUrls(url);
    if (name === "" || !parsed.ok) {
      const reason = parsed.ok ? "a member has no name" : parsed.error;
      throw new ConfigError(
        `error setting up initial cluster: ${reason} (in "${row}", expected name=URL)`,
      );
    }
    byName.getOrInsert(name, []).push(...urlTexts(parsed.value));
  }
  return [...byName].map(([name, urls]) => ({ name, peerUrls: urls.toSorted() }));
}

function splitOnce(row: string): readonly [string, string] {
  const at = row.indexOf("=");
  return at < 0 ? [row, ""] : [row.slice(0, at), row.slice(at + 1)];
}

function urlTexts(urls: readonly StoreUrl[]): readonly string[] {
  return urls.map((url) => url.text);
}
