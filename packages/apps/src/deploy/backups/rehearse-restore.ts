/**
 * Restores backups into a scratch namespace, with the same requests as a real restore.
 *
 * R1 The app's namespace and repositories are only read. The scratch namespace lacks the backup Secret.
 * R2 Only pods with a restore hook start, and a policy closes their network.
 * R3 Only a namespace that a rehearsal has created is deleted.
 */
import { randomUUID } from "node:crypto";
import {
  type FetchResult,
  type ImageAction,
  imageActionPath,
  REHEARSAL_OF,
  sentImageReference,
} from "@sagong/addons/annotations";
import {
  CONFIG_MAPS,
  ifFound,
  type KubeObject,
  NAMESPACES,
  NETWORK_POLICIES,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES as VOLUMES,
  PODS,
  type Resource,
  ROOT_CA_NAME,
  SECRETS,
} from "@sagong/api";
import { parseNamespacedImage, RELEASE } from "@sagong/api/extensions";
import type { Container, Namespace } from "@sagong/api/gen/core-v1";
import { configNames, localVolume } from "@sagong/api/types";
import { errorText } from "@sagong/base";
import { CommandError, type Session, withSignal } from "@sagong/client/session";
import { askNode, proxyPath } from "./node-requests.ts";
import type { VolumeRestore } from "./plan-restore.ts";
import { type RehearsalPod, rehearsalPod } from "./rehearsal-pod.ts";
import { downloadBackup, poll, type RestoreRun, waitForPod } from "./restore-volumes.ts";

export interface RehearsedVolume extends VolumeRestore {
  /** The folder with the restored data, on the node `target`. */
  readonly path: string;
  readonly durationMs: number;
}

/** Leaves room for the suffix in a DNS label. */
const STEM_MAX_CHARS = 53;

export function rehearsalNamespace(namespace: string): string {
  return `${namespace.slice(0, STEM_MAX_CHARS)}-rehearsal`;
}

/** Replaces an earlier rehearsal. Unless `keep` is set, it cleans up also after a failure or Ctrl-C. */
export async function rehearseRestore(
  session: Session,
  run: RestoreRun & { readonly keep: boolean },
): Promise<readonly RehearsedVolume[]> {
  const { calls, clock } = session;
  const namespace = rehearsalNamespace(session.namespace);
  const claims = run.restores.map(({ claimName }) => claimName);
  const pods = run.restores.map(({ claimName, part, pod }) => {
    if (part === "files") return undefined;
    if (pod) return rehearsalPod(pod, namespace, claims);
    throw new CommandError(
      `${claimName} has no pod that could load its dump: start its service, or add --files`,
    );
  });
  const created = await createNamespace(session, run);
  const interruptible = withSignal(session, session.io.signal);
  try {
    const policy = {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { namespace, name: "closed" },
      spec: { podSelector: {}, policyTypes: ["Ingress", "Egress"] },
    };
    await calls.create(NETWORK_POLICIES, policy);
    const volumes: RehearsedVolume[] = [];
    for (const restore of run.restores) volumes.push(await createVolume(session, restore, run));
    for (const [at, volume] of volumes.entries()) {
      const pod = pods[at];
      if (!pod) continue;
      const startMs = clock.monotonicMs();
      await startPod(interruptible, pod, volume.target);
      await waitForPod({ ...interruptible, namespace }, volume.claimName, run);
      volumes[at] = { ...volume, durationMs: volume.durationMs + clock.monotonicMs() - startMs };
    }
    return volumes;
  } catch (error) {
    if (!run.keep) run.say("The rehearsal has failed. To examine it, repeat it with --keep");
    throw error;
  } finally {
    if (!run.keep)
      await removeNamespace(session, created, run).catch((error: unknown) =>
        calls.warn(`the namespace ${namespace} is not removed yet: ${errorText(error)}`),
      );
  }
}

async function createNamespace(session: Session, run: RestoreRun): Promise<Namespace> {
  const { calls, namespace: app } = session;
  const name = rehearsalNamespace(app);
  const earlier = await ifFound(calls.get(NAMESPACES, { name }));
  if (earlier) {
    const releases = await calls.list(SECRETS, { namespace: name, labelSelector: RELEASE });
    if (earlier.metadata.labels?.[REHEARSAL_OF] !== app || releases.items.length > 0)
      throw new CommandError(
        `the namespace ${name} is in use, expected no such namespace or an earlier rehearsal of ${app}`,
      );
    await removeNamespace(session, earlier, run);
  }
  const metadata = { name, labels: { [REHEARSAL_OF]: app } };
  return calls.create(NAMESPACES, { apiVersion: "v1", kind: "Namespace", metadata });
}

