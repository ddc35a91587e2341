/** Copies from a server the objects that its controllers, scheduler and admission work with. */
import { RESTART_ON_CHANGE } from "@sagong/addons/annotations";
import {
  type ApiError,
  CONFIG_MAPS,
  CRON_JOBS,
  CSI_DRIVERS,
  CSI_NODES,
  ENDPOINT_SLICES,
  ENDPOINTS,
  HORIZONTAL_POD_AUTOSCALERS,
  INGRESS_CLASSES,
  INGRESSES,
  NETWORK_POLICIES,
  SECRETS,
  type Stored,
  VOLUME_ATTACHMENTS,
  apiVersionOf,
  CONTROLLER_REVISIONS,
  DAEMON_SETS,
  DEPLOYMENTS,
  DEVICE_CLASSES,
  DEVICE_TAINT_RULES,
  isApiError,
  JOBS,
  type KubeObject,
  LIMIT_RANGES,
  NAMESPACES,
  NODES,
  type ObjectKey,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  POD_DISRUPTION_BUDGETS,
  PODS,
  PRIORITY_CLASSES,
  REPLICA_SETS,
  REPLICATION_CONTROLLERS,
  type Resource,
  RESOURCE_CLAIM_TEMPLATES,
  RESOURCE_CLAIMS,
  RESOURCE_QUOTAS,
  RESOURCE_SLICES,
  RUNTIME_CLASSES,
  SERVICE_ACCOUNTS,
  SERVICES,
  STATEFUL_SETS,
  STORAGE_CLASSES,
} from "@sagong/api";
import type { ValidatingAdmissionPolicy } from "@sagong/api/gen/admissionregistration-v1";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import {
  MUTATING_ADMISSION_POLICY,
  MUTATING_ADMISSION_POLICY_BINDING,
  SERVICE_CIDRS,
  VALIDATING_ADMISSION_POLICY,
  VALIDATING_ADMISSION_POLICY_BINDING,
} from "@sagong/api/kinds";
import type { SchedulerSettings } from "@sagong/scheduler/config";
import { readReply } from "../inquiry/inquiry.ts";
import type { InquirySession } from "../inquiry/inquiry-session.ts";
import { isForeignServer } from "../inquiry/is-foreign-server.ts";
import { withName } from "../why/object-index.ts";
import type { Question, Reply } from "../why/questions.ts";
import { WEBHOOK_CONFIGURATIONS } from "../references/webhook-resources.ts";
import { copyResources, OTHER_NAMESPACES } from "./copy-resources.ts";

export const POLICIES: readonly Resource[] = [
  VALIDATING_ADMISSION_POLICY,
  MUTATING_ADMISSION_POLICY,
];

export const COPIED: readonly Resource[] = [
  NODES,
  PODS,
  NAMESPACES,
  DEPLOYMENTS,
  REPLICA_SETS,
  REPLICATION_CONTROLLERS,
  STATEFUL_SETS,
  DAEMON_SETS,
  CONTROLLER_REVISIONS,
  JOBS,
  SERVICES,
  SERVICE_CIDRS,
  SERVICE_ACCOUNTS,
  POD_DISRUPTION_BUDGETS,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  STORAGE_CLASSES,
  PRIORITY_CLASSES,
  RUNTIME_CLASSES,
  RESOURCE_QUOTAS,
  LIMIT_RANGES,
  DEVICE_CLASSES,
  DEVICE_TAINT_RULES,
  RESOURCE_CLAIM_TEMPLATES,
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
  CRON_JOBS,
  HORIZONTAL_POD_AUTOSCALERS,
  CONFIG_MAPS,
  ENDPOINTS,
  ENDPOINT_SLICES,
  INGRESSES,
  INGRESS_CLASSES,
  NETWORK_POLICIES,
  CSI_DRIVERS,
  CSI_NODES,
  VOLUME_ATTACHMENTS,
  ...WEBHOOK_CONFIGURATIONS,
  ...POLICIES,
  VALIDATING_ADMISSION_POLICY_BINDING,
  MUTATING_ADMISSION_POLICY_BINDING,
];

