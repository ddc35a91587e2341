/** Plans all changes to servers: new ones, upgrades, the firewall and encryption. Pure. */
import { WIREGUARD_PORT } from "@sagong/api/extensions";
import {
  type ClusterNode,
  compareVersions,
  type ExistingCluster,
  findInstallObstacles,
  formatPlannedServer,
  type InspectedServer,
  type NewServer,
  type PlannedServer,
  planServers,
  VERSION_MIN,
} from "./plan-servers.ts";
import { ARCHIVE_ADVICE, type ServerArchives } from "./server-archive.ts";
import { SECURE_FLAGS, secureFlagsOf, type ServerFacts } from "./server-facts.ts";

export interface Member extends InspectedServer {
  readonly node: ClusterNode;
}

export interface SetUpRequest {
  readonly cluster: (ExistingCluster & InspectedServer) | undefined;
  readonly added: readonly NewServer[];
  /** The servers that stay in the cluster. Empty without `secure` and `upgradeServers`. */
  readonly members: readonly Member[];
  readonly archives: Omit<ServerArchives, "files" | "close">;
  readonly secure?: boolean | undefined;
  readonly upgradeServers?: boolean | undefined;
}

export interface SetUpPlan {
  readonly servers: readonly PlannedServer[];
  /** Flags of the new servers. */
  readonly flags: readonly string[];
  /** The members to restart, in order. */
  readonly upgraded: readonly Member[];
  readonly lines: readonly string[];
  /** Nothing may be changed unless this is empty. */
  readonly obstacles: readonly string[];
}

export function planSetUp(request: SetUpRequest): SetUpPlan {
  const { cluster, members, archives, secure } = request;
  const flags = chooseFlags(request);
  const needed = [...archives.packages];
  if (flags.includes("--encrypt")) needed.push("wireguard-go", "wireguard-tools");
  const withPackages = <T extends InspectedServer>(server: T): T => {
    const { facts } = server;
    const missing = [...facts.missing, ...facts.optional.filter((name) => needed.includes(name))];
    return { ...server, facts: { ...facts, missing } };
  };
  const { servers, remarks, obstacles } = planServers(request.added.map(withPackages), cluster);
  // An interrupted restart comes first, because the other servers wait for it.
  const upgraded = members
    .filter((member) => request.upgradeServers || !isSecured(member))
    .toSorted((a, b) => Number(isUp(a)) - Number(isUp(b)))
    .map(withPackages);
  const lines = [
    ...upgraded.map((member) => formatUpgrade(member, request)),
    ...servers.map(formatPlannedServer),
    ...(servers.length > 0 ? remarks : []),
    ...(secure || !cluster ? describeSecurity(request) : []),
  ];
  const found = obstacles.length > 0 ? obstacles : findArchiveObstacles(request, upgraded);
  return { servers, flags, upgraded, lines, obstacles: found };
}

function chooseFlags({ cluster, secure }: SetUpRequest): readonly string[] {
  // A new server of an open cluster is like the others, until --secure changes them all.
  const wanted = cluster && !secure ? secureFlagsOf(cluster.facts) : SECURE_FLAGS;
  return SECURE_FLAGS.map((flag) => (wanted.includes(flag) ? flag : flag.replace("--", "--no-")));
}

function isUp({ facts, node }: Member): boolean {
  return facts.isRunning && node.isReady;
}

/** The unit has the flags before the restart. The node has its key only afterwards. */
function isSecured(member: Member): boolean {
  const hasFlags = secureFlagsOf(member.facts).length === SECURE_FLAGS.length;
  return hasFlags && member.node.isEncrypted === true && isUp(member);
}

function formatUpgrade({ destination, facts }: Member, { archives, secure }: SetUpRequest): string {
  const steps = [
    facts.version === archives.version
      ? `install this build of Sagong ${archives.version}`
      : `upgrade Sagong from ${facts.version} to ${archives.version}`,
    ...(facts.missing.length > 0 ? [`install ${facts.missing.join(", ")}`] : []),
    secure ? "restart Sagong with the firewall and encryption" : "restart Sagong",
  ];
  return `  ${destination}: ${steps.join("; ")}`;
}

function describeSecurity({ cluster }: SetUpRequest): readonly string[] {
  const workers = cluster?.nodes.filter((node) => !node.isControlPlane && !node.isEncrypted) ?? [];
  return [
    "A firewall closes Sagong's own ports to strangers: the API (6443), the store, the node agent, DNS, metrics and the pods' tunnel.",
    "Ports 80 and 443, published ports, ssh and other programs stay open. kubectl and helm need `sagong deploy tunnel`.",
    `WireGuard encrypts the traffic between pods of different servers. It needs UDP port ${WIREGUARD_PORT} between them.`,
    ...workers.map(
      ({ name }) =>
        `The node ${name} is not changed. Add ${SECURE_FLAGS.join(" ")} to its \`sagong join\`.`,
    ),
  ];
}

function findArchiveObstacles(
  request: SetUpRequest,
  upgraded: readonly Member[],
): readonly string[] {
  const { cluster, added, archives } = request;
  const foreign = [...upgraded, ...added]
    .filter(({ facts }) => !archives.archs.includes(facts.arch))
    .map(
      ({ destination, facts }) =>
        `${destination}: its processor is ${facts.arch}, and the archive is for ${archives.archs.join(", ")}. ${ARCHIVE_ADVICE}`,
    );
  const lacking = upgraded.flatMap(({ destination, facts }) =>
    findInstallObstacles(facts).map((obstacle) => `${destination}: ${obstacle}`),
  );
  const compared = upgraded.length > 0 || !cluster ? upgraded : [cluster];
  const mixed = compared.flatMap(({ destination, facts }) => {
    const conflict = findVersionConflict(facts, archives, upgraded.length > 0);
    return conflict === undefined ? [] : `${destination} has ${conflict}`;
  });
  return [...foreign, ...lacking, ...mixed];
}

function findVersionConflict(
  facts: ServerFacts,
  { version }: SetUpRequest["archives"],
  isUpgraded: boolean,
): string | undefined {
  const { version: own = version } = facts;
  const order = compareVersions(own, version);
  if (order > 0) return `Sagong ${own}, which is newer than ${version}; install ${own} here`;
  if (compareVersions(own, VERSION_MIN) < 0)
    return `Sagong ${own}, expected ${VERSION_MIN} or later; run \`sagong deploy --upgrade-servers\` with Sagong ${VERSION_MIN} first`;
  // Replacing a lost server must not restart the two that remain.
  if (order === 0 || isUpgraded || own === VERSION_MIN) return undefined;
  return `Sagong ${own}, and a new server would get ${version}; add --upgrade-servers`;
}
