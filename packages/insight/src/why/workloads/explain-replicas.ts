/** Explains why a Deployment, ReplicaSet or StatefulSet has too few ready pods. Pure. */
import { REPLICA_SETS, type Stored } from "@sagong/api";
import type { Deployment, ReplicaSet, StatefulSet } from "@sagong/api/gen/apps-v1";
import type { Pod, ReplicationController } from "@sagong/api/gen/core-v1";
import { hasEnded, isReady, revisionOf } from "@sagong/api/types";
import { formatCount } from "@sagong/base";
import {
  withNamespace,
  type Answer,
  firstCause,
  nameOf,
  problemAnswer,
  healthyAnswer,
} from "../answer.ts";
import { explainFinalizers } from "../explain-deletion.ts";
import type { Facts } from "../facts.ts";
import { explainGoverningService } from "./governing-service.ts";
import { explainUnobservedGeneration } from "../unobserved-change.ts";
import { ordinalOf } from "../pods/pod-template.ts";
import { rolloutChange } from "../pods/recent-change.ts";
import {
  causesOrProgress,
  explainCreationFailure,
  explainFinished,
  explainReadyWorkload,
  podsOf,
  explainPodProblems,
  withoutReplacedPods,
} from "./owned-pods.ts";
import { asIntended } from "../remarks.ts";

export function explainDeployment(facts: Facts, deployment: Stored<Deployment>): Answer {
  const about = nameOf("deployment", deployment);
  const { spec, status } = deployment;
  const held = explainFinalizers(facts, { about, object: deployment });
  const unseen =
    held ??
    explainUnobservedGeneration(facts, {
      about,
      object: deployment,
      observed: status?.observedGeneration,
    });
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
    const sets = facts.owned(REPLICA_SETS, deployment);
    const pods = wanted === 0 ? [] : sets.flatMap((set) => replicasOf(facts, set));
    const own = spec?.paused
      ? [healthyAnswer(about, "is paused, and will not roll out changes")]
      : [];
    return explainReadyWorkload(facts, { about, text: readyText(wanted), pods, own });
  }
  if (spec?.paused && !isComplete) {
    const paused = problemAnswer(
      about,
      `is paused with ${updatedReplicas} of ${formatCount(wanted, "pod")} changed`,
      {
        field: "spec.paused",
        help: [`kubectl rollout resume ${withNamespace(about, deployment)}`],
      },
    );
    return availableReplicas >= wanted ? asIntended(facts, paused) : paused;
  }
  const owned = facts.owned(REPLICA_SETS, deployment);
  const finished = explainFinished(
    about,
    owned.flatMap((set) => replicasOf(facts, set)),
    wanted,
  );
  if (finished && updatedReplicas >= wanted) return finished;
  const causes = explainRolloutProblems(facts, owned);
  const isLate = conditions.some(({ reason }) => reason === "ProgressDeadlineExceeded");
  const late = isLate
    ? `, and its rollout has not moved for ${spec?.progressDeadlineSeconds ?? 600}s`
    : "";
  const text =
    isComplete || updatedReplicas === replicas
      ? `has ${state}`
      : `is rolling out: ${updatedReplicas} of ${wanted} changed, ${state}`;
  const change =
    isComplete || causes.some(namesChange) ? undefined : rolloutChange(facts, deployment);
  return problemAnswer(about, `${text}${late}`, {
    causes: change ? [...causes, change] : causes,
    ...(causes.length === 0 && !isLate && { isTransient: true }),
  });
}

/** The newest pods decide whether a rollout moves, so their lasting problems come first. */
function explainRolloutProblems(
  facts: Facts,
  sets: readonly Stored<ReplicaSet>[],
): readonly Answer[] {
  const isPassing = (answer: Answer): number => Number(firstCause(answer).isTransient ?? false);
  return sets
    .filter((set) => (set.spec?.replicas ?? 0) > 0 || (set.status?.replicas ?? 0) > 0)
    .toSorted((one, other) => Number(revisionOf(other)) - Number(revisionOf(one)))
    .map((set) => explainReplicaSet(facts, set))
    .filter(({ isWell }) => !isWell)
    .toSorted((one, other) => isPassing(one) - isPassing(other));
}

/** Whether an answer already blames a change or a deletion. The limit of a quota does not count. */
function namesChange({ about, change, causes = [] }: Answer): boolean {
  return (change !== undefined && !about.startsWith("resourcequota/")) || causes.some(namesChange);
}

