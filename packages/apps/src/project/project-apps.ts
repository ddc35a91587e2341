/** The workloads of a project in the cluster, and their pods. */
import { SERVICE_REVISION } from "@sagong/addons/annotations";
import { type KubeObject, qualifiedResource } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import { matchesLabels } from "@sagong/api/selectors";
import type { ServerResource } from "@sagong/client/objects";
import type { Session } from "@sagong/client/session";
import { templateOf } from "./pod-template.ts";

/** Label of objects that `sagong dev` has created. Its value is the project's label. */
export const OWN_LABEL = "sagong.dev/created-by";
/** Label of the pods of `sagong dev run`. Its value is the project's label. */
export const ONE_OFF_LABEL = "sagong.dev/run-by";
/** Annotation on a workload or a one-off pod. It holds the service name from the compose file. */
export const SERVICE = "sagong.dev/service";

export const WORKLOADS: readonly string[] = [
  "deployments.apps",
  "statefulsets.apps",
  "daemonsets.apps",
  "jobs.batch",
  "pods",
];

/** A workload of the project. */
export interface App {
  readonly name: string;
  /** The name that the user knows: the name in the compose file, or else `name`. */
  readonly service: string;
  readonly isCompose: boolean;
  readonly namespace: string;
  readonly resource: ServerResource;
  readonly object: KubeObject;
  readonly hasPod: (pod: Pod) => boolean;
  /** Whether this pod of the workload stays, and is not about to be replaced. */
  readonly isCurrent: (pod: Pod) => boolean;
}

export function appOf(resource: ServerResource, object: KubeObject): App {
  const { name = "", namespace = "", annotations = {} } = object.metadata;
  const service = annotations[SERVICE];
  const { spec } = object as { spec?: { selector?: LabelSelector } }; // Workloads have one, pods have none.
  // The selector of a Job would change with each restart.
  const selector = service === undefined ? spec?.selector : { matchLabels: { app: name } };
  const revision = templateOf(object)?.metadata?.annotations?.[SERVICE_REVISION];
  return {
    name,
    service: service ?? name,
    isCompose: service !== undefined,
    namespace,
    resource,
    object,
    hasPod: ({ metadata }) =>
      metadata.namespace === namespace &&
      (selector ? matchesLabels(selector, metadata.labels ?? {}) : metadata.name === name),
    isCurrent: ({ metadata, status }) =>
      metadata.deletionTimestamp === undefined &&
      metadata.annotations?.[SERVICE_REVISION] === revision &&
      // A pod gets a replacement if its node has given up on it, for example when the cluster
      // stopped.
      !(service !== undefined && status?.phase === "Failed" && status.reason !== undefined),
  };
}

/** The workloads of the project with this label, sorted by service. */
export async function listApps(
  { calls, resources }: Pick<Session, "calls" | "resources">,
  label: string,
): Promise<readonly App[]> {
  const kinds = resources
    .listableResources()
    .filter((one) => WORKLOADS.includes(qualifiedResource(one)));
  const lists = kinds.map(async (resource) => {
    const { items } = await calls.list(resource, { labelSelector: `${OWN_LABEL}=${label}` });
    return items
      .filter(({ metadata }) => (metadata.ownerReferences ?? []).length === 0)
      .map((object) => appOf(resource, object));
  });
  return (await Promise.all(lists)).flat().toSorted((a, b) => a.service.localeCompare(b.service));
}

/** Whether the first container of a pod runs. */
export function isRunning({ spec, status }: Pod): boolean {
  const own = status?.containerStatuses?.find(({ name }) => name === spec?.containers[0]?.name);
  return own?.state?.running !== undefined;
}

/** Default of `--timeout`. */
export const TIMEOUT_MS = 300_000;
