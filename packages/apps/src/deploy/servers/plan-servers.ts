/** Decides what becomes of servers that are not in the cluster yet, and what stands in the way. Pure. */
import { BlockList, isIPv4 } from "node:net";
import { formatCount, humanBytes, naturalOrder } from "@sagong/base";
import { hostOf, type NamedServer } from "./named-server.ts";
import type { ServerFacts } from "./server-facts.ts";
import { DATA_DIR } from "./server-scripts.ts";

export interface InspectedServer {
  readonly destination: string;
  readonly facts: ServerFacts;
}

export interface NewServer extends NamedServer, InspectedServer {
  /** The server's address at which ssh arrived. */
  readonly arrivalAddress: string;
}

export interface ClusterNode {
  readonly name: string;
  readonly address: string | undefined;
  readonly isReady: boolean;
  readonly isControlPlane: boolean;
  readonly isEncrypted?: boolean;
  readonly hasHeartbeatTimeout?: boolean;
  /** The server for ssh, as the cluster knows it. */
  readonly destination?: string | undefined;
}

export interface ExistingCluster {
  readonly nodes: readonly ClusterNode[];
  /** Destination of a server that answers. */
  readonly destination: string;
}

export interface PlannedServer extends NewServer {
  readonly name: string;
  /** Whether it begins the cluster. Without an address, `init` or `join` chooses one. */
  readonly isFirst: boolean;
}

export interface ServerPlan {
  readonly servers: readonly PlannedServer[];
  readonly remarks: readonly string[];
  /** Nothing may be changed unless this is empty. */
  readonly obstacles: readonly string[];
}

/** More members make each write slower. */
const SERVERS_MAX = 5;
const FREE_BYTES_MIN = 1_000_000_000;
const NEEDED_PORTS = [80, 443, 2379, 2380, 6443, 10_250];
const NODE_NAME_CHARACTERS_MAX = 60;

export function planServers(
  added: readonly NewServer[],
  cluster: ExistingCluster | undefined,
): ServerPlan {
  const nodes = remainingNodes(cluster?.nodes ?? [], added);
  const taken = new Set(nodes.map(({ name }) => name));
  const servers = added.map((server, index): PlannedServer => {
    const name = chooseNodeName(server, taken);
    taken.add(name);
    const isFirst = !cluster && index === 0;
    return {
      ...server,
      name,
      isFirst,
      address: server.address ?? (isFirst ? firstAddress(server) : undefined),
    };
  });
  const count = nodes.filter((node) => node.isControlPlane).length + added.length;
  const obstacles = added.flatMap((server) =>
    [...findObstacles(server), ...findConflicts(server, added, cluster)].map(
      (obstacle) => `${server.destination}: ${obstacle}`,
    ),
  );
  if (added.length > 0 && count > SERVERS_MAX) {
    obstacles.push(
      `that would be ${count} servers, expected at most ${SERVERS_MAX}; add further machines as nodes with \`sagong join\``,
    );
  }
  const [first] = servers;
  const remarks = [
    describeTolerance(count),
    ...(first?.isFirst ? suggestPrivateAddress(first) : []),
  ];
  return { servers, obstacles, remarks };
}

/** The nodes that none of the servers replaces. */
export function remainingNodes(
  nodes: readonly ClusterNode[],
  added: readonly NamedServer[],
): readonly ClusterNode[] {
  return nodes.filter(({ name }) => !added.some(({ replaces }) => replaces === name));
}

export function formatPlannedServer({
  destination,
  name,
  address,
  isFirst,
  facts,
  replaces,
}: PlannedServer): string {
  const role = isFirst ? "begin the cluster" : "join the cluster";
  const packages = facts.missing.map((one) => `, ${one}`).join("");
  const removal = replaces === undefined ? "" : `remove the lost server ${replaces} for good; `;
  return `  ${destination}: install Sagong${packages}; ${removal}${role} as ${name}${address === undefined ? "" : ` at ${address}`}`;
}

/** The oldest version that runs beside this one. */
export const VERSION_MIN = "0.3.0";

/** Negative if `one` is older. A pre-release is older than its release. */
export function compareVersions(one: string, other: string): number {
  const split = (version: string): readonly string[] => version.split(/-(.*)/);
  const [[a = "", aSuffix], [b = "", bSuffix]] = [split(one), split(other)];
  if (a !== b) return naturalOrder(a, b);
  if (aSuffix === undefined || bSuffix === undefined)
    return Number(aSuffix === undefined) - Number(bSuffix === undefined);
  return naturalOrder(aSuffix, bSuffix);
}

