/**
 * Deploys the objects of a project. Other projects may run in the same cluster, so a label marks
 * the objects that `sagong dev` has created for this project. Only these objects are changed,
 * replaced and deleted. Exception: an unmarked object gets the project's settings if the project
 * also describes it.
 */
import { createHash } from "node:crypto";
import { statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { ifFound, isApiError, type KubeObject, qualifiedResource } from "@sagong/api";
import type { Job } from "@sagong/api/gen/batch-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import { loadSchema } from "@sagong/api/load-schema";
import { matchesLabels } from "@sagong/api/selectors";
import {
  applyManifest,
  discover,
  followObject,
  keyIn,
  type Manifest,
  type ManifestTarget,
  manifestTarget,
  type ServerResource,
} from "@sagong/client/objects";
import { CommandError } from "../objects/session/errors.js";
import type { Session } from "../objects/session/session.js";

/** Label of objects that `sagong dev` has created. Its value is the project. */
const OWN_LABEL = "sagong.dev/created-by";
const ID_LENGTH = 12;

/** Value of the label for a project, by its folder. */
export function projectLabel([path = "."]: readonly string[]): string {
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;
  const folder = resolve(isFolder ? path : dirname(path));
  const digest = createHash("sha256").update(folder).digest("hex");
  return `sagong-dev-${digest.slice(0, ID_LENGTH)}`;
}

/** Kinds that other kinds need before they can be created. */
const FIRST = ["Namespace", "CustomResourceDefinition"];
/** Resources whose objects hold data. These objects are never deleted. */
const DATA = ["persistentvolumeclaims", "namespaces"];
/**
 * Resources whose objects users do not create, or whose objects copy the labels of other objects
 * and are deleted with them.
 */
const DERIVED = [
  "componentstatuses",
  "endpoints",
  "endpointslices.discovery.k8s.io",
  "events",
  "events.events.k8s.io",
];

const WORKLOADS = [
  "deployments.apps",
  "statefulsets.apps",
  "daemonsets.apps",
  "jobs.batch",
  "pods",
];

/** A workload of the project. */
export interface App {
  readonly name: string;
  readonly namespace: string;
  readonly resource: ServerResource;
  readonly object: KubeObject;
  readonly hasPod: (pod: Pod) => boolean;
}

export interface DeployOptions {
  /** Result of `projectLabel()`. */
  readonly project: string;
  /** Whether Jobs and pods that have run to their end run again, like with `docker compose up`. */
  readonly runsAgain: boolean;
}

/** Applies all manifests, and deletes own objects that they no longer contain. */
export async function deploy(
  session: Session,
  manifests: readonly Manifest[],
  options: DeployOptions,
): Promise<readonly App[]> {
  const first = manifests.filter(({ kind }) => FIRST.includes(kind));
  const rest = manifests.filter(({ kind }) => !FIRST.includes(kind));
  for (const manifest of first) await applyOwn(session, manifestTarget(manifest, session), options);
  const resources = first.length > 0 ? await discover(session.calls) : session.resources;
  const current = { ...session, resources };
  const targets = rest.map((manifest) => manifestTarget(manifest, current));
  const apps: App[] = [];
  for (const target of targets) {
    const object = await applyOwn(current, target, options);
    if (WORKLOADS.includes(qualifiedResource(target.resource))) apps.push(appOf(target, object));
  }
  await removeOwn(current, options.project, targets);
  return apps;
}

function appOf({ resource, name, namespace = "" }: ManifestTarget, object: KubeObject): App {
  const { selector } = (object as { spec?: { selector?: LabelSelector } }).spec ?? {}; // Workloads have one, pods have none.
  return {
    name,
    namespace,
    resource,
    object,
    hasPod: ({ metadata }) =>
      metadata.namespace === namespace &&
      (selector ? matchesLabels(selector, metadata.labels ?? {}) : metadata.name === name),
  };
}

async function applyOwn(
  session: Session,
  target: ManifestTarget,
  { project, runsAgain }: DeployOptions,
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
  const options = {
    schema: loadSchema(),
    dryRun: "none",
    fieldManager: "sagong-dev",
    fieldValidation: "Strict",
  } as const;
  if (runsAgain && existing && isOwn && hasEnded(target, existing)) await remove(session, target);
  try {
    return (await applyManifest(session, marked, options)).object;
  } catch (error) {
    // Some fields cannot be changed, such as the template of a Job.
    if (!existing || !isOwn || isData || !isApiError(error, "Invalid")) throw error;
    await remove(session, target);
    return (await applyManifest(session, marked, options)).object;
  }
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

/** Deletes own objects except those in `kept` and those with data. */
export async function removeOwn(
  session: Pick<Session, "calls" | "resources">,
  project: string,
  kept: readonly ManifestTarget[] = [],
): Promise<void> {
  const { calls, resources } = session;
  const idOf = ({ resource, namespace = "", name }: Omit<ManifestTarget, "object">): string =>
    [qualifiedResource(resource), namespace, name].join("/");
  const wanted = new Set(kept.map(idOf));
  const listed = resources.listed().filter((resource) => {
    const name = qualifiedResource(resource);
    // For example, the measured usage of a pod has the pod's labels, but cannot be deleted.
    const isDeletable = resource.verbs.includes("delete");
    return isDeletable && !DATA.includes(name) && !DERIVED.includes(name);
  });
  await Promise.all(
    listed.map(async (resource) => {
      const { items } = await calls.list(resource, { labelSelector: `${OWN_LABEL}=${project}` });
      for (const { metadata } of items) {
        const { name = "", namespace = "", ownerReferences = [] } = metadata;
        const id = idOf({ resource, name, namespace, source: "", place: "" });
        if (wanted.has(id) || ownerReferences.length > 0) continue;
        const key = keyIn(namespace, { resource, name });
        await ifFound(calls.delete(resource, key, { propagationPolicy: "Background" }));
      }
    }),
  );
}
