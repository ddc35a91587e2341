/** Determines from an object's status whether it is ready. Pure. */
import { isCustomResource, type KubeObject, qualifiedResource, type Resource } from "@sagong/api";
import type { Tree } from "@sagong/api/codec";
import type { DaemonSet, Deployment, ReplicaSet, StatefulSet } from "@sagong/api/gen/apps-v1";
import type { Endpoints, Pod } from "@sagong/api/gen/core-v1";
import { isRecord, stringOrEmpty } from "@sagong/base";
import { ObjectError } from "../object-error.ts";
import {
  daemonSetStatus,
  deploymentStatus,
  type RolloutStatus,
  statefulSetStatus,
} from "../rollout-status.ts";

export type Readiness =
  | { readonly state: "ready" }
  /** `why` is the end of a sentence: "0 of 2 pods are ready". */
  | { readonly state: "waiting"; readonly why: string }
  /** The object can never become ready in its current state. */
  | { readonly state: "failed"; readonly why: string };

const READY: Readiness = { state: "ready" };

/**
 * A resource with its `subresources` from discovery. They tell whether a custom resource has a
 * status.
 */
export interface ReadinessResource extends Resource {
  readonly subresources?: readonly string[];
}

export function readinessOf(resource: ReadinessResource, object: KubeObject): Readiness {
  // The resource determines the type of the object.
  switch (qualifiedResource(resource)) {
    case "pods":
      return podReadiness(object as Pod);
    case "deployments.apps":
      return rolloutReadiness(() => deploymentStatus(object as Deployment));
    case "statefulsets.apps":
      return rolloutReadiness(() => statefulSetStatus(object as StatefulSet));
    case "daemonsets.apps":
      return rolloutReadiness(() => daemonSetStatus(object as DaemonSet));
    case "replicasets.apps":
      return replicaSetReadiness(object as ReplicaSet);
    case "endpoints":
      return endpointsReadiness(object as Endpoints);
    case "jobs.batch":
      return conditionReadiness(object, "Complete");
    default:
      return isCustomResource(resource)
        ? customReadiness(resource, object)
        : conditionReadiness(object);
  }
}

function podReadiness({ spec, status }: Pod): Readiness {
  const { phase = "Pending", conditions = [], containerStatuses = [], message } = status ?? {};
  if (phase === "Failed" || phase === "Succeeded") {
    return { state: "failed", why: `it has ended (${phase})${message ? `: ${message}` : ""}` };
  }
  if (containerStatuses.some(({ state }) => state?.waiting?.reason === "CommandRequired")) {
    return { state: "failed", why: "it can never start" }; // A pod's command cannot be changed.
  }
  const [ready, scheduled] = ["Ready", "PodScheduled"].map((type) =>
    conditions.find((one) => one.type === type),
  );
  if (ready?.status === "True") return READY;
  if (phase === "Pending" && !scheduled && !spec?.nodeName)
    return { state: "waiting", why: "it is Pending: no scheduler has looked at it yet" };
  const why = scheduled?.status === "False" ? scheduled.message : ready?.message;
  return { state: "waiting", why: `it is ${phase}${why ? `: ${why}` : ""}` };
}

function replicaSetReadiness({ metadata, spec, status }: ReplicaSet): Readiness {
  const { replicas = 0, readyReplicas = 0, observedGeneration = 0 } = status ?? {};
  const wanted = spec?.replicas ?? 1;
  const isSeen = observedGeneration >= (metadata.generation ?? 0);
  if (isSeen && replicas === wanted && readyReplicas === wanted) return READY;
  return { state: "waiting", why: `${readyReplicas} of ${wanted} pods are ready` };
}

/** Readiness of a service: it needs at least one ready endpoint. */
function endpointsReadiness({ subsets = [] }: Endpoints): Readiness {
  if (subsets.some(({ addresses = [] }) => addresses.length > 0)) return READY;
  const waiting = subsets.reduce((sum, { notReadyAddresses = [] }) => {
    return sum + notReadyAddresses.length;
  }, 0);
  return {
    state: "waiting",
    why: waiting === 0 ? "it has no pods" : `none of its ${waiting} pods is ready`,
  };
}

/**
 * Follows the rules of kstatus (sigs.k8s.io/cli-utils pkg/kstatus) with one exception: a kind with
 * a status subresource must have a status. A missing status means that the controller has not
 * processed the object yet.
 */
function customReadiness({ subresources }: ReadinessResource, object: KubeObject): Readiness {
  const status = isRecord(object) && isRecord(object["status"]) ? object["status"] : undefined;
  if (!status) {
    if (!subresources?.includes("status")) return READY;
    const why = "it has no status: its controller has not seen it yet, or is not running";
    return { state: "waiting", why };
  }
  const observed = status["observedGeneration"];
  const { generation = 0 } = object.metadata;
  if (typeof observed === "number" && observed < generation) {
    return { state: "waiting", why: "its controller has not seen its last change yet" };
  }
  const conditions: readonly unknown[] = Array.isArray(status["conditions"])
    ? status["conditions"]
    : [];
  const isTrue = (name: string): Tree | undefined =>
    conditions.filter(isRecord).find(({ type, status: is }) => type === name && is === "True");
  const [stalled, reconciling] = [isTrue("Stalled"), isTrue("Reconciling")];
  if (stalled)
    return { state: "failed", why: `it is stalled: ${stringOrEmpty(stalled["message"])}` };
  if (reconciling) {
    const why = `its controller is working on it: ${stringOrEmpty(reconciling["message"])}`;
    return { state: "waiting", why };
  }
  return conditionReadiness(object);
}

/** Readiness according to a condition, for kinds that have one: Job, Node, custom resources. */
function conditionReadiness(object: KubeObject, expected?: string): Readiness {
  const status = isRecord(object) ? object["status"] : undefined;
  const found = isRecord(status) ? status["conditions"] : undefined;
  const conditions: readonly Tree[] = Array.isArray(found) ? found.filter(isRecord) : [];
  const failed = conditions.find(({ type, status: is }) => type === "Failed" && is === "True");
  if (failed) return { state: "failed", why: `it has failed: ${stringOrEmpty(failed["message"])}` };
  const telling = conditions.find(({ type }) => POSITIVE.includes(stringOrEmpty(type)));
  if (telling ? telling["status"] === "True" : expected === undefined) return READY;
  const message = stringOrEmpty(telling?.["message"]);
  const type = telling ? stringOrEmpty(telling["type"]) : expected;
  return {
    state: "waiting",
    why: `its condition ${type} is not True${message === "" ? "" : `: ${message}`}`,
  };
}

const POSITIVE = ["Ready", "Available", "Established", "Complete"];

function rolloutReadiness(statusOf: () => RolloutStatus): Readiness {
  try {
    const { isDone, why = "" } = statusOf();
    return isDone ? READY : { state: "waiting", why };
  } catch (error) {
    if (!(error instanceof ObjectError)) throw error;
    return { state: "failed", why: error.message };
  }
}
