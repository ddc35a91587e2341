/** Chooses the server and the snapshot for each restored volume. Pure. */
import type { BackupSnapshot } from "@sagong/addons/annotations";
import { tolerates } from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { humanDuration, timeText } from "@sagong/api/meta";
import { matchesTerm } from "@sagong/api/selectors";
import {
  hasEnded,
  isBoundTo,
  LOCAL_PROVISIONER,
  PROVISIONED_BY,
  volumeClaimNames,
} from "@sagong/api/types";
import { CommandError } from "@sagong/client/session";
import { type AppState, type AppVolume, type ClaimPlace, homeOf, isLive } from "./app-volumes.ts";

export interface PlacedVolume extends AppVolume {
  /** The node that gets the data. */
  readonly target: string;
}

export interface VolumeRestore extends PlacedVolume {
  readonly snapshot: BackupSnapshot;
  readonly part: "files" | "dump";
  /** The last snapshot of another claim with this name, such as that of a lost cluster. */
  readonly other: BackupSnapshot | undefined;
}

/** Backups that began further apart may be from two runs. A retry comes later than this. */
const ONE_RUN_MS = 20_000;

/** Volumes that share a pod must be on one node. Throws `CommandError`. */
export function placeVolumes<T extends ClaimPlace>(
  app: AppState,
  chosen: readonly T[],
  server: string | undefined,
): readonly (T & { readonly target: string })[] {
  const live = app.liveNodes.map(({ metadata }) => metadata.name).join(", ") || "none";
  if (server !== undefined && !app.liveNodes.some(({ metadata }) => metadata.name === server))
    throw new CommandError(`--server is ${server}, expected a node that answers: ${live}`);
  return chosen.map((one) => {
    const { claimName, claim, volume } = one;
    // Any user can name the volume of another namespace in a claim. Such a claim stays pending.
    const isForeign = volume ? !isBoundTo(volume, claim) : claim.status?.phase === "Pending";
    if (!claim.spec?.volumeName || isForeign)
      throw new CommandError(`${claimName} has no volume yet: see sagong why pvc/${claimName}`);
    if (volume && volume.metadata.annotations?.[PROVISIONED_BY] !== LOCAL_PROVISIONER)
      throw new CommandError(`${claimName} is not a volume of ${LOCAL_PROVISIONER}`);
    const { claims, pods } = linkedClaims(app, claimName);
    const homes = claims.flatMap((name) => {
      const node = homeOf(app, name);
      return node === undefined ? [] : [{ name, node }];
    });
    const fitting = app.liveNodes.filter((node) => pods.every((pod) => acceptsPod(node, pod)));
    const target =
      server ?? homes.find(({ node }) => isLive(app, node))?.node ?? fitting[0]?.metadata.name;
    const isMoved = target !== one.node;
    if (!target || (isMoved && !fitting.some(({ metadata }) => metadata.name === target)))
      throw new CommandError(
        `the pods of ${claimName} may not run on ${target ?? `the nodes that answer (${live})`}: check the node's labels and taints, and whether it is cordoned`,
      );
    const left = homes.find(
      ({ name, node }) => node !== target && !chosen.some((other) => other.claimName === name),
    );
    if (left)
      throw new CommandError(
        `${claimName} must be on the same server as ${left.name}, which is on ${left.node}: restore both`,
      );
    return { ...one, target };
  });
}

/**
 * Chooses the newest snapshot, or the one with this id. Another cluster may use the same
 * repository, so the claim's own snapshots come first. Throws `CommandError`.
 */
export function chooseSnapshot(
  volume: PlacedVolume,
  snapshots: readonly BackupSnapshot[],
  { from, files }: { readonly from?: string | undefined; readonly files?: boolean | undefined },
): VolumeRestore {
  const { claim, claimName, restore, target } = volume;
  const snapshot =
    from === undefined
      ? (snapshots.findLast(({ claimUid }) => claimUid === claim.metadata.uid) ?? snapshots.at(-1))
      : snapshots.find(({ id }) => id === from);
  if (!snapshot)
    throw new CommandError(
      `${target} finds no backup ${from === undefined ? "" : `${from} `}of ${claimName}: see sagong backup list`,
    );
  const isDump = snapshot.hasDump && restore !== undefined && !files;
  const other = snapshots.findLast(({ claimUid }) => claimUid !== claim.metadata.uid);
  return { ...volume, snapshot, part: isDump ? "dump" : "files", other };
}

