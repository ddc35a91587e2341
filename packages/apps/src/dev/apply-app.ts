/**
 * Deploys the objects of a project. Other projects may run in the same cluster, so a label marks
 * the objects that `sagong dev` has created for this project. Only these objects are changed,
 * replaced and deleted. Exception: an unmarked object gets the project's settings if the project
 * also describes it.
 */
import { createHash } from "node:crypto";
import {
  isStopRequested,
  SERVICE_REVISION,
  serviceState,
  WAIT_FOR,
} from "@sagong/addons/annotations";
import { type KubeObject, PODS, qualifiedResource, type Resource } from "@sagong/api";
import type { Job } from "@sagong/api/gen/batch-v1";
import type { Pod, Service } from "@sagong/api/gen/core-v1";
import { configNames } from "@sagong/api/types";
import { escapeLine } from "@sagong/base";
import {
  dataKindOf,
  discover,
  keyIn,
  type Manifest,
  type ManifestTarget,
  manifestTarget,
} from "@sagong/client/objects";
import { CommandError, type Session } from "@sagong/client/session";
import { applyPlan, type PlanWriter } from "../project/apply-plan.ts";
import { findPlanLosses } from "../project/find-plan-losses.ts";
import { objectName, replicasOf } from "../project/object-kinds.ts";
import { handOverVolumes } from "../project/handover/hand-over-volumes.ts";
import { deletionOf, planProject, type PlanStep } from "../project/plan-project.ts";
import { templateOf, withTemplateAnnotations } from "../project/pod-template.ts";
import {
  type App,
  appOf,
  OWN_LABEL,
  SERVICE,
  TIMEOUT_MS,
  WORKLOADS,
} from "../project/project-apps.ts";
import { containerIdOf, sendRequest, waitForPods } from "./verbs/project-pods.ts";

export const DEV_WRITER: PlanWriter = {
  fieldManager: "sagong-dev",
  replacement: { propagationPolicy: "Foreground", ms: 0 },
  checkReplacement: async (session, step) => {
    const losses = await findPlanLosses(session, [step], DEV_WRITER);
    if (losses.length === 0) return;
    const name = objectName(step.object);
    throw new CommandError(
      `${name} cannot be changed, and its replacement would delete data: ${losses.join("; ")}. To go ahead: sagong delete ${name} -n ${step.target?.namespace ?? session.namespace}`,
    );
  },
};
const REVISION_LENGTH = 16;
/**
 * Number of concurrent list requests. Each needs a connection, and the handshake costs more than
 * the list.
 */
const LISTS_MAX = 2;

/** Kinds that other kinds need before they can be created. */
const FIRST = ["Namespace", "CustomResourceDefinition"];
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
  readonly say: (sentence: string) => void;
}

interface AppStep extends PlanStep {
  readonly target: ManifestTarget;
  /** Pods of a compose service that have ended, and are replaced. */
  readonly ended: readonly Pod[];
  /** Ended pods whose containers start again, and so keep their files. */
  readonly resumed: readonly Pod[];
}

/** Applies all manifests, and deletes the project's objects that they no longer contain. */
export async function deploy(
  given: Session,
  manifests: readonly Manifest[],
  options: DeployOptions,
): Promise<readonly App[]> {
  const first = manifests.filter(({ kind }) => FIRST.includes(kind));
  const rest = manifests.filter(({ kind }) => !FIRST.includes(kind));
  const foundations = first.map((manifest) => manifestTarget(manifest, given));
  await applyStage(given, foundations, options);
  const session = first.length > 0 ? { ...given, resources: await discover(given.calls) } : given;
  const targets = rest.map((manifest) => manifestTarget(manifest, session));
  await endOldWriters(session, targets, options);
  const ports = targets.filter((one) => publishesPorts(one, options));
  const others = targets.filter((one) => !ports.includes(one) && !serviceOf(one, options));
  const early = await applyStage(session, others, options);
  const services = targets.flatMap((one) => {
    const service = serviceOf(one, options);
    return service ? [markAsComposeService(one, service, early.objects)] : [];
  });
  // A container does not need the Service for its published ports, so it starts meanwhile.
  const late = await applyStage(session, [...services, ...ports], options);
  if (options.hasLeftovers) await pruneProjectObjects(session, options.project, targets);
  return [...early.apps, ...late.apps];
}