export function findInstallObstacles({ missing, hasApt }: ServerFacts): readonly string[] {
  if (missing.length === 0 || hasApt) return [];
  return [`it has no apt-get; install what Debian has in these packages: ${missing.join(", ")}`];
}

function findObstacles({ facts, address }: NewServer): readonly string[] {
  if (facts.system !== "Linux") return [`its system is ${facts.system}, expected Linux`];
  const found: string[] = [];
  if (!["x64", "arm64"].includes(facts.arch))
    found.push(`its processor is ${facts.arch}, expected x64 or arm64`);
  if (!facts.hasSystemd)
    found.push(
      "it does not run systemd, which starts Sagong at boot; without it, run `sagong init` or `sagong join` yourself, and deploy with --kubeconfig",
    );
  found.push(...findInstallObstacles(facts));
  const disk = facts.disks.find(({ freeBytes }) => freeBytes < FREE_BYTES_MIN);
  if (disk) {
    found.push(
      `the disk of ${disk.folder} is too full: ${humanBytes(Math.max(disk.freeBytes, 0))} free, expected ${humanBytes(FREE_BYTES_MIN)}`,
    );
  }
  const used = NEEDED_PORTS.filter((port) => facts.ports.includes(port));
  if (facts.dataDir !== DATA_DIR)
    found.push(
      `it has another service of Sagong, with data in ${facts.dataDir}; copy the data that you need, then remove both with \`sagong uninstall\``,
    );
  else if (used.length > 0)
    found.push(
      `another program listens at port ${used.join(", ")}, which Sagong needs; \`ss -ltp\` names it`,
    );
  if (address !== undefined && facts.addresses.length > 0 && !facts.addresses.includes(address))
    found.push(
      `it does not have the address ${address}, expected one of ${facts.addresses.join(", ")}`,
    );
  return found;
}

function findConflicts(
  server: NewServer,
  added: readonly NewServer[],
  cluster: ExistingCluster | undefined,
): readonly string[] {
  const { identity, addresses } = server.facts;
  const twin = added.find(({ facts }) => facts.identity === identity);
  if (twin && twin !== server) return [`it is the same machine as ${twin.destination}`];
  const nodes = cluster?.nodes ?? [];
  if (nodes.some(({ name, isReady }) => name === server.replaces && isReady))
    return [
      `it cannot replace ${server.replaces}, which is ready; expected a dead server. The cluster needs up to a minute to notice a loss`,
    ];
  const former = remainingNodes(nodes, added).find(
    ({ address }) => address !== undefined && addresses.includes(address),
  );
  if (!former) return [];
  return [
    `it has the address of the server ${former.name}, but not its data. To replace that server, add --replace ${former.name}`,
  ];
}

/** Prefers the host name. Rented servers often share one, such as `debian`. */
function chooseNodeName({ facts, destination }: NewServer, taken: ReadonlySet<string>): string {
  const names = [facts.hostname, hostOf(destination) ?? ""]
    .map((text) =>
      text
        .toLowerCase()
        .slice(0, NODE_NAME_CHARACTERS_MAX)
        .replaceAll(/[^a-z\d]+/g, "-")
        .replaceAll(/^-|-$/g, ""),
    )
    .filter((name) => name !== "" && !name.startsWith("localhost"));
  const [stem = "server"] = names;
  for (let number = 2; names.every((name) => taken.has(name)); number++)
    names.push(`${stem}-${number}`);
  return names.find((name) => !taken.has(name)) ?? stem;
}

function firstAddress({ arrivalAddress }: NewServer): string | undefined {
  return isIPv4(arrivalAddress) && !arrivalAddress.startsWith("127.") ? arrivalAddress : undefined;
}

export function describeTolerance(count: number): string {
  if (count === 1)
    return "With one server, the site is down while that server is. Three survive the loss of one.";
  if (count === 2) return "Two servers are worse than one: the cluster needs both. Add a third.";
  const survived = `${count} servers survive the loss of ${formatCount(Math.floor((count - 1) / 2), "server")}`;
  return count === 4 ? `${survived}, as 3 do. 5 survive the loss of 2.` : `${survived}.`;
}

function suggestPrivateAddress({ destination, address, facts }: PlannedServer): readonly string[] {
  const ranges = new BlockList();
  for (const [range, bits] of [
    ["10.0.0.0", 8],
    ["172.16.0.0", 12],
    ["192.168.0.0", 16],
    ["100.64.0.0", 10],
  ] as const)
    ranges.addSubnet(range, bits);
  if (address !== undefined && ranges.check(address)) return [];
  const own = facts.addresses.find((one) => ranges.check(one));
  if (own === undefined) return [];
  return [
    `Servers may reach each other over the internet. If they share a private network, name its address: ${destination}=${own}`,
  ];
}
