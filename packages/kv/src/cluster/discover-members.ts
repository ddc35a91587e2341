/**
 * Finds the initial members through a discovery service (register-member.ts), or in DNS
 * (`--discovery-srv`), like etcd. Each DNS record of
 * `_etcd-server-ssl._tcp` and `_etcd-server._tcp` is a peer URL. A record that resolves to this
 * member's address identifies this member. The other members are numbered until they publish their
 * names. A member that was started before already knows its cluster and asks neither.
 */
import { lookup, resolveSrv } from "node:dns/promises";
import { errorText } from "@sagong/base";
import {
  describeMismatch,
  type DiscoverySrv,
  type InitialMember,
} from "../config/flags/clustering.ts";
import type { DiscoveryService } from "../config/flags/discovery.ts";
import { checkStoreConfig, type StoreConfig } from "../config/store-config.ts";
import type { MemberDisk } from "../disk/member-disk.ts";
import { nodeMemberDisk } from "../disk/node-member-disk.ts";
import { readRecordedIdentity } from "./data-dir.ts";
import type { RegistrationDependencies } from "./register-member.ts";

export interface NameService {
  /** Rejects if there is no such record. */
  resolveSrv(name: string): Promise<readonly { readonly name: string; readonly port: number }[]>;
  /** Resolves a host name to an address. */
  lookup(host: string): Promise<{ readonly address: string }>;
}

const SYSTEM_NAMES: NameService = { lookup, resolveSrv };

interface DiscoveryDependencies extends RegistrationDependencies {
  readonly disk?: MemberDisk;
  readonly names?: NameService;
}

/** The discovery has found no usable settings. The message is for the operator. */
class DiscoveryError extends Error {
  override readonly name: string = "DiscoveryError";
}

/** Rejects with `DiscoveryError` if the names do not lead to a cluster that contains this member. */
export async function withDiscoveredMembers(
  config: StoreConfig,
  surroundings: DiscoveryDependencies,
): Promise<StoreConfig> {
  const { discovery, discoverySrv, initialCluster } = config;
  const source = initialCluster.length === 0 ? (discovery ?? discoverySrv) : undefined;
  if (!source) return await withMatchedUrls(config, surroundings);
  const recorded = await readRecordedIdentity(surroundings.disk ?? nodeMemberDisk(config.dataDir));
  if (recorded) return { ...config, initialCluster: recorded.members };
  const discovered =
    "domain" in source
      ? await askDns(config, source, surroundings)
      : await askService(config, source, surroundings);
  const wrong = checkStoreConfig(discovered);
  if (wrong !== undefined) throw new DiscoveryError(wrong);
  return discovered;
}

async function askService(
  config: StoreConfig,
  service: DiscoveryService,
  surroundings: DiscoveryDependencies,
): Promise<StoreConfig> {
  // Imported late: most members need no client.
  const { registerMember } = await import("./register-member.ts");
  return { ...config, initialCluster: await registerMember(config, service, surroundings) };
}

/**
 * Accepts a host name in `--initial-cluster` if it resolves to an address in
 * `--initial-advertise-peer-urls`. In that case, the URLs from `--initial-cluster` are used.
 */
async function withMatchedUrls(
  config: StoreConfig,
  { disk = nodeMemberDisk(config.dataDir), names = SYSTEM_NAMES }: DiscoveryDependencies,
): Promise<StoreConfig> {
  const advertised = config.initialAdvertisePeerUrls;
  const self = config.initialCluster.find(({ name }) => name === config.name);
  const mismatch = self && describeMismatch(self, advertised);
  if (!self || mismatch === undefined) return config;
  const matched = { ...config, initialAdvertisePeerUrls: self.peerUrls };
  // Like etcd, checks this only at the first start, because DNS may be unavailable later.
  if (await readRecordedIdentity(disk)) return matched;
  const [own, told] = await Promise.all([
    addressesOf(self.peerUrls, names),
    addressesOf(advertised, names),
  ]);
  if ([...own].every((address) => told.has(address)) && own.size === told.size) {
    return matched;
  }
  throw new DiscoveryError(
    `${mismatch} (resolved: ${[...own].join(",")} != ${[...told].join(",")})`,
  );
}

async function askDns(
  config: StoreConfig,
  { domain, serviceName }: DiscoverySrv,
  { logger, names = SYSTEM_NAMES }: DiscoveryDependencies,
): Promise<StoreConfig> {
  const suffix = serviceName === undefined ? "" : `-${serviceName}`;
  const own = await addressesOf(config.initialAdvertisePeerUrls, names);
  const found: DiscoveredPeer[] = [];
  const failures: string[] = [];
  for (const [scheme, service] of [
    ["https", "etcd-server-ssl"],
    ["http", "etcd-server"],
  ] as const) {
    const query = `_${service}${suffix}._tcp.${domain}`;
    try {
      for (const { name, port } of await names.resolveSrv(query)) {
        const host = name.replace(/\.$/, "");
        const { address } = await names.lookup(host);
        found.push({
          url: `${scheme}://${host}:${port}`,
          isSelf: own.has(`${scheme}://${address} ${port}`),
        });
      }
    } catch (error) {
      failures.push(`${query}: ${errorText(error)}`);
    }
  }
  logger.info("asked DNS for the initial members", {
    domain,
    found: found.map(({ url }) => url).join(","),
    failures: failures.join("; "),
  });
  if (found.length === 0) {
    throw new DiscoveryError(
      `error querying DNS SRV records for --discovery-srv: ${failures.join("; ")}`,
    );
  }
  if (!found.some(({ isSelf }) => isSelf)) {
    throw new DiscoveryError(
      `cannot find local etcd member "${config.name}" in SRV records: none of ` +
        `${found.map(({ url }) => url).join(",")} is at ${config.initialAdvertisePeerUrls.join(",")} ` +
        `(--initial-advertise-peer-urls)`,
    );
  }
  const initialCluster = membersOf(config.name, found);
  // The other members reach this member at the URLs from the SRV records.
  const initialAdvertisePeerUrls = initialCluster[0]?.peerUrls ?? [];
  return { ...config, initialCluster, initialAdvertisePeerUrls };
}

interface DiscoveredPeer {
  readonly url: string;
  readonly isSelf: boolean;
}

function membersOf(ownName: string, found: readonly DiscoveredPeer[]): readonly InitialMember[] {
  const own = found.filter(({ isSelf }) => isSelf).map(({ url }) => url);
  const others = found.filter(({ isSelf }) => !isSelf);
  return [
    { name: ownName, peerUrls: own.toSorted() },
    ...others.map(({ url }, i) => ({ name: String(i), peerUrls: [url] })),
  ];
}

async function addressesOf(
  urls: readonly string[],
  names: NameService,
): Promise<ReadonlySet<string>> {
  const addresses = urls.map(async (text) => {
    const { hostname, port, protocol } = new URL(text);
    const host = hostname.replace(/^\[(.*)\]$/, "$1");
    const { address } = await names.lookup(host);
    return `${protocol}//${address} ${port || (protocol === "https:" ? 443 : 80)}`;
  });
  return new Set(await Promise.all(addresses));
}
