/**
 * Carries out a restore. The claims stay. Their PersistentVolumes are replaced under the same names:
 *
 * 1. The nodes download all backups, while the app still runs.
 * 2. The PersistentVolumes are deleted, so that no new pod starts.
 * 3. The pods are deleted. Their controllers create new ones, which wait.
 * 4. The nodes swap the folders, and the PersistentVolumes are created for the new places.
 *
 * No step deletes data. If the command dies, it can be run again.
 */
import { backupStateOf } from "@sagong/addons/annotations";
import {
  ifFound,
  keyOf,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES as VOLUMES,
  PODS,
  type Stored,
} from "@sagong/api";
import type { PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import { localVolume, SELECTED_NODE } from "@sagong/api/types";
import { errorText, sleep } from "@sagong/base";
import { CommandError, type Session } from "@sagong/client/session";
import { type AppState, type ClaimPlace, isLive } from "./app-volumes.ts";
import { askNode, repositoryOf } from "./node-requests.ts";
import { podsUsing, type VolumeRestore } from "./plan-restore.ts";

export interface RestoreRun<T extends ClaimPlace = VolumeRestore> {
  readonly app: AppState;
  readonly restores: readonly T[];
  readonly say: (sentence: string) => void;
  /** Maximum time for pods to end, and for new pods to start. */
  readonly timeoutMs: number;
}

const POLL_MS = 250;
/** The restore hook may fail for this long, while a new database starts. */
const LOAD_FAILURE_MS = 60_000;

export async function downloadBackups(session: Session, run: RestoreRun): Promise<void> {
  for (const restore of run.restores)
    await downloadBackup(session, restore, { volume: volumeNameOf(restore), say: run.say });
}

/** The data then waits beside the folder of the PersistentVolume `volume`. */
export async function downloadBackup(
  session: Session,
  restore: VolumeRestore,
  { volume, say }: Pick<RestoreRun, "say"> & { readonly volume: string },
): Promise<void> {
  const { claimName, target, snapshot, part } = restore;
  say(`Downloading the backup of ${claimName} to ${target}`);
  const source = { ...(await repositoryOf(session, restore)), snapshot: snapshot.id, part };
  await askNode(session, target, { action: "stage", ...source, volume });
}

/** After a failure, the volumes that were not swapped are attached again. */
export async function swapVolumes(session: Session, run: RestoreRun): Promise<void> {
  const { namespace } = session;
  const left = new Set(run.restores);
  let swapping: VolumeRestore | undefined;
  try {
    for (const restore of run.restores) await detachVolume(session, restore, run.timeoutMs);
    await stopPods(session, run);
    for (const restore of run.restores) {
      const { claimName, target, node, volume } = restore;
      swapping = restore;
      const { path, previous } = await askNode(session, target, {
        action: "commit",
        namespace,
        claim: claimName,
        volume: volumeNameOf(restore),
      });
      const old = node === target ? undefined : volume?.spec?.local?.path;
      if (previous) run.say(`The previous data of ${claimName} stays in ${previous} on ${target}`);
      if (old) run.say(`The previous data of ${claimName} stays in ${old} on ${node}`);
      await attachVolume(session, restore, { nodeName: target, path });
      left.delete(restore);
      await recordNode(session, restore, target);
    }
  } catch (error) {
    for (const restore of left) {
      const mayBeSwapped = restore === swapping && restore.node === restore.target;
      run.say(await attachPreviousVolume(session, restore, mayBeSwapped));
    }
    throw error;
  }
}

export async function waitForPods(session: Session, run: RestoreRun<ClaimPlace>): Promise<void> {
  const hasController = (pod: Pod): boolean => Boolean(pod.metadata.ownerReferences?.length);
  for (const { claimName } of run.restores)
    if (podsUsing(run.app.pods, [claimName]).some(hasController))
      await waitForPod(session, claimName, run);
}

/** Waits until a pod of the claim is ready. Loading a dump may take longer than the timeout. */
export async function waitForPod(
  session: Session,
  claimName: string,
  run: RestoreRun<ClaimPlace>,
): Promise<void> {
  const { calls, clock, namespace, signal } = session;
  const key = { namespace, name: claimName };
  run.say(`Waiting for the pod of ${claimName}`);
  let [startMs, workingMs] = [clock.monotonicMs(), clock.monotonicMs()];
  for (; ; await sleep(clock, POLL_MS, signal)) {
    const pods = podsUsing((await calls.list(PODS, { namespace })).items, [claimName]);
    if (pods.some((pod) => isTrue(pod, "Ready"))) break;
    const { reason, detail } = backupStateOf(await calls.get(CLAIMS, key)) ?? {};
    const nowMs = clock.monotonicMs();
    const isRunning = pods.some((pod) => isTrue(pod, "ContainersReady"));
    if (reason === "LoadingDump" && isRunning) startMs = nowMs;
    if (reason !== "LoadFailed" || !isRunning) workingMs = nowMs;
    if (nowMs - workingMs > Math.min(LOAD_FAILURE_MS, run.timeoutMs))
      throw new CommandError(
        `the dump of ${claimName} is not loaded after several attempts: ${detail}`,
      );
    if (nowMs - startMs > run.timeoutMs && workingMs === nowMs)
      throw new CommandError(
        `${claimName} is restored, but its pod is not ready: see sagong why -n ${namespace}`,
      );
  }
}

export async function detachVolume(
  session: Session,
  restore: ClaimPlace,
  timeoutMs: number,
): Promise<void> {
  const { calls } = session;
  const key = { name: volumeNameOf(restore) };
  if (restore.node !== undefined) await recordNode(session, restore, restore.node);
  await ifFound(calls.delete(VOLUMES, key, {}));
  const patch = { metadata: { finalizers: null } };
  await ifFound(calls.patch(VOLUMES, key, { type: "merge", patch }));
  await poll(
    session,
    { timeoutMs, what: `${restore.claimName} to release its volume` },
    async () => {
      const claim: PersistentVolumeClaim = await calls.get(CLAIMS, keyOf(restore.claim));
      return claim.status?.phase !== "Bound";
    },
  );
}

/** The next command finds the node here, if this one dies while the claim has no volume. */
export async function recordNode(
  { calls }: Session,
  { claim }: ClaimPlace,
  node: string,
): Promise<void> {
  const patch = { metadata: { annotations: { [SELECTED_NODE]: node } } };
  await calls.patch(CLAIMS, keyOf(claim), { type: "merge", patch });
}

export async function stopPods(
  session: Session,
  { app, restores, say, timeoutMs }: RestoreRun<ClaimPlace>,
): Promise<void> {
  const { calls, namespace } = session;
  const claims = restores.map(({ claimName }) => claimName);
  const deleted = new Set<string>();
  await poll(session, { timeoutMs, what: "the pods to end" }, async () => {
    const all: readonly Stored<Pod>[] = (await calls.list(PODS, { namespace })).items;
    const placed = podsUsing(all, claims).filter(({ spec }) => spec?.nodeName);
    for (const pod of placed.filter(({ metadata }) => !deleted.has(metadata.uid))) {
      const { name, uid } = pod.metadata;
      deleted.add(uid);
      say(`Stopping pod ${name}`);
      // A dead node never confirms the end. If it only is cut off, its pod has another folder.
      const force = isLive(app, pod.spec?.nodeName) ? {} : { gracePeriodSeconds: 0 };
      await ifFound(calls.delete(PODS, keyOf(pod), force));
    }
    return placed.length === 0;
  });
}

export async function attachVolume(
  { calls }: Session,
  restore: ClaimPlace,
  place: { readonly nodeName: string; readonly path: string },
): Promise<void> {
  const { claim, volume } = restore;
  const reclaimPolicy = volume?.spec?.persistentVolumeReclaimPolicy ?? "Retain";
  const settings = { reclaimPolicy, mountOptions: volume?.spec?.mountOptions };
  const object = localVolume({ ...place, ...settings, name: volumeNameOf(restore), claim });
  await calls.create(VOLUMES, { apiVersion: "v1", kind: "PersistentVolume", ...object });
}

/** Returns a sentence on the claim's state. A node may have swapped the folders without an answer. */
async function attachPreviousVolume(
  session: Session,
  restore: VolumeRestore,
  mayBeSwapped: boolean,
): Promise<string> {
  const { node: nodeName, volume, claimName, snapshot } = restore;
  const path = volume?.spec?.local?.path;
  // The node may save the previous data meanwhile, which then is the last backup.
  const again = `run sagong backup restore ${claimName} --from ${snapshot.id}`;
  if (nodeName === undefined || path === undefined) return `${claimName} has no volume: ${again}`;
  try {
    if (await ifFound(session.calls.get(VOLUMES, { name: volumeNameOf(restore) })))
      return `The restore of ${claimName} is not finished: ${again}`;
    await attachVolume(session, restore, { nodeName, path });
  } catch (error) {
    return `${claimName} may have no volume (${errorText(error)}): ${again}`;
  }
  return mayBeSwapped
    ? `${claimName} may have the restored data, with the previous data in ${path}.before-restore-* on ${nodeName}: ${again}`
    : `${claimName} has its previous volume again`;
}

export async function poll(
  { clock, signal }: Session,
  { timeoutMs, what }: { readonly timeoutMs: number; readonly what: string },
  isDone: () => Promise<boolean>,
): Promise<void> {
  const endMs = clock.monotonicMs() + timeoutMs;
  while (!(await isDone())) {
    if (clock.monotonicMs() > endMs)
      throw new CommandError(`waited ${timeoutMs / 1_000} s for ${what}: see sagong why`);
    await sleep(clock, POLL_MS, signal);
  }
}

function volumeNameOf({ claim }: ClaimPlace): string {
  return claim.spec?.volumeName ?? "";
}

function isTrue({ status }: Pod, type: string): boolean {
  return status?.conditions?.some((one) => one.type === type && one.status === "True") ?? false;
}
