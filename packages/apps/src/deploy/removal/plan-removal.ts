/** Decides where the volumes of leaving servers go, and what stands in the way. Pure. */
import { NODES, PERSISTENT_VOLUME_CLAIMS } from "@sagong/api";
import type { PersistentVolume } from "@sagong/api/gen/core-v1";
import { isBoundTo, nodeNamesOfVolume } from "@sagong/api/types";
import { humanBytes } from "@sagong/base";
import type { DataLoss } from "@sagong/client/objects";
import { CommandError } from "@sagong/client/session";
import { type AppState, type ClaimPlace, homeOf } from "../backups/app-volumes.ts";
import { placeVolumes, podsUsing } from "../backups/plan-restore.ts";
import { describeLostVolumes } from "../servers/lost-servers.ts";
import {
  type ClusterNode,
  describeTolerance,
  type InspectedServer,
} from "../servers/plan-servers.ts";
import type { ServerList } from "../servers/server-list.ts";
import { HOME } from "../servers/server-scripts.ts";

export interface RemovalServer {
  readonly name: string;
  /** Undefined if the cluster has removed it already. */
  readonly node: ClusterNode | undefined;
  /** Undefined if ssh does not reach it, or if it has lost the cluster's data. */
  readonly reached: InspectedServer | undefined;
}

export interface Removal {
  readonly leaving: readonly RemovalServer[];
  readonly staying: readonly RemovalServer[];
}

export interface VolumeMove extends ClaimPlace {
  readonly target: string;
  /** Name of the PersistentVolume, and of its folder. */
  readonly folder: string;
  readonly from: InspectedServer;
  readonly to: InspectedServer;
}

export interface AppMoves {
  readonly app: AppState;
  readonly moves: readonly VolumeMove[];
}

/** The space that stays free on a server after it has received volumes. */
const SPARE_BYTES = 512 * 1024 ** 2;

export function findRemovalObstacles({ leaving, staying }: Removal): readonly string[] {
  if (staying.length === 0)
    return [
      "--remove: expected at least one server that stays. To delete the cluster with its data, run `sagong uninstall` on each server",
    ];
  const unready = staying.filter(({ node }) => !node?.isReady).map(({ name }) => name);
  return leaving.flatMap(({ name, node, reached }) => {
    if (node?.isReady && !reached)
      return `${name} is ready, but ssh does not reach it, so its volumes cannot move. Name it with --via root@HOST. The cluster needs up to a minute to notice a loss`;
    if (node?.isReady && unready.length > 0)
      return `${name} cannot leave while other servers are not ready: ${unready.join(", ")}. Start, replace or remove them first`;
    return [];
  });
}

/** The claims with data on one of these nodes. A move that was interrupted counts, too. */
export function findClaimsOn(app: AppState, nodes: readonly string[]): readonly ClaimPlace[] {
  return app.claims.flatMap((claim) => {
    const { name: claimName, ownerReferences = [] } = claim.metadata;
    if (ownerReferences.some(({ kind }) => kind === "Pod")) return []; // The claim ends with its pod.
    const volume = app.volumes.find(({ metadata }) => metadata.name === claim.spec?.volumeName);
    const node = homeOf(app, claimName);
    const isOwn = volume ? isBoundTo(volume, claim) : claim.status?.phase !== "Pending";
    const isShared = volume !== undefined && nodeNamesOfVolume(volume).length > 1;
    return isOwn && !isShared && nodes.includes(node ?? "")
      ? { claim, claimName, volume, node }
      : [];
  });
}

/** The server with the most free space is preferred. Throws `CommandError`. */
export function planMoves(app: AppState, { leaving, staying }: Removal): readonly VolumeMove[] {
  const [sources, targets] = [reachedByName(leaving), reachedByName(staying)];
  const free = (name: string): number => freeBytesOf(targets.get(name));
  const liveNodes = app.liveNodes
    .filter(({ metadata }) => targets.has(metadata.name))
    .toSorted((a, b) => free(b.metadata.name) - free(a.metadata.name));
  const claims = findClaimsOn(app, [...sources.keys()]);
  return placeVolumes({ ...app, liveNodes }, claims, undefined).map((one) => {
    const [from, to] = [sources.get(one.node ?? ""), targets.get(one.target)];
    if (!from || !to) throw new Error("a volume is placed on servers that answer");
    const folder = one.claim.spec?.volumeName ?? "";
    const { path = volumePath(from, folder) } = one.volume?.spec?.local ?? {};
    if (!/^pvc-[\w-]+$/.test(folder) || path !== volumePath(from, folder))
      throw new CommandError(`${one.claimName} is in ${path}, expected a folder of Sagong`);
    return { ...one, folder, from, to };
  });
}

