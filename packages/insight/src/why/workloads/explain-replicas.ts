/** Explains why a Deployment, ReplicaSet or StatefulSet has too few ready pods. Pure. */
import { DEPLOYMENTS, type KubeObject, REPLICA_SETS, type Stored } from "@sagong/api";
import type { Deployment, ReplicaSet, StatefulSet } from "@sagong/api/gen/apps-v1";
import type { Pod, ReplicationController } from "@sagong/api/gen/core-v1";
import { isReady } from "@sagong/api/types";
import { formatCount } from "@sagong/base";
import { withNamespace, type Answer, nameOf, problemAnswer, healthyAnswer } from "../answer.js";
import { explainFinalizers } from "../explain-deletion.js";
import type { Facts } from "../facts.js";
import { withMissingImages } from "../pods/missing-image.js";
import { ordinalOf } from "../pods/pod-template.js";
import { rolloutChange } from "../pods/recent-change.js";
import {
  explainCreationFailure,
  explainFinished,
  filterOwnedBy,
  podsOf,
  explainPodProblems,
} from "./owned-pods.js";

export function explainDeployment(facts: Facts, deployment: Stored<Deployment>): Answer {
  const about = nameOf("deployment", deployment);
  const { spec, status } = deployment;
  const held = explainFinalizers(facts, { about, object: deployment });
  const unseen = held ?? explainUnobservedGeneration(about, deployment, status?.observedGeneration);
  if (unseen) return unseen;
  const wanted = spec?.replicas ?? 1;
  const {
    availableReplicas = 0,
    updatedReplicas = 0,
    replicas = 0,
    conditions = [],
  } = status ?? {};
  const isComplete = updatedReplicas >= wanted && replicas === updatedReplicas;
  const state = `${availableReplicas} of ${formatCount(wanted, "pod")} available`;
  if (isComplete && availableReplicas >= wanted) {
    const sets = filterOwnedBy(
      facts.list(REPLICA_SETS, deployment.metadata.namespace) ?? [],
      deployment,
    );
    return explainReady(facts, {
      about,
      wanted,
      pods: sets.flatMap((set) => replicasOf(facts, set)),
    });
  }
  if (spec?.paused && !isComplete) {
    return problemAnswer(
      about,
      `is paused with ${updatedReplicas} of ${formatCount(wanted, "pod")} changed`,
      {
        field: "spec.paused",
        help: [`kubectl rollout resume ${withNamespace(about, deployment)}`],
      },
    );
  }
  const owned = filterOwnedBy(
    facts.list(REPLICA_SETS, deployment.metadata.namespace) ?? [],
    deployment,
  );
  const finished = explainFinished(
    about,
    owned.flatMap((set) => replicasOf(facts, set)),
    wanted,
  );
  if (finished && updatedReplicas >= wanted) return finished;
  const causes = owned
    .filter((set) => (set.spec?.replicas ?? 0) > 0 || (set.status?.replicas ?? 0) > 0)
    .map((set) => explainReplicaSet(facts, set))
    .filter(({ isWell }) => !isWell);
  const isLate = conditions.some(({ reason }) => reason === "ProgressDeadlineExceeded");
  const late = isLate
    ? `, and its rollout has not moved for ${spec?.progressDeadlineSeconds ?? 600}s`
    : "";
  const text =
    isComplete || updatedReplicas === replicas
      ? `has ${state}`
      : `is rolling out: ${updatedReplicas} of ${wanted} changed, ${state}`;
  const { namespace, name } = deployment.metadata;
  const change = isComplete
    ? undefined
    : rolloutChange(facts, { about, resource: DEPLOYMENTS, key: { namespace, name } });
  const isNamed = causes.some((cause) => mentionsChange(cause, change?.change));
  return problemAnswer(about, `${text}${late}`, {
    causes: change && !isNamed ? [...causes, change] : causes,
  });
}

/** Whether an answer or one of its causes already names the change. */
function mentionsChange({ change, causes = [] }: Answer, wanted: Answer["change"]): boolean {
  return (
    (change !== undefined && change.revision === wanted?.revision) ||
    causes.some((cause) => mentionsChange(cause, wanted))
  );
}