export interface CopiedObjects {
  readonly resource: Resource;
  readonly items: readonly KubeObject[];
  /** The only namespaces in which the objects could be read. Default: all. */
  readonly namespaces?: readonly string[] | undefined;
}

/** Input for a fork. */
export interface ClusterCopy {
  readonly objects: readonly CopiedObjects[];
  /** Time of the copy. */
  readonly wallMs: number;
  /** Configuration of the cluster's scheduler, if it is known. */
  readonly scheduler?: SchedulerSettings | undefined;
  /** Resources to which the server denied access. */
  readonly unseen: readonly string[];
  /** Admission policies that were left out, because the copy lacks their parameters. */
  readonly omitted?: readonly string[];
  /** Reads data that the copy omits, such as the listeners of a pod, from the real cluster. */
  readonly read: (question: Question) => Promise<Reply>;
  /** Resources that the server has only in a version that a fork cannot use. */
  readonly incompatible?: readonly string[];
  /** All resources of the server. */
  readonly served?: readonly Resource[];
  /** Whether the server is not Sagong's, and so ignores Sagong's annotations. */
  readonly isForeign?: boolean;
  /** Copies resources that only some changes need. */
  readonly copyMore?: (resources: readonly Resource[]) => Promise<CopiedResources>;
  /** Resolves with the pod as the server would create it, or with the server's refusal. */
  readonly dryRun?: (pod: Pod) => Promise<Pod | ApiError>;
}

export type CopiedResources = Pick<ClusterCopy, "objects" | "unseen" | "incompatible">;

/**
 * Copies what the user may read. If a resource cannot be listed cluster-wide, it is read in
 * `namespaces` only. Rejects if no pods can be read.
 */
export async function copyCluster(
  session: InquirySession,
  namespaces: readonly string[] = [session.namespace],
): Promise<ClusterCopy> {
  const { clock, scheduler } = session;
  const calls = session.calls.withoutWarnings();
  const copyMore = (resources: readonly Resource[]): Promise<CopiedResources> =>
    copyResources({ ...session, calls }, resources, [...new Set(namespaces)]);
  const listed = await copyMore(COPIED);
  const unseen = new Set(listed.unseen);
  const copied = new Map(listed.objects.map(({ resource, items }) => [resource, items]));
  if (unseen.has(NODES.resource)) copied.set(NODES, placeholderNodes(copied.get(PODS) ?? []));
  if (unseen.has(NAMESPACES.resource)) {
    const used = [...copied.values()].flat().flatMap(({ metadata }) => metadata.namespace ?? []);
    const names = [...new Set([...namespaces, ...used])];
    copied.set(
      NAMESPACES,
      names.map((name) => ({ metadata: { name, uid: `stand-in-${name}` } })),
    );
  }
  const omitted = removePoliciesWithoutParameters(copied, unseen);
  if (listed.objects.some((one) => one.namespaces && isConfiguration(one.resource)))
    disableRestartsElsewhere(copied, namespaces);
  return {
    ...listed,
    objects: listed.objects.map((one) => ({ ...one, items: copied.get(one.resource) ?? [] })),
    omitted,
    scheduler,
    wallMs: clock.wallMs(),
    served: session.resources.listableResources(),
    isForeign: await isForeignServer(calls),
    read: (question) => readReply(session, question),
    copyMore,
    dryRun: (pod) =>
      calls.create(PODS, pod, { dryRun: true }).catch((error: unknown) => {
        if (isApiError(error)) return error;
        throw error;
      }),
  };
}

/** Rejects with the server's `ApiError` unless the copy has the node. */
export async function checkNode(
  { calls }: InquirySession,
  { objects }: ClusterCopy,
  name: string,
): Promise<void> {
  const nodes = objects.find(({ resource }) => resource === NODES)?.items ?? [];
  if (!nodes.some(({ metadata }) => metadata.name === name)) await calls.get(NODES, { name });
}