export function explainReplicaSet(
  facts: Facts,
  set: Stored<ReplicaSet> | Stored<ReplicationController>,
  kind = "replicaset",
): Answer {
  const about = nameOf(kind, set);
  const unseen =
    explainFinalizers(facts, { about, object: set }) ??
    explainUnobservedGeneration(facts, {
      about,
      object: set,
      observed: set.status?.observedGeneration,
    });
  if (unseen) return unseen;
  const wanted = set.spec?.replicas ?? 1;
  const pods = replicasOf(facts, set);
  const ready = pods.filter(isReady).length;
  if (ready === wanted && pods.length === wanted)
    return explainReadyWorkload(facts, { about, text: readyText(wanted), pods });
  const finished = explainFinished(about, pods, wanted);
  if (finished) return finished;
  const missing = wanted - pods.length;
  const text =
    missing > 0
      ? `has ${pods.length} of ${formatCount(wanted, "pod")}, ${ready} ready`
      : `has ${ready} of ${formatCount(wanted, "pod")} ready`;
  const refused = missing > 0 ? explainCreationFailure(facts, set, about) : [];
  return problemAnswer(
    about,
    text,
    causesOrProgress([...refused, ...explainPodProblems(facts, pods)]),
  );
}

/**
 * Explains a StatefulSet. Its pods start in order, so the first unready one delays all later ones.
 */
export function explainStatefulSet(facts: Facts, set: Stored<StatefulSet>): Answer {
  const about = nameOf("statefulset", set);
  const unseen =
    explainFinalizers(facts, { about, object: set }) ??
    explainUnobservedGeneration(facts, {
      about,
      object: set,
      observed: set.status?.observedGeneration,
    });
  if (unseen) return unseen;
  const wanted = set.spec?.replicas ?? 1;
  const start = set.spec?.ordinals?.start ?? 0;
  const pods = podsOf(facts, set)
    .filter((pod) => ordinalOf(pod) >= start && ordinalOf(pod) < start + wanted) // The others are being removed.
    .toSorted((a, b) => ordinalOf(a) - ordinalOf(b));
  const ready = pods.filter(isReady).length;
  const { updateRevision, currentRevision, updatedReplicas = 0 } = set.status ?? {};
  if (ready === wanted && (updateRevision === currentRevision || updatedReplicas >= wanted)) {
    const own = explainGoverningService(facts, set);
    return explainReadyWorkload(facts, { about, text: readyText(wanted), pods, own });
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
    const text = "has pods of an older template, which change when they are deleted";
    return asIntended(facts, problemAnswer(about, text, { field: "spec.updateStrategy.type" }));
  }
  const partition = set.spec?.updateStrategy?.rollingUpdate?.partition ?? 0;
  if (ready === wanted && partition > 0 && updatedReplicas >= wanted - partition) {
    const partial = problemAnswer(
      about,
      `has updated ${updatedReplicas} of ${formatCount(wanted, "pod")}: its partition keeps the others at the older template`,
      {
        field: "spec.updateStrategy.rollingUpdate.partition",
        help: ["to update all pods, set the partition to 0"],
      },
    );
    return asIntended(facts, partial);
  }
  const governing = explainGoverningService(facts, set).filter(({ isWell }) => !isWell);
  return problemAnswer(about, `has ${ready} of ${formatCount(wanted, "pod")} ready${next}`, {
    ...(next === "" ? {} : { field: "spec.podManagementPolicy" }),
    ...causesOrProgress([...refused, ...explainPodProblems(facts, pods), ...governing]),
  });
}

/**
 * Pods that count as replicas. A deleted or evicted pod does not count once it is replaced or no
 * longer needed.
 */
function replicasOf(facts: Facts, set: ReplicaSet | ReplicationController): readonly Stored<Pod>[] {
  const pods = podsOf(facts, set).filter(
    ({ metadata }) => metadata.deletionTimestamp === undefined,
  );
  const active = pods.filter((pod) => !hasEnded(pod));
  return active.filter(isReady).length >= (set.spec?.replicas ?? 1)
    ? active
    : withoutReplacedPods(pods);
}

function readyText(wanted: number): string {
  return wanted === 0
    ? "has no pods, as specified"
    : `has ${wanted === 1 ? "its pod" : `all ${wanted} pods`} ready`;
}
