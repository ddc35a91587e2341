/** Copies from a server all objects that influence its pods. */
import {
  type ApiError,
  CONTROLLER_REVISIONS,
  DAEMON_SETS,
  DEPLOYMENTS,
  DEVICE_CLASSES,
  isApiError,
  JOBS,
  type KubeObject,
  LIMIT_RANGES,
  NAMESPACES,
  NODES,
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
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { SERVICE_CIDRS } from "@sagong/api/kinds";
import type { SchedulerSettings } from "@sagong/scheduler/config";
import type { InquirySession } from "../inquiry/inquiry-session.js";
import { readReply } from "../inquiry/inquiry.js";
import type { Question, Reply } from "../why/facts.js";
import type { CopiedObjects } from "./cluster-fork.js";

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
  RESOURCE_CLAIM_TEMPLATES,
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
];

const OTHER_NAMESPACES = "objects of other namespaces";

/** Input for a fork. */
export interface ClusterCopy {
  readonly objects: readonly CopiedObjects[];
  /** Time of the copy. */
  readonly wallMs: number;
  /** Configuration of the cluster's scheduler, if it is known. */
  readonly scheduler?: SchedulerSettings | undefined;
  /** Resources to which the server denied access. */
  readonly unseen: readonly string[];
  /** Reads data that the copy omits, such as config maps and secrets, from the real cluster. */
  readonly read: (question: Question) => Promise<Reply>;
}

/**
 * Copies what the user may read. If a resource cannot be listed cluster-wide, it is read in
 * `namespaces` only. Rejects if no pods can be read.
 */
export async function copyCluster(
  session: InquirySession,
  namespaces: readonly string[] = [session.namespace],
): Promise<ClusterCopy> {
  const { clock, scheduler } = session;
  const unseen = new Set<string>();
  const copied = new Map<Resource, readonly KubeObject[]>();
  // One resource after the other, because each list may be large.
  for (const resource of COPIED) {
    const listed = await listReadable(session, resource, [...new Set(namespaces)]);
    if (listed.kind === "refused" && resource === PODS) throw listed.error;
    if (listed.kind === "refused") unseen.add(resource.resource);
    if (listed.kind === "some") unseen.add(OTHER_NAMESPACES);
    copied.set(resource, listed.kind === "refused" ? [] : listed.items);
  }
  if (unseen.has(NODES.resource)) copied.set(NODES, placeholderNodes(copied.get(PODS) ?? []));
  if (unseen.has(NAMESPACES.resource)) {
    const used = [...copied.values()].flat().flatMap(({ metadata }) => metadata.namespace ?? []);
    const names = [...new Set([...namespaces, ...used])];
    copied.set(
      NAMESPACES,
      names.map((name) => ({ metadata: { name, uid: `stand-in-${name}` } })),
    );
  }
  return {
    objects: [...copied].map(([resource, items]) => ({ resource, items })),
    scheduler,
    unseen: [...unseen],
    wallMs: clock.wallMs(),
    read: (question) => readReply(session, question),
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

type ListResult =
  | { readonly kind: "all" | "some"; readonly items: readonly KubeObject[] }
  | { readonly kind: "refused"; readonly error: ApiError };

async function listReadable(
  { calls }: InquirySession,
  resource: Resource,
  namespaces: readonly string[],
): Promise<ListResult> {
  const list = async (namespace?: string): Promise<ListResult> => {
    try {
      return { kind: "all", items: (await calls.list(resource, { namespace })).items };
    } catch (error) {
      if (!isApiError(error, "Forbidden", "NotFound")) throw error;
      return { kind: "refused", error };
    }
  };
  const whole = await list();
  if (whole.kind !== "refused" || !resource.namespaced) return whole;
  const parts = await Promise.all(namespaces.map(list));
  const items = parts.flatMap((part) => (part.kind === "refused" ? [] : part.items));
  return parts.find(({ kind }) => kind === "refused") ?? { kind: "some", items };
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