export function copiedItems<T extends KubeObject>(
  { objects }: Pick<ClusterCopy, "objects">,
  wanted: Resource<T>,
): readonly Stored<T>[] {
  const items = objects.find(({ resource }) => isSameResource(resource, wanted))?.items ?? [];
  return items as readonly Stored<T>[]; // The list contains objects of this resource.
}

export function copiedPods(copy: Pick<ClusterCopy, "objects">): readonly Stored<Pod>[] {
  return copiedItems(copy, PODS);
}

export function findCopied<T extends KubeObject>(
  copy: Pick<ClusterCopy, "objects">,
  resource: Resource<T>,
  { namespace, name }: ObjectKey,
): Stored<T> | undefined {
  return withName(copiedItems(copy, resource), name).find(
    ({ metadata }) => metadata.namespace === namespace,
  );
}

/** An object before the change. Undefined if it does not exist or may not be read. */
export async function readObject<T extends KubeObject>(
  copy: ClusterCopy,
  resource: Resource<T>,
  key: ObjectKey,
): Promise<T | undefined> {
  const copied = findCopied(copy, resource, key);
  if (copied) return copied;
  const reply = await copy.read({ kind: "object", resource, key });
  return reply.kind === "objects" ? (reply.items[0] as T | undefined) : undefined; // The reply has this type.
}

export function isSameResource(a: Resource, b: Resource): boolean {
  return a.resource === b.resource && a.group === b.group;
}

/** Whether the resource is that of config maps or of secrets. */
export function isConfiguration(resource: Resource): boolean {
  return isSameResource(resource, CONFIG_MAPS) || isSameResource(resource, SECRETS);
}

/** A policy may refuse every pod if its parameters are missing. Returns the removed policies. */
function removePoliciesWithoutParameters(
  copied: Map<Resource, readonly KubeObject[]>,
  unseen: ReadonlySet<string>,
): readonly string[] {
  const hasParameters = ({ spec }: ValidatingAdmissionPolicy): boolean =>
    !spec?.paramKind ||
    COPIED.some(
      (one) =>
        one.kind === spec.paramKind?.kind &&
        apiVersionOf(one) === spec.paramKind.apiVersion &&
        !unseen.has(one.resource) &&
        !unseen.has(OTHER_NAMESPACES),
    );
  return POLICIES.flatMap((resource) => {
    const all = copied.get(resource) ?? [];
    copied.set(resource, all.filter(hasParameters));
    return all
      .filter((one) => !hasParameters(one))
      .map(({ metadata }) => `${resource.kind.toLowerCase()}/${metadata.name}`);
  });
}

/** Workloads whose configuration was not copied would restart, because it seems to be gone. */
function disableRestartsElsewhere(
  copied: Map<Resource, readonly KubeObject[]>,
  namespaces: readonly string[],
): void {
  const disable = (object: KubeObject): KubeObject => {
    if (namespaces.includes(object.metadata.namespace ?? "")) return object;
    const { [RESTART_ON_CHANGE]: _restart, ...annotations } = object.metadata.annotations ?? {};
    return { ...object, metadata: { ...object.metadata, annotations } };
  };
  for (const resource of [DEPLOYMENTS, STATEFUL_SETS, DAEMON_SETS])
    copied.set(resource, (copied.get(resource) ?? []).map(disable));
}

/**
 * Builds stand-in nodes for a user who may not read nodes. There is one for each node that the
 * user's pods name.
 *
 * Each node is ready, and has the labels that its pods' selectors imply.
 */
function placeholderNodes(pods: readonly Pod[]): readonly Node[] {
  const labels = new Map<string, Readonly<Record<string, string>>>();
  for (const { spec } of pods) {
    if (spec?.nodeName)
      labels.set(spec.nodeName, { ...labels.get(spec.nodeName), ...spec.nodeSelector });
  }
  return [...labels].map(([name, known]) => ({
    metadata: { name, uid: `stand-in-${name}`, labels: known },
    status: { conditions: [{ type: "Ready", status: "True" }] },
  }));
}
