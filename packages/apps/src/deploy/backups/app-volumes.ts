/** The volumes of a namespace that are backed up. Pure. */
import { type SavedClaim, savedClaimsOf, savedIdleClaim } from "@sagong/addons/annotations";
import type { Stored } from "@sagong/api";
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import { hasEnded, isBoundTo, nodeOfVolume, SELECTED_NODE } from "@sagong/api/types";
import { CommandError } from "@sagong/client/session";

export interface AppState {
  readonly namespace: string;
  readonly pods: readonly Stored<Pod>[];
  readonly claims: readonly Stored<PersistentVolumeClaim>[];
  readonly volumes: readonly Stored<PersistentVolume>[];
  /** The nodes whose agents answer. */
  readonly liveNodes: readonly Stored<Node>[];
}

/** A claim, and where its data is. */
export interface ClaimPlace {
  readonly claimName: string;
  readonly claim: Stored<PersistentVolumeClaim>;
  /** Undefined if the claim is not bound, or if a restore was interrupted. */
  readonly volume: Stored<PersistentVolume> | undefined;
  readonly node: string | undefined;
}

export interface AppVolume extends SavedClaim, ClaimPlace {
  /** The pod that asks for the backups. Undefined if the claim has no pod. */
  readonly pod?: Pod;
}

/** Takes claims with or without backups. Throws `CommandError`. */
export function chooseClaims(app: AppState, names: readonly string[]): readonly ClaimPlace[] {
  return names.map((claimName) => {
    const claim = app.claims.find(({ metadata }) => metadata.name === claimName);
    if (!claim)
      throw new CommandError(
        `the namespace ${app.namespace} has no claim ${claimName}: to look in another one, add --namespace`,
      );
    const volume = volumeOf(app, claimName);
    // Any user can name the volume of another namespace in a claim.
    if (!volume || !isBoundTo(volume, claim))
      throw new CommandError(`${claimName} has no volume: see sagong why pvc/${claimName}`);
    return { claimName, claim, volume, node: nodeOfVolume(volume) };
  });
}

/** `names` are names of claims or of a pod's volumes. Default: all. Throws `CommandError`. */
export function chooseVolumes(app: AppState, names: readonly string[]): readonly AppVolume[] {
  const saved = app.pods
    .filter((pod) => !hasEnded(pod))
    .flatMap((pod) => savedClaimsOf(pod).map((claim) => ({ ...claim, pod })));
  const all = app.claims.flatMap((claim): readonly AppVolume[] => {
    const users = saved.filter(({ claimName }) => claimName === claim.metadata.name);
    const user = users.find(({ dump }) => dump !== undefined) ?? users[0] ?? savedIdleClaim(claim);
    const volume = volumeOf(app, claim.metadata.name);
    return user ? [{ ...user, claim, volume, node: homeOf(app, claim.metadata.name) }] : [];
  });
  if (all.length === 0)
    throw new CommandError(
      `the namespace ${app.namespace} has no volume with backups: add x-backup to the Compose file, and run sagong deploy`,
    );
  const named = names.flatMap((name) => {
    const byClaim = all.filter(({ claimName }) => claimName === name);
    const found =
      byClaim.length > 0 ? byClaim : all.filter(({ volumeName }) => volumeName === name);
    if (found.length > 0) return found;
    const known = all.map(({ claimName }) => claimName).join(", ");
    throw new CommandError(`the volume ${name} has no backups, expected one of ${known}`);
  });
  return names.length === 0 ? all : [...new Set(named)];
}

/** The node with the claim's data. During a restore, only the claim's annotation names it. */
export function homeOf(app: AppState, claimName: string): string | undefined {
  const volume = volumeOf(app, claimName);
  if (volume) return nodeOfVolume(volume);
  const claim = app.claims.find(({ metadata }) => metadata.name === claimName);
  return claim?.spec?.volumeName ? claim.metadata.annotations?.[SELECTED_NODE] : undefined;
}

function volumeOf(app: AppState, claimName: string): Stored<PersistentVolume> | undefined {
  const claim = app.claims.find(({ metadata }) => metadata.name === claimName);
  return app.volumes.find(({ metadata }) => metadata.name === claim?.spec?.volumeName);
}

export function isLive({ liveNodes }: AppState, node: string | undefined): node is string {
  return liveNodes.some(({ metadata }) => metadata.name === node);
}
