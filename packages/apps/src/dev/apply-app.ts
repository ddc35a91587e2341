/**
 * Deploys the objects of a project. Other projects may run in the same cluster, so a label marks
 * the objects that `sagong dev` has created for this project. Only these objects are changed,
 * replaced and deleted. Exception: an unmarked object gets the project's settings if the project
 * also describes it.
 */
import { createHash } from "node:crypto";
import { ifFound, isApiError, type KubeObject, PODS, qualifiedResource } from "@sagong/api";
import { isStopRequested, SERVICE_REVISION, serviceState } from "@sagong/api/extensions";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import type { Job } from "@sagong/api/gen/batch-v1";
import type { Pod, Service } from "@sagong/api/gen/core-v1";
import { loadSchema } from "@sagong/api/load-schema";
import { configNames } from "@sagong/api/types";
import {
  applyManifest,
  type ApplyOptions,
  discover,
  followObject,
  keyIn,
  type Manifest,
  type ManifestTarget,
  manifestTarget,
} from "@sagong/client/objects";
import { CommandError, type Session } from "@sagong/client/session";
import { templateOf, withTemplateAnnotations } from "../project/pod-template.js";
import { type App, appOf, OWN_LABEL, SERVICE, WORKLOADS } from "../project/project-apps.js";

const REVISION_LENGTH = 16;
/**
 * Number of concurrent list requests. Each needs a connection, and the handshake costs more than
 * the list.
 */
const LISTS_MAX = 2;

/** Kinds that other kinds need before they can be created. */
const FIRST = ["Namespace", "CustomResourceDefinition"];
/** Resources whose objects hold data. These objects are never deleted. */
const DATA = ["persistentvolumeclaims", "namespaces"];
/**
 * Resources whose objects are derived: either users do not create them, or they copy another
 * object's labels and are deleted with that object.
 */
const DERIVED = [
  "componentstatuses",
  "endpoints",
  "endpointslices.discovery.k8s.io",
  "events",
  "events.events.k8s.io",
];

export interface DeployOptions {
  /** Label of the project. */
  readonly project: string;
  /** The compose service of each workload. */
  readonly services: ReadonlyMap<string, string>;
  /** Whether a service's ended containers run again, as with `docker compose up`. */
  readonly runsAgain: (service: string) => boolean;
  /** Whether the cluster may hold objects of this project that the manifests do not contain. */
  readonly hasLeftovers: boolean;
}

/**
 * Applies all manifests, and deletes the project's objects that the manifests no longer contain.
 */
export async function deploy(
  session: Session,
  manifests: readonly Manifest[],
  options: DeployOptions,
): Promise<readonly App[]> {
  const first = manifests.filter(({ kind }) => FIRST.includes(kind));
  const rest = manifests.filter(({ kind }) => !FIRST.includes(kind));
  for (const manifest of first)
    await applyProjectObject(session, manifestTarget(manifest, session), options);
  const resources = first.length > 0 ? await discover(session.calls) : session.resources;
  const current = { ...session, resources };
  const targets = rest.map((manifest) => manifestTarget(manifest, current));
  const apps: App[] = [];
  const others: KubeObject[] = [];
  // A container does not need the Service for its published ports, so it starts meanwhile.
  const last = targets.filter((target) => publishesPorts(target, options));
  for (const target of [...targets.filter((one) => !last.includes(one)), ...last]) {
    const service = templateOf(target.object) && options.services.get(target.name);
    if (service !== undefined) {
      apps.push(
        await applyService(current, markAsComposeService(target, service, others), options),
      );
      continue;
    }
    const isReplaced = (existing: KubeObject): boolean =>
      options.runsAgain(target.name) && hasEnded(target, existing);
    const object = await applyProjectObject(current, target, { ...options, isReplaced });
    if (WORKLOADS.includes(qualifiedResource(target.resource)))
      apps.push(appOf(target.resource, object));
    else others.push(object);
  }
  if (options.hasLeftovers) await pruneProjectObjects(current, options.project, targets);
  return apps;
}