/** `DEV_WRITER` itself waits for the pods of an object that it replaces. */
function endOldWriters(
  session: Session,
  targets: readonly ManifestTarget[],
  { project, say }: DeployOptions,
): Promise<void> {
  const wanted = targets.map(({ object }) => object);
  const next = wanted.map((object): PlanStep => ({ action: "update", object }));
  const owner = { label: OWN_LABEL, value: project };
  return handOverVolumes(
    { wanted, next, later: [], owner, awaitsRuns: false },
    { session, writer: DEV_WRITER, say, timeoutMs: TIMEOUT_MS },
  );
}

async function applyStage(
  session: Session,
  targets: readonly ManifestTarget[],
  options: DeployOptions,
): Promise<{ readonly apps: readonly App[]; readonly objects: readonly KubeObject[] }> {
  const steps = await planProject(session, targets, {
    concurrency: 1,
    decide: (target, live) => planStep(session, target, live, options),
  });
  await warnOfLosses(session, steps);
  await resumePods(
    session,
    steps.flatMap(({ resumed }) => resumed),
  );
  const written = await applyPlan(session, steps.flatMap(withEndedPods), DEV_WRITER);
  const apps: App[] = [];
  for (const step of steps) {
    const { target, ended } = step;
    const service = serviceOf(target, options);
    let object = written.get(step);
    if (!object || !WORKLOADS.includes(qualifiedResource(target.resource))) continue;
    if (service && options.runsAgain(service)) object = await resetScale(session, target, object);
    const app = appOf(target.resource, object);
    const old = new Set(ended.map(({ metadata }) => metadata.uid));
    apps.push({ ...app, isCurrent: (pod) => app.isCurrent(pod) && !old.has(pod.metadata.uid) });
  }
  return { apps, objects: [...written.values()] };
}

/** The node applies the conditions of `depends_on` only to a new pod. */
function canResume(pod: Pod): boolean {
  const { metadata, status } = pod;
  const isLive = !metadata.deletionTimestamp && !isFinalPhase(status?.phase);
  return isLive && containerIdOf(pod) !== undefined && !metadata.annotations?.[WAIT_FOR];
}

/** Resolves when no pod shows its old end, which a new dependent would take for a failure. */
async function resumePods(session: Session, old: readonly Pod[]): Promise<void> {
  if (old.length === 0) return;
  const now = new Date(session.clock.wallMs()).toISOString();
  for (const pod of old) await sendRequest(session, pod, now);
  const ids = new Set(old.map(containerIdOf));
  const names = old.map(({ metadata }) => metadata.name).join(", ");
  await waitForPods(session, `${names} has not started`, (pods) =>
    pods.every(
      (pod) => !ids.has(containerIdOf(pod)) || pod.status?.containerStatuses?.[0]?.state?.waiting,
    ),
  );
}

/** A Job is replaced together with its pods. The other controllers replace a deleted pod. */
function withEndedPods(step: AppStep): readonly PlanStep[] {
  const ended = step.target.resource.resource === "jobs" ? [] : step.ended;
  const pods = ended.map(({ metadata }) => ({ apiVersion: "v1", kind: "Pod", metadata }));
  return [step, ...pods.map((object): PlanStep => ({ action: "delete", object }))];
}