/** The nodes then delete the folders of its volumes. */
async function removeNamespace(
  session: Session,
  { metadata: { name = "", uid, deletionTimestamp } }: Namespace,
  { say, timeoutMs }: RestoreRun,
): Promise<void> {
  const { calls } = session;
  say(`Removing the namespace ${name}`);
  if (!deletionTimestamp)
    await ifFound(calls.delete(NAMESPACES, { name }, { preconditions: { uid } }));
  await poll(session, { timeoutMs, what: `the removal of ${name}` }, async () => {
    return (await ifFound(calls.get(NAMESPACES, { name })))?.metadata.uid !== uid;
  });
}

/** Ctrl-C interrupts only the download. A folder without a PersistentVolume would never be deleted. */
async function createVolume(
  session: Session,
  restore: VolumeRestore,
  { say }: RestoreRun,
): Promise<RehearsedVolume> {
  const { calls, clock, io } = session;
  const { claimName, target: nodeName } = restore;
  const { accessModes, resources, storageClassName } = restore.claim.spec ?? {};
  const namespace = rehearsalNamespace(session.namespace);
  const name = `pvc-${randomUUID()}`;
  const startMs = clock.monotonicMs();
  const wanted = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { namespace, name: claimName },
    spec: { accessModes, resources, storageClassName, volumeName: name },
  };
  const claim = await calls.create(CLAIMS, wanted);
  await downloadBackup(withSignal(session, io.signal), restore, { volume: name, say });
  const request = { action: "commit", namespace, claim: claimName, volume: name } as const;
  const { path } = await askNode(session, nodeName, request);
  const volume = localVolume({ name, path, nodeName, claim, reclaimPolicy: "Delete" });
  await calls.create(VOLUMES, { apiVersion: "v1", kind: "PersistentVolume", ...volume });
  return { ...restore, path, durationMs: clock.monotonicMs() - startMs };
}

async function startPod(session: Session, pod: RehearsalPod, node: string): Promise<void> {
  const { configMaps, secrets } = configNames(pod);
  const logins = (pod.spec.imagePullSecrets ?? []).flatMap(({ name }) => name ?? []);
  for (const name of [...secrets, ...logins]) await copyObject(session, SECRETS, name);
  for (const name of configMaps)
    if (name !== ROOT_CA_NAME) await copyObject(session, CONFIG_MAPS, name);
  const share = (one: Container): Promise<Container> => shareImage(session, one, node);
  const containers = await Promise.all(pod.spec.containers.map(share));
  const initContainers = await Promise.all((pod.spec.initContainers ?? []).map(share));
  const shared = { ...pod, spec: { ...pod.spec, containers, initContainers } };
  await session.calls.create(PODS, shared);
}

/** An optional object may be missing, and two pods may use the same one. */
async function copyObject<T extends KubeObject>(
  { calls, namespace }: Session,
  resource: Resource<T>,
  name: string,
): Promise<void> {
  const object = await ifFound(calls.get(resource, { namespace, name }));
  const metadata = { namespace: rehearsalNamespace(namespace), name };
  if (object && !(await ifFound(calls.get(resource, metadata))))
    await calls.create(resource, { ...object, metadata });
}

/** A sent image belongs to one namespace, so the node gives it a second name. */
async function shareImage(
  { calls, namespace }: Session,
  container: Container,
  node: string,
): Promise<Container> {
  const sent = parseNamespacedImage(container.image ?? "");
  if (sent?.namespace !== namespace) return container;
  const image = sentImageReference({ ...sent, namespace: rehearsalNamespace(namespace) });
  const post = (action: ImageAction, name: string): Promise<unknown> => {
    const path = `${proxyPath(node)}${imageActionPath(action)}?image=${encodeURIComponent(name)}`;
    return calls.json({ method: "POST", path });
  };
  const { failure } = (await post("fetch", sentImageReference(sent))) as FetchResult; // The action's documented answer.
  if (failure) throw new CommandError(`${node} cannot get the image ${sent.name}: ${failure}`);
  await post("commit", image);
  return { ...container, image };
}