/** Whether the object is the Service for the published ports of a compose service. */
function publishesPorts(
  { resource, object }: ManifestTarget,
  { services }: DeployOptions,
): boolean {
  if (qualifiedResource(resource) !== "services") return false;
  const { type, selector } = (object as Service).spec ?? {}; // The resource determines the type.
  return type === "LoadBalancer" && services.has(selector?.["app"] ?? "");
}

/**
 * Marks a compose service's workload with the service name, and marks its pods with a digest of
 * their settings. The digest includes the versions of their Secrets and ConfigMaps. Thus changed
 * variables and files replace a container, as in Compose, and an old pod is not mistaken for a new
 * one.
 */
function markAsComposeService(
  target: ManifestTarget,
  service: string,
  applied: readonly KubeObject[],
): ManifestTarget {
  const { object } = target;
  const template = templateOf(object) ?? {};
  const { configMaps, secrets } = configNames(template);
  const versions = applied
    .filter(({ kind, metadata: { name = "" } }) =>
      kind === "Secret"
        ? secrets.includes(name)
        : kind === "ConfigMap" && configMaps.includes(name),
    )
    .map(({ metadata }) => `${metadata.uid} ${metadata.resourceVersion}`);
  const text = JSON.stringify([template, versions.toSorted()]);
  const revision = createHash("sha256").update(text).digest("hex").slice(0, REVISION_LENGTH);
  const annotations = { ...object.metadata.annotations, [SERVICE]: service };
  const named = { ...object, metadata: { ...object.metadata, annotations } };
  return { ...target, object: withTemplateAnnotations(named, { [SERVICE_REVISION]: revision }) };
}

async function applyService(
  session: Session,
  target: ManifestTarget,
  options: DeployOptions,
): Promise<App> {
  const { calls } = session;
  const { resource, name, namespace, object } = target;
  const { service, isCurrent } = appOf(resource, object);
  const runsAgain = options.runsAgain(service);
  const selection = { namespace, labelSelector: `app=${name}` };
  const { items = [] } = runsAgain ? await calls.list(PODS, selection) : {};
  const pods = items as readonly Pod[]; // The resource determines the type.
  const ended = pods.filter(
    (pod) => isCurrent(pod) && (isStopRequested(pod) || serviceState(pod, []).kind === "exited"),
  );
  const isJob = resource.resource === "jobs";
  // A Job's status lags a moment behind its pod's status.
  const isReplaced = (existing: KubeObject): boolean =>
    runsAgain && isJob && (ended.length > 0 || hasEnded(target, existing));
  const applied = await applyProjectObject(session, target, { ...options, isReplaced });
  const app = appOf(resource, runsAgain ? await resetScale(session, target, applied) : applied);
  // The controllers of the other kinds replace a deleted pod.
  for (const { metadata } of isJob ? [] : ended)
    await ifFound(calls.delete(PODS, { namespace, name: metadata.name ?? "" }, {}));
  const replaced = new Set(ended.map(({ metadata }) => metadata.uid));
  return { ...app, isCurrent: (pod) => app.isCurrent(pod) && !replaced.has(pod.metadata.uid) };
}

/** Undoes manual scaling. Applying a manifest without `replicas` leaves their number unchanged. */
async function resetScale(
  { calls }: Session,
  { resource, name, namespace = "", object }: ManifestTarget,
  applied: KubeObject,
): Promise<KubeObject> {
  const [replicas, actual] = [object, applied].map(
    (one) => (one as Deployment).spec?.replicas ?? 1, // Other kinds have the same field, or none.
  );
  if (replicas === actual) return applied;
  const patch = { spec: { replicas } };
  return calls.patch(resource, keyIn(namespace, { resource, name }), { type: "merge", patch });
}