export function explainReplicaSet(
  facts: Facts,
  set: Stored<ReplicaSet> | Stored<ReplicationController>,
  kind = "replicaset",
): Answer {
  const about = nameOf(kind, set);
  const unseen =
    explainFinalizers(facts, { about, object: set }) ??
    explainUnobservedGeneration(about, set, set.status?.observedGeneration);
  if (unseen) return unseen;
  const wanted = set.spec?.replicas ?? 1;
  const pods = replicasOf(facts, set);
  const ready = pods.filter(isReady).length;
  if (ready === wanted && pods.length === wanted)
    return explainReady(facts, { about, wanted, pods });
  const finished = explainFinished(about, pods, wanted);
  if (finished) return finished;
  const missing = wanted - pods.length;
  const text =
    missing > 0
      ? `has ${pods.length} of ${formatCount(wanted, "pod")}, ${ready} ready`
      : `has ${ready} of ${formatCount(wanted, "pod")} ready`;
  const refused = missing > 0 ? explainCreationFailure(facts, set, about) : [];
  return problemAnswer(about, text, {
    causes: [...refused, ...explainPodProblems(facts, pods)],
  });
}

/**
 * Explains a StatefulSet. Its pods start in order, so the first unready one delays all later ones.
 */
export function explainStatefulSet(facts: Facts, set: Stored<StatefulSet>): Answer {
  const about = nameOf("statefulset", set);
  const unseen =
    explainFinalizers(facts, { about, object: set }) ??
    explainUnobservedGeneration(about, set, set.status?.observedGeneration);
  if (unseen) return unseen;
  const wanted = set.spec?.replicas ?? 1;
  const start = set.spec?.ordinals?.start ?? 0;
  const pods = podsOf(facts, set)
    .filter((pod) => ordinalOf(pod) >= start && ordinalOf(pod) < start + wanted) // The others are being removed.
    .toSorted((a, b) => ordinalOf(a) - ordinalOf(b));
  const ready = pods.filter(isReady).length;
  const { updateRevision, currentRevision } = set.status ?? {};
  if (ready === wanted && updateRevision === currentRevision) {
    return explainReady(facts, { about, wanted, pods });
  }
  const finished = explainFinished(about, pods, wanted);
  if (finished) return finished;
  const isOrdered = set.spec?.podManagementPolicy !== "Parallel";
  const first = pods.find((pod) => !isReady(pod));
  const waiting = wanted - pods.length;
  const next =
    isOrdered && first && waiting > 0
      ? `; ${waiting} more ${waiting === 1 ? "waits" : "wait"} for pod/${first.metadata.name}`
      : "";
  const refused = waiting > 0 && !first ? explainCreationFailure(facts, set, about) : [];
  if (ready === wanted && set.spec?.updateStrategy?.type === "OnDelete") {
    return problemAnswer(
      about,
      "has pods of an older template, which change when they are deleted",
      {
        field: "spec.updateStrategy.type",
      },
    );
  }
  return problemAnswer(about, `has ${ready} of ${formatCount(wanted, "pod")} ready${next}`, {
    ...(next === "" ? {} : { field: "spec.podManagementPolicy" }),
    causes: [...refused, ...explainPodProblems(facts, pods)],
  });
}

/**
 * Pods that count as replicas. A deleted pod does not count, because it is already replaced or no
 * longer needed.
 */
function replicasOf(facts: Facts, set: KubeObject): readonly Stored<Pod>[] {
  return podsOf(facts, set).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
}

/** Explains that the controller has not processed the last change yet. */
export function explainUnobservedGeneration(
  about: string,
  { metadata }: KubeObject,
  observed: number | undefined,
): Answer | undefined {
  if ((metadata.generation ?? 0) <= (observed ?? 0)) return undefined;
  return problemAnswer(about, "has a change that no controller has processed yet", {
    field: "status.observedGeneration",
    help: ["check that the controller manager is running (in Sagong: sagong controller-manager)"],
  });
}

/** Explains a workload whose pods are all ready. Crashing pods may be ready between two crashes. */
function explainReady(
  facts: Facts,
  of: { readonly about: string; readonly wanted: number; readonly pods: readonly Stored<Pod>[] },
): Answer {
  const { about, wanted, pods } = of;
  const causes = wanted === 0 ? [] : explainPodProblems(facts, pods);
  if (causes.length === 0)
    return withMissingImages(facts, healthyAnswer(about, readyText(wanted)), pods);
  const problem = wanted === 1 ? "it does not stay ready" : "they do not stay ready";
  return problemAnswer(about, `${readyText(wanted)} at this moment, but ${problem}`, { causes });
}

function readyText(wanted: number): string {
  return wanted === 0
    ? "has no pods, as specified"
    : `has ${wanted === 1 ? "its pod" : `all ${wanted} pods`} ready`;
}