/** Only Services wait for a dump, which may overwrite what others write. Throws `CommandError`. */
export function refuseOpenPorts(
  restores: readonly Pick<VolumeRestore, "claimName" | "part" | "pod">[],
  cure: string,
): void {
  for (const { claimName, part, pod } of restores) {
    const ports = pod?.spec?.containers.flatMap((container) => container.ports ?? []);
    const port = ports?.find(({ hostPort }) => hostPort)?.hostPort;
    if (part === "dump" && (port || pod?.spec?.hostNetwork))
      throw new CommandError(
        `writes through ${port ? `host port ${port}` : "a port of the host network"} could be lost while the dump of ${claimName} loads. ${cure}`,
      );
  }
}

export function restoreLine({ claimName, snapshot, part, node, target }: VolumeRestore): string {
  const place = node === undefined || node === target ? target : `${target} in place of ${node}`;
  return `${claimName}: the ${part} of backup ${snapshot.id} from ${timeText(snapshot.atMs)}, on ${place}`;
}

/** Returns the facts that the user must know before agreeing to the plan. */
export function restoreWarnings(
  app: AppState,
  restores: readonly VolumeRestore[],
): readonly string[] {
  const choices = restores.flatMap(({ claim, claimName, snapshot, other }) => {
    const origin = `an earlier claim or another cluster`;
    if (snapshot.claimUid !== claim.metadata.uid)
      return `Backup ${snapshot.id} of ${claimName} comes from ${origin}, on ${snapshot.node}.`;
    if (!other) return [];
    return `${claimName} also has a backup of ${origin}, from ${timeText(other.atMs)}. To restore that one: sagong backup restore ${claimName} --from ${other.id}`;
  });
  const claims = restores.map(({ claimName }) => claimName);
  const lost = podsUsing(app.pods, claims)
    .filter(({ metadata }) => !metadata.ownerReferences?.length)
    .map(({ metadata }) => `Pod ${metadata.name} is deleted, and no controller creates it again.`);
  return [...choices, ...describeMoments(restores), ...lost];
}

/** A node saves the files of one pod as one moment, unless one of its volumes has failed. */
export function describeMoments(
  restores: readonly Pick<VolumeRestore, "part" | "pod" | "snapshot">[],
): readonly string[] {
  const times = restores.map(({ snapshot }) => snapshot.atMs);
  const spreadMs = Math.max(...times) - Math.min(...times);
  const isOnePod = restores.every(
    ({ part, pod }) => part === "files" && pod && pod === restores[0]?.pod,
  );
  if (restores.length < 2 || (isOnePod && spreadMs < ONE_RUN_MS)) return [];
  return [
    `These backups began up to ${humanDuration(spreadMs)} apart, so their data may be from different moments.`,
  ];
}

/** The pods that use one of the claims and have not ended. */
export function podsUsing<T extends Pod>(pods: readonly T[], claims: readonly string[]): T[] {
  return pods.filter(
    (pod) => !hasEnded(pod) && volumeClaimNames(pod).some((name) => claims.includes(name)),
  );
}

/** All claims that are connected with this one through pods, sorted, and these pods. */
function linkedClaims(
  app: AppState,
  first: string,
): { readonly claims: readonly string[]; readonly pods: readonly Pod[] } {
  for (let claims = [first]; ;) {
    const pods = podsUsing(app.pods, claims);
    const more = [...new Set([...claims, ...pods.flatMap(volumeClaimNames)])];
    if (more.length === claims.length) return { claims: claims.toSorted(), pods };
    claims = more;
  }
}

export function acceptsPod(node: Node, pod: Pod): boolean {
  const { nodeSelector = {}, affinity } = pod.spec ?? {};
  const required = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return (
    !node.spec?.unschedulable &&
    Object.entries(nodeSelector).every(([key, value]) => node.metadata.labels?.[key] === value) &&
    (required?.nodeSelectorTerms.some((term) => matchesTerm(term, node)) ?? true) &&
    (node.spec?.taints ?? []).every(
      (taint) => taint.effect === "PreferNoSchedule" || tolerates(pod, taint),
    )
  );
}