/** `isReplaced` tells whether an existing object of this project is deleted first. */
async function applyProjectObject(
  session: Session,
  target: ManifestTarget,
  {
    project,
    isReplaced,
  }: { readonly project: string; readonly isReplaced?: (existing: KubeObject) => boolean },
): Promise<KubeObject> {
  const { calls } = session;
  const { resource, name, namespace = "", object } = target;
  const key = keyIn(namespace, { resource, name });
  const existing = await ifFound(calls.get(resource, key));
  const isData = DATA.includes(qualifiedResource(resource));
  const owner = existing?.metadata.labels?.[OWN_LABEL];
  const isOwn = !existing || owner === project;
  if (owner !== undefined && !isOwn && !isData) {
    const what = `${qualifiedResource(resource)}/${name}`;
    throw new CommandError(
      `${what} belongs to another project that runs in this cluster: stop it, or use another --data-dir`,
    );
  }
  const { metadata } = object;
  const labels = isOwn ? { ...metadata.labels, [OWN_LABEL]: project } : metadata.labels;
  const marked = {
    ...target,
    object: { ...object, metadata: { ...metadata, ...(labels ? { labels } : {}) } },
  };
  if (existing && isOwn && isReplaced?.(existing)) return recreate(session, marked);
  try {
    return await apply(session, marked, existing);
  } catch (error) {
    // Some fields cannot be changed, such as the template of a Job.
    if (!existing || !isOwn || isData || !isApiError(error, "Invalid")) throw error;
    return recreate(session, marked);
  }
}

/** Deletes an object, and creates it again. */
export async function recreate(session: Session, target: ManifestTarget): Promise<KubeObject> {
  await remove(session, target);
  return apply(session, target, undefined);
}

async function apply(
  session: Session,
  target: ManifestTarget,
  existing: KubeObject | undefined,
): Promise<KubeObject> {
  const options: ApplyOptions = {
    schema: loadSchema(),
    dryRun: "none",
    fieldManager: "sagong-dev",
    fieldValidation: "Strict",
  };
  const { object } = await applyManifest(session, target, options, { existing });
  return object;
}

/** Whether the object is a Job or a pod that has run to its end. */
function hasEnded({ resource }: ManifestTarget, object: KubeObject): boolean {
  if (!["jobs.batch", "pods"].includes(qualifiedResource(resource))) return false;
  const { status } = object as Job | Pod; // The resource determines the type.
  const isOver = (status?.conditions ?? []).some(
    (one) => ["Complete", "Failed"].includes(one.type) && one.status === "True",
  );
  return isOver || (status !== undefined && "phase" in status && isFinalPhase(status.phase));
}

function isFinalPhase(phase: string | undefined): boolean {
  return phase === "Succeeded" || phase === "Failed";
}

/** Deletes an object, and waits until it is gone. */
async function remove(
  session: Session,
  { resource, name, namespace = "" }: Pick<ManifestTarget, "resource" | "name" | "namespace">,
): Promise<void> {
  const key = keyIn(namespace, { resource, name });
  await ifFound(session.calls.delete(resource, key, { propagationPolicy: "Foreground" }));
  for await (const found of followObject(session, resource, { ...key, signal: session.signal })) {
    if (!found) return;
  }
}

/** Deletes the project's objects, except objects in `kept` and objects that hold data. */
export async function pruneProjectObjects(
  session: Pick<Session, "calls" | "resources">,
  project: string,
  kept: readonly ManifestTarget[] = [],
): Promise<void> {
  const { calls, resources } = session;
  const idOf = ({ resource, namespace = "", name }: Omit<ManifestTarget, "object">): string =>
    [qualifiedResource(resource), namespace, name].join("/");
  const wanted = new Set(kept.map(idOf));
  const listed = resources.listableResources().filter((resource) => {
    const name = qualifiedResource(resource);
    // For example, the measured usage of a pod has the pod's labels, but cannot be deleted.
    const isDeletable = resource.verbs.includes("delete");
    return isDeletable && !DATA.includes(name) && !DERIVED.includes(name);
  });
  const removeRest = async (): Promise<void> => {
    for (let resource = listed.shift(); resource; resource = listed.shift()) {
      const { items } = await calls.list(resource, { labelSelector: `${OWN_LABEL}=${project}` });
      for (const { metadata } of items) {
        const { name, namespace = "", ownerReferences = [] } = metadata;
        const id = idOf({ resource, name, namespace, source: "", place: "" });
        if (wanted.has(id) || ownerReferences.length > 0) continue;
        const key = keyIn(namespace, { resource, name });
        await ifFound(calls.delete(resource, key, { propagationPolicy: "Background" }));
      }
    }
  };
  await Promise.all(Array.from({ length: LISTS_MAX }, removeRest));
}