function serviceOf(target: ManifestTarget, { services }: DeployOptions): string | undefined {
  return templateOf(target.object) && services.get(target.name);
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

async function planStep(
  session: Session,
  target: ManifestTarget,
  live: KubeObject | undefined,
  options: DeployOptions,
): Promise<AppStep> {
  const type = qualifiedResource(target.resource);
  const owner = live ? live.metadata.labels?.[OWN_LABEL] : options.project;
  const isData = keepsData(target.resource);
  if (owner !== undefined && owner !== options.project && !isData)
    throw new CommandError(
      `${type}/${target.name} belongs to another project that runs in this cluster: stop it, or use another --data-dir`,
    );
  const service = serviceOf(target, options);
  const runsAgain = options.runsAgain(service ?? target.name);
  const over = service && runsAgain ? await listEndedPods(session, target) : [];
  const resumed = type === "jobs.batch" ? [] : over.filter(canResume);
  const ended = over.filter((pod) => !resumed.includes(pod));
  if (owner !== options.project)
    return { action: "update", object: target.object, target, ended, resumed };
  const labels = { ...target.object.metadata.labels, [OWN_LABEL]: owner };
  const object = { ...target.object, metadata: { ...target.object.metadata, labels } };
  const step = { object, target: { ...target, object }, ended, resumed };
  if (!live) return { ...step, action: "create" };
  // A Job's status lags a moment behind its pod's status.
  const isOver = hasEnded(target, live) || (type === "jobs.batch" && ended.length > 0);
  if (runsAgain && isOver) return { ...step, action: "replace" };
  return { ...step, action: isData ? "update" : "force" };
}

async function listEndedPods(
  { calls }: Session,
  { resource, name, namespace, object }: ManifestTarget,
): Promise<readonly Pod[]> {
  const { isCurrent } = appOf(resource, object);
  const { items } = await calls.list(PODS, { namespace, labelSelector: `app=${name}` });
  const pods = items as readonly Pod[]; // The resource determines the type.
  return pods.filter(
    (pod) => isCurrent(pod) && (isStopRequested(pod) || serviceState(pod, []).kind === "exited"),
  );
}

/** Undoes manual scaling. Applying a manifest without `replicas` leaves their number unchanged. */
async function resetScale(
  { calls }: Session,
  { resource, name, namespace = "", object }: ManifestTarget,
  applied: KubeObject,
): Promise<KubeObject> {
  const [replicas, actual] = [object, applied].map(replicasOf);
  if (replicas === actual) return applied;
  const patch = { spec: { replicas } };
  return calls.patch(resource, keyIn(namespace, { resource, name }), { type: "merge", patch });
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

/** Deletes the project's objects, except objects in `kept` and objects that hold data. */
export async function pruneProjectObjects(
  session: Session,
  project: string,
  kept: readonly ManifestTarget[] = [],
): Promise<void> {
  const { calls, resources } = session;
  const idOf = ({ resource, namespace = "", name }: ManifestTarget): string =>
    [qualifiedResource(resource), namespace, name].join("/");
  const wanted = new Set(kept.map(idOf));
  const listed = resources.listableResources().filter((resource) => {
    const name = qualifiedResource(resource);
    // For example, the measured usage of a pod has the pod's labels, but cannot be deleted.
    const isDeletable = resource.verbs.includes("delete");
    return isDeletable && !keepsData(resource) && !DERIVED.includes(name);
  });
  const deletions: PlanStep[] = [];
  const findRest = async (): Promise<void> => {
    for (let resource = listed.shift(); resource; resource = listed.shift()) {
      const { items } = await calls.list(resource, { labelSelector: `${OWN_LABEL}=${project}` });
      for (const object of items) {
        const { name, namespace = "", ownerReferences = [] } = object.metadata;
        const target = { resource, name, namespace, object, source: "", place: "" };
        if (wanted.has(idOf(target)) || ownerReferences.length > 0) continue;
        deletions.push(deletionOf(target));
      }
    }
  };
  await Promise.all(Array.from({ length: LISTS_MAX }, findRest));
  await warnOfLosses(session, deletions);
  await applyPlan(session, deletions, DEV_WRITER);
}

/** Whether the objects of a resource hold data. These objects are never deleted. */
function keepsData(resource: Resource): boolean {
  return dataKindOf(resource) !== undefined || qualifiedResource(resource) === "namespaces";
}

/** A project's own policies and owners can delete data. */
async function warnOfLosses(session: Session, steps: readonly PlanStep[]): Promise<void> {
  for (const text of await findPlanLosses(session, steps, DEV_WRITER))
    session.io.err(`Warning: ${escapeLine(text)}.\n`);
}
