/**
 * Deploys the objects of a project. Other projects may run in the same cluster, so a label marks
 * the objects that `sagong dev` has created for this project. Only these objects are changed,
 * replaced and deleted. Exception: an unmarked object gets the project's settings if the project
 * also describes it.
 */
import { createHash } from "node:crypto";
import {
  isStopRequested,
  parseWaitFor,
  resumeRequest,
  type Resumption,
  runRequestOf,
  resumptionOf,
  SERVICE_REVISION,
  serviceState,
  WAIT_FOR,
} from "@sagong/addons/annotations";
import {
  CONFIG_MAPS,
  type KubeObject,
  PODS,
  qualifiedResource,
  type Resource,
  SECRETS,
} from "@sagong/api";
import type { Pod, PodTemplateSpec, Service } from "@sagong/api/gen/core-v1";
import { configNames, hasEnded } from "@sagong/api/types";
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
import { isFinished, objectName, replicasOf } from "../project/object-kinds.ts";
import { handOverVolumes } from "../project/handover/hand-over-volumes.ts";
import { deletionOf, planProject, type PlanStep } from "../project/plan-project.ts";
import { templateOf, withTemplateAnnotations } from "../project/pod-template.ts";
import {
  type App,
  appOf,
  listApps,
  OWN_LABEL,
  SERVICE,
  TIMEOUT_MS,
  WORKLOADS,
} from "../project/project-apps.ts";
import { containerIdOf, currentPods, listPods, sendRequest } from "./verbs/project-pods.ts";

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

export interface KeptObject extends Pick<ManifestTarget, "name" | "namespace"> {
  readonly resource: Resource;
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
  const [apps, pods] = await Promise.all([listApps(session, options.project), listPods(session)]);
  const deployed = targets.filter(({ object }) => templateOf(object)).map(({ name }) => name);
  // The stopped services that this deployment lacks keep their files until `down`.
  const stopped = apps.filter(
    (app) =>
      options.hasLeftovers &&
      !deployed.includes(app.name) &&
      currentPods(app, pods).some(isStopRequested),
  );
  await endOldWriters(session, targets, stopped, options);
  const ports = targets.filter((one) => publishesPorts(one, options));
  const others = targets.filter((one) => !ports.includes(one) && !serviceOf(one, options));
  const early = await applyStage(session, others, options);
  const services = targets.flatMap((one) => {
    const service = serviceOf(one, options);
    if (!service) return [];
    const app = apps.find(({ name }) => name === one.name);
    const kept = app && canKeepPods(app, currentPods(app, pods), one, apps) ? app : undefined;
    return [markAsComposeService(one, service, early.objects, kept)];
  });
  // A container does not need the Service for its published ports, so it starts meanwhile.
  const orders = new Map(
    targets.flatMap((one) =>
      serviceOf(one, options) ? [[one.name, orderOf(templateOf(one.object))]] : [],
    ),
  );
  const late = await applyStage(session, [...services, ...ports], options, orders);
  const kept = [...targets, ...stopped.flatMap(withConfigs)];
  if (options.hasLeftovers) await pruneProjectObjects(session, options.project, kept);
  return [...early.apps, ...late.apps];
}

function orderOf(pod: Pick<PodTemplateSpec, "metadata"> | undefined): string | undefined {
  return pod?.metadata?.annotations?.[WAIT_FOR];
}

/**
 * Whether a service's containers can stay although its dependencies differ, as with `--no-deps`. A
 * stopped pod gets the new ones when it is resumed. Later pods wait for the old ones, so these must exist.
 */
function canKeepPods(
  app: App,
  pods: readonly Pod[],
  wanted: ManifestTarget,
  apps: readonly App[],
): boolean {
  const order = orderOf(templateOf(wanted.object));
  const canStay = (pod: Pod): boolean =>
    canResume(pod) && (isStopRequested(pod) || orderOf(pod) === order);
  const awaited = parseWaitFor(orderOf(templateOf(app.object)) ?? "");
  return (
    app.object.kind !== "Job" &&
    pods.length > 0 &&
    pods.every(canStay) &&
    awaited.every(({ name }) => apps.some((one) => one.name === name))
  );
}

/** A Secret or ConfigMap that is created again would replace the service's pods. */
export function withConfigs({ resource, name, namespace, object }: App): readonly KeptObject[] {
  const { configMaps, secrets } = configNames(templateOf(object) ?? {});
  return [
    { resource, name, namespace },
    ...configMaps.map((one) => ({ resource: CONFIG_MAPS, name: one, namespace })),
    ...secrets.map((one) => ({ resource: SECRETS, name: one, namespace })),
  ];
}