export function volumePath({ facts }: InspectedServer, folder: string): string {
  return `${facts.dataDir}/node/volumes/${folder}`;
}

/** `sizes` has the bytes of each folder. */
export function findFullDisks(
  moves: readonly VolumeMove[],
  sizes: ReadonlyMap<string, number>,
): readonly string[] {
  return [...new Set(moves.map(({ to }) => to))].flatMap((to) => {
    const own = moves.filter((move) => move.to === to);
    const needed = own.reduce((sum, { folder }) => sum + (sizes.get(folder) ?? 0), SPARE_BYTES);
    if (needed <= freeBytesOf(to)) return [];
    return `${to.destination} has too little space for the volumes: ${humanBytes(freeBytesOf(to))} free, expected ${humanBytes(needed)}`;
  });
}

export function formatRemoval(
  { leaving, staying }: Removal,
  apps: readonly AppMoves[],
  sizes: ReadonlyMap<string, number>,
): readonly string[] {
  const moves = apps.flatMap((one) => one.moves);
  const steps = leaving.flatMap(({ name, reached }) => [
    ...moves
      .filter(({ node }) => node === name)
      .map(
        ({ claim, claimName, target, folder }) =>
          `  ${name}: move the volume ${claim.metadata.namespace}/${claimName} (${humanBytes(sizes.get(folder) ?? 0)}) to ${target}`,
      ),
    reached
      ? `  ${name}: leave the cluster; uninstall Sagong; keep the folders of volumes in ${HOME}`
      : `  ${name}: remove the lost server for good`,
  ]);
  const bare = apps
    .flatMap(({ app, moves: own }) =>
      podsUsing(
        app.pods,
        own.map(({ claimName }) => claimName),
      ),
    )
    .filter(({ metadata }) => !metadata.ownerReferences?.length)
    .map(({ metadata }) => `Pod ${metadata.name} is deleted, and no controller creates it again.`);
  return [
    ...steps,
    ...(moves.length > 0
      ? [
          "The pods of these volumes stop until their copy is checked. It passes through this computer.",
        ]
      : []),
    ...bare,
    `First remove ${leaving.map(({ name }) => name).join(", ")} from your DNS records or load balancer.`,
    describeTolerance(staying.length),
  ];
}

/** Names the data that does not move. `losses` are those of deleting the nodes without any move. */
export function describeLeftData(
  { leaving }: Removal,
  losses: readonly DataLoss[],
  list: ServerList,
): readonly string[] {
  const volumes: readonly PersistentVolume[] = losses
    .filter(({ resource, isStranded }) => isStranded && resource.kind !== NODES.kind)
    .map(({ object }) => object);
  const lost = leaving.filter(({ reached }) => !reached);
  return [
    ...lost.flatMap(({ name }) => describeLostVolumes(volumes, name, list)),
    ...volumes
      .filter(({ status }) => status?.phase !== "Bound")
      .map(
        (volume) =>
          `The volume ${volume.metadata.name} has no claim, and its only copy stays on ${nodeNamesOfVolume(volume).join(", ")}.`,
      ),
    ...losses.flatMap(({ resource: { kind }, object: { metadata }, cause }) => {
      if (kind === NODES.kind) return `Any backups ${cause} stay on ${metadata.name}.`;
      if (kind !== PERSISTENT_VOLUME_CLAIMS.kind) return [];
      return `The claim ${metadata.namespace}/${metadata.name} is deleted ${cause}.`;
    }),
  ];
}

function reachedByName(servers: readonly RemovalServer[]): ReadonlyMap<string, InspectedServer> {
  return new Map(servers.flatMap(({ name, reached }) => (reached ? [[name, reached]] : [])));
}

function freeBytesOf(server: InspectedServer | undefined): number {
  return server?.facts.disks.find(({ folder }) => folder === "/var/lib")?.freeBytes ?? 0;
}
