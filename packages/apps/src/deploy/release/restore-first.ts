/**
 * Fills new volumes from the backups of an earlier cluster, before any pod starts. The site is
 * therefore never public and empty. This concerns the first release to servers, and each release to
 * a restored cluster, which lacks the claims that were created after its backup.
 */
import {
  backupEntriesOf,
  type BackupSnapshot,
  type SavedClaim,
  savedClaimsOf,
} from "@sagong/addons/annotations";
import {
  isApiError,
  type KubeObject,
  NAMESPACES,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES,
  STORAGE_CLASSES,
  type Stored,
} from "@sagong/api";
import { RESTORED_AT } from "@sagong/api/extensions";
import type { StatefulSet } from "@sagong/api/gen/apps-v1";
import type { PersistentVolumeClaim, Pod, Secret } from "@sagong/api/gen/core-v1";
import type { StorageClass } from "@sagong/api/gen/storage-v1";
import { defaultClassOf } from "@sagong/api/kinds";
import { timeText } from "@sagong/api/meta";
import {
  classNameOf,
  hasLostClaim,
  LOCAL_PROVISIONER,
  localVolume,
  nodeOfVolume,
  volumeClaimNames,
} from "@sagong/api/types";
import { CommandError, type Session } from "@sagong/client/session";
import { writeObject } from "../../project/apply-plan.ts";
import { podTemplateOf } from "../../project/object-kinds.ts";
import { targetOf } from "../../project/plan-project.ts";
import { homeOf } from "../backups/app-volumes.ts";
import { askNode, readAppState } from "../backups/node-requests.ts";
import { acceptsPod, describeMoments, refuseOpenPorts } from "../backups/plan-restore.ts";
import { poll } from "../backups/restore-volumes.ts";
import { RELEASE_WRITER } from "./cluster-objects.ts";

/** A claim of a release that asks for backups. */
export interface PlannedClaim extends SavedClaim {
  readonly pod: Pod;
  readonly claim: PersistentVolumeClaim;
  readonly entries: Readonly<Record<string, string>>;
}

export interface FirstRestore extends PlannedClaim {
  readonly node: string;
  readonly snapshot: BackupSnapshot;
}

const BIND_MS = 60_000;

/** Changes nothing. Rejects with `CommandError` if a repository cannot be read. */
export async function planFirstRestores(
  session: Session,
  objects: readonly KubeObject[],
  isFirst: boolean,
): Promise<readonly FirstRestore[]> {
  const { calls, namespace } = session;
  const planned = listPlannedClaims(objects);
  const start = planned.length > 0 ? await readStartTime(session, isFirst) : undefined;
  if (start === undefined) return [];
  const claims: readonly PersistentVolumeClaim[] = (await calls.list(CLAIMS, { namespace })).items;
  const unbound = planned.filter(({ claimName }) =>
    claims.every(({ metadata, spec }) => metadata.name !== claimName || !spec?.volumeName),
  );
  if (unbound.length === 0) return [];
  const app = await readAppState(session).catch((error: unknown) => {
    if (!isApiError(error, "Forbidden")) throw error;
    throw new CommandError(
      `${unbound.map(({ claimName }) => claimName).join(", ")} may have backups from before ${start}, when this cluster took the place of another. Ask an administrator to make this release, or add --no-restore to start with empty volumes`,
    );
  });
  // Volumes that share a pod must be on one node.
  const common = app.liveNodes.find((one) => unbound.every(({ pod }) => acceptsPod(one, pod)));
  const restores: FirstRestore[] = [];
  for (const one of unbound) {
    const { claimName: claim, entries, pod } = one;
    const [node = common?.metadata.name] = volumeClaimNames(pod).flatMap(
      (name) => homeOf(app, name) ?? [],
    );
    const { provisioner } = (await findClass(session, one.claim)) ?? {};
    if (one.claim.spec?.volumeName || provisioner !== LOCAL_PROVISIONER) continue;
    // The files that a node still has are newer than their backup.
    if (app.liveNodes.some((live) => hasLostClaim(live, { namespace, name: claim }))) continue;
    try {
      if (!node) throw new CommandError("no server accepts the pods of all volumes");
      const request = { action: "list", namespace, claim, entries } as const;
      const snapshot = (await askNode(session, node, request)).snapshots.at(-1);
      // A later backup belongs to an app that was deleted from this cluster on purpose.
      if (snapshot && snapshot.atMs < Date.parse(start)) restores.push({ ...one, snapshot, node });
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      throw new CommandError(
        `${claim} may have backups, but they cannot be read: ${error.message}. Remove the cause, or add --no-restore to start with empty volumes`,
      );
    }
  }
  refuseOpenPorts(
    restores.map((one) => ({ ...one, part: partOf(one) })),
    "Release once without that port, which x-publish opens in a Compose file",
  );
  return restores;
}

/** The time at which this cluster took the place of another. Undefined if no volume is restored. */
async function readStartTime({ calls }: Session, isFirst: boolean): Promise<string | undefined> {
  try {
    const { metadata } = await calls.get(NAMESPACES, { name: "kube-system" });
    return (
      metadata.annotations?.[RESTORED_AT] ?? (isFirst ? metadata.creationTimestamp : undefined)
    );
  } catch (error) {
    // A restored cluster lets every user read this namespace.
    if (!isFirst && isApiError(error, "Forbidden", "NotFound")) return undefined;
    throw error;
  }
}

export function describeFirstRestores(restores: readonly FirstRestore[]): readonly string[] {
  const lines = restores.map(
    (one) =>
      `Before the app starts, ${one.claimName} gets the ${partOf(one)} of backup ${one.snapshot.id} from ${timeText(one.snapshot.atMs)}, on ${one.node}. To start empty, add --no-restore`,
  );
  return [...lines, ...describeMoments(restores.map((one) => ({ ...one, part: partOf(one) })))];
}