/** `DEV_WRITER` itself waits for the pods of an object that it replaces. */
function endOldWriters(
  session: Session,
  targets: readonly ManifestTarget[],
  stopped: readonly App[],
  { project, say }: DeployOptions,
): Promise<void> {
  const wanted = [...targets, ...stopped].map(({ object }) => object);
  const next = targets.map(({ object }): PlanStep => ({ action: "update", object }));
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
  orders: ReadonlyMap<string, string | undefined> = new Map(),
): Promise<{ readonly apps: readonly App[]; readonly objects: readonly KubeObject[] }> {
  const steps = await planProject(session, targets, {
    concurrency: 1,
    decide: (target, live) => planStep(session, target, live, options),
  });
  await warnOfLosses(session, steps);
  const resumed = steps.flatMap(({ resumed: pods, target }) =>
    pods.map((pod) => ({ pod, order: orders.get(target.name) })),
  );
  const sinceMs = session.clock.wallMs();
  const resume = (
    { pod, order }: (typeof resumed)[number],
    step: Resumption["step"],
  ): Promise<void> =>
    sendRequest(session, pod, resumeRequest(pod, { step, sinceMs }), { [WAIT_FOR]: order ?? null });
  // No pod may go by the last run of a dependency. So stopped pods are marked before new pods exist,
  // and begin to wait only after the ended jobs are replaced.
  for (const one of resumed) await resume(one, one.order ? "hold" : "start");
  const written = await applyPlan(session, steps.flatMap(withEndedPods), DEV_WRITER);
  for (const one of resumed) if (one.order) await resume(one, "wait");
  const apps: App[] = [];
  for (const step of steps) {
    const { target, ended } = step;
    const service = serviceOf(target, options);
    let object = written.get(step);
    if (!object || !WORKLOADS.includes(qualifiedResource(target.resource))) continue;
    if (service && options.runsAgain(service)) object = await resetScale(session, target, object);
    const app = appOf(target.resource, object);
    const old = new Set(ended.map(({ metadata }) => metadata.uid));
    const oldRuns = new Set(step.resumed.map(runOf));
    // A watch may still show a resumed pod without its request.
    const isOld = (pod: Pod): boolean => old.has(pod.metadata.uid) || oldRuns.has(runOf(pod));
    apps.push({ ...app, isCurrent: (pod) => app.isCurrent(pod) && !isOld(pod) });
  }
  return { apps, objects: [...written.values()] };
}

const runOf = (pod: Pod): string => `${containerIdOf(pod)} ${runRequestOf(pod)}`;

function canResume(pod: Pod): boolean {
  return !hasEnded(pod) && containerIdOf(pod) !== undefined;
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
 * one. The workload `kept` keeps its template if only its dependencies differ.
 */
function markAsComposeService(
  target: ManifestTarget,
  service: string,
  applied: readonly KubeObject[],
  kept: App | undefined,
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
  const settings = templateOf(withTemplateAnnotations(object, { [WAIT_FOR]: undefined }));
  const text = JSON.stringify([settings, versions.toSorted()]);
  const revisionOf = (order = ""): string =>
    createHash("sha256")
      .update(text + order)
      .digest("hex")
      .slice(0, REVISION_LENGTH);
  const old = (kept && templateOf(kept.object)?.metadata?.annotations) ?? {};
  const order =
    revisionOf(old[WAIT_FOR]) === old[SERVICE_REVISION] ? old[WAIT_FOR] : orderOf(template);
  const marks = { [WAIT_FOR]: order, [SERVICE_REVISION]: revisionOf(order) };
  const annotations = { ...object.metadata.annotations, [SERVICE]: service };
  const named = { ...object, metadata: { ...object.metadata, annotations } };
  return { ...target, object: withTemplateAnnotations(named, marks) };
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
  const isOver = isFinished(live) || (type === "jobs.batch" && ended.length > 0);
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
    (pod) =>
      isCurrent(pod) &&
      (isStopRequested(pod) || resumptionOf(pod) || serviceState(pod, []).kind === "exited"),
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

/** Deletes the project's objects, except objects in `kept` and objects that hold data. */
export async function pruneProjectObjects(
  session: Session,
  project: string,
  kept: readonly KeptObject[] = [],
): Promise<void> {
  const { calls, resources } = session;
  const idOf = ({ resource, namespace = "", name }: KeptObject): string =>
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
