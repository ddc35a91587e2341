/** Plans a drain, like `kubectl drain --ignore-daemonsets --force`. Only the listed pods are evicted. */
import { ifFound, isApiError, keyOf, NODES, PODS, type Stored } from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { hasEnded, MIRROR_ANNOTATION } from "@sagong/api/types";
import { type ApiCalls, ObjectError } from "@sagong/client/objects";
import { chainChanges, copyCluster, drain, predictChange } from "@sagong/insight/fork";
import type { ObjectsIntent } from "../../protocol/actions.ts";
import type { Plan, PlannedStep, Planning } from "./plan.ts";
import { planObjectAction } from "./plan-object-action.ts";

export async function planDrain(intent: ObjectsIntent, planning: Planning): Promise<Plan> {
  const { session } = planning;
  const { steps } = await planObjectAction({ ...intent, kind: "cordon" }, planning);
  const nodes = intent.places.map(({ name }) => name);
  const lists = await Promise.all(
    nodes.map((name) => session.calls.list(PODS, { fieldSelector: `spec.nodeName=${name}` })),
  );
  // The resource determines the type.
  const pods = lists.flatMap(({ items }) => items as readonly Stored<Pod>[]).filter(mustLeave);
  const evictions = pods.map((pod): PlannedStep => ({
    action: "evict",
    about: `pod/${pod.metadata.name}`,
    namespace: pod.metadata.namespace,
    changes: [],
    basis: pod.metadata.uid,
    write: ({ calls }) => evict(pod, calls).then((waiting) => ({ waiting })),
  }));
  return {
    steps: [...steps, ...evictions],
    refusal: steps.some(({ fault }) => fault) ? "a node cannot be cordoned" : undefined,
    predict: async () => {
      const change = chainChanges(nodes.map((name) => drain(name)));
      const outcome = await predictChange(await copyCluster(session), change);
      // A drain cordons its node on purpose.
      const breaks = outcome.breaks.filter(
        ({ about, field }) => !about.startsWith("node/") || field !== "spec.unschedulable",
      );
      return { ...outcome, breaks };
    },
  };
}

/** Pods of daemon sets and static pods would come back at once. */
function mustLeave(pod: Pod): boolean {
  const { ownerReferences = [], annotations = {} } = pod.metadata;
  const isDaemon = ownerReferences.some(({ kind }) => kind === "DaemonSet");
  return !isDaemon && annotations[MIRROR_ANNOTATION] === undefined && !hasEnded(pod);
}

/**
 * Resolves with the state of the pod, or with undefined if it is gone. The API server refuses
 * evictions that a disruption budget does not allow.
 */
async function evict(pod: Stored<Pod>, calls: ApiCalls): Promise<string | undefined> {
  const { name, namespace, uid } = pod.metadata;
  const now = await ifFound(calls.get(PODS, keyOf(pod)));
  if (now?.metadata.uid !== uid) return undefined;
  if (now.metadata.deletionTimestamp !== undefined) return "is stopping";
  const node: Node = await calls.get(NODES, { name: pod.spec?.nodeName ?? "" });
  if (!node.spec?.unschedulable) throw new ObjectError("its node is not cordoned");
  try {
    await calls.json({
      method: "POST",
      path: `/api/v1/namespaces/${namespace}/pods/${name}/eviction`,
      body: {
        apiVersion: "policy/v1",
        kind: "Eviction",
        metadata: { name, namespace },
        // A stateful set may have created a pod with the same name on another node.
        deleteOptions: { preconditions: { uid } },
      },
    });
    return "is stopping";
  } catch (error) {
    if (isApiError(error, "NotFound")) return undefined;
    if (!isApiError(error)) throw error;
    if (isApiError(error, "Forbidden") && error.details?.causes === undefined) throw error;
    return `must wait: ${error.details?.causes?.[0]?.message ?? error.message}`;
  }
}