export async function restoreFirst(
  session: Session,
  restores: readonly FirstRestore[],
  say: (sentence: string) => void,
): Promise<void> {
  for (const one of restores) {
    const { claimName, entries, node, snapshot } = one;
    say(`Downloading the backup of ${claimName} to ${node}`);
    const source = { entries, snapshot: snapshot.id, part: partOf(one) };
    await fillClaim(session, one, (place) =>
      askNode(session, node, { action: "stage", ...place, ...source }),
    );
  }
}

/**
 * Creates a claim whose volume has the data that `stage` puts on the node. The claim is bound only to
 * complete data, so interrupted work can be repeated. Earlier files of the claim stay beside it.
 */
export async function fillClaim(
  session: Session,
  { claim: wanted, node: nodeName }: Pick<FirstRestore, "claim" | "node">,
  stage: (place: Readonly<Record<"namespace" | "claim" | "volume", string>>) => Promise<unknown>,
): Promise<void> {
  const { calls, namespace } = session;
  const key = { namespace, name: wanted.metadata.name ?? "" };
  await writeObject(session, targetOf(session, wanted), RELEASE_WRITER);
  const claim = await calls.get(CLAIMS, key);
  const name = `pvc-${claim.metadata.uid}`;
  const { volumeName } = (claim as PersistentVolumeClaim).spec ?? {}; // The resource determines the type.
  const bound = volumeName && (await calls.get(PERSISTENT_VOLUMES, { name: volumeName }));
  if (bound && (volumeName !== name || nodeOfVolume(bound) !== nodeName))
    throw new CommandError(
      `${key.name} already has a volume, expected none or a folder of ${nodeName}: delete that claim if you no longer need its files`,
    );
  const place = { namespace, claim: key.name, volume: name };
  await stage(place);
  const { path } = await askNode(session, nodeName, { action: "commit", ...place });
  if (bound) return;
  const { reclaimPolicy, mountOptions } = (await findClass(session, claim)) ?? {};
  const volume = localVolume({ name, path, nodeName, claim, reclaimPolicy, mountOptions });
  await calls.create(PERSISTENT_VOLUMES, { apiVersion: "v1", kind: "PersistentVolume", ...volume });
  await poll(session, { timeoutMs: BIND_MS, what: `${key.name} to get its volume` }, async () => {
    const { status }: PersistentVolumeClaim = await calls.get(CLAIMS, key);
    return status?.phase === "Bound";
  });
}

/** Pure. If several pods use a claim, the one with hooks counts. */
export function listPlannedClaims(objects: readonly KubeObject[]): readonly PlannedClaim[] {
  // The kind determines the type.
  const secrets = objects.filter(({ kind }) => kind === "Secret") as readonly Secret[];
  const claims = objects.filter(({ kind }) => kind === "PersistentVolumeClaim");
  const all = objects.flatMap(podsOf).flatMap(({ pod, ownClaims }) =>
    savedClaimsOf(pod).flatMap((saved) => {
      const claim = [...ownClaims, ...claims].find((one) => one.metadata.name === saved.claimName);
      const secret = secrets.find(({ metadata }) => metadata.name === saved.secretName);
      if (!claim || !secret) return [];
      return {
        ...saved,
        pod,
        claim,
        entries: { ...backupEntriesOf(secret), ...secret.stringData },
      };
    }),
  );
  const hasHook = ({ restore }: SavedClaim): number => Number(restore !== undefined);
  const sorted = all.toSorted((a, b) => hasHook(a) - hasHook(b));
  return [...new Map(sorted.map((one) => [one.claimName, one])).values()];
}

/** The pods of a workload, with the claims that a StatefulSet would create for them. */
function podsOf(
  object: KubeObject,
): readonly { readonly pod: Pod; readonly ownClaims: readonly PersistentVolumeClaim[] }[] {
  const { metadata = {}, spec } = podTemplateOf(object) ?? {};
  if (!spec) return [];
  const set = object.kind === "StatefulSet" ? (object as StatefulSet).spec : undefined; // The kind determines the type.
  return Array.from({ length: set?.replicas ?? 1 }, (_unused, at) => {
    const own = (set?.volumeClaimTemplates ?? []).map((template) => {
      const { name = "", labels } = template.metadata;
      const claimName = `${name}-${object.metadata.name}-${(set?.ordinals?.start ?? 0) + at}`;
      const claim = {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        metadata: {
          ...template.metadata,
          name: claimName,
          labels: { ...labels, ...set?.selector?.matchLabels },
        },
        spec: template.spec,
      };
      return { claim, volume: { name, persistentVolumeClaim: { claimName } } };
    });
    const volumes = [...own.map(({ volume }) => volume), ...(spec.volumes ?? [])];
    return {
      pod: { metadata, spec: { ...spec, volumes } },
      ownClaims: own.map(({ claim }) => claim),
    };
  });
}

async function findClass(
  { calls }: Session,
  claim: PersistentVolumeClaim,
): Promise<StorageClass | undefined> {
  const { items } = await calls.list(STORAGE_CLASSES);
  const classes = items as readonly Stored<StorageClass>[]; // The resource determines the type.
  const name = classNameOf(claim) ?? defaultClassOf(classes);
  return classes.find(({ metadata }) => metadata.name === name);
}

function partOf({ snapshot, restore }: FirstRestore): "dump" | "files" {
  return snapshot.hasDump && restore !== undefined ? "dump" : "files";
}
