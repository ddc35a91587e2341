/**
 * Predicts the effects of a change. A fork runs until it is stable, is changed, and runs until it is
 * stable again.
 */
import {
  JOBS,
  keyOf,
  type KubeObject,
  NODES,
  type ObjectKey,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  POD_DISRUPTION_BUDGETS,
  PODS,
  type Resource,
  type Stored,
} from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { PodDisruptionBudget } from "@sagong/api/gen/policy-v1";
import { hasEnded } from "@sagong/api/types";
import type { PodInfo } from "@sagong/scheduler/framework";
import { type Answer, nameOf } from "../why/answer.ts";
import { mergeSimilarAnswers } from "../why/similar-answers.ts";
import { ClusterFork } from "./cluster-fork.ts";
import { type ClusterCopy, copiedPods } from "./copy-cluster.ts";
import { explainDeletedData, readDataState } from "./deleted-data.ts";
import { FailingContainers } from "./failing-containers.ts";
import { ForkExplainer } from "./fork-explainer.ts";
import { explainLostData } from "./lost-data.ts";
import { changesRights, explainLostRights, readRights } from "./lost-rights.ts";
import { type NarrowCopy, narrowCopy } from "./narrow-copy.ts";
import { newRefusals, tryNextPods } from "./next-pods.ts";
import { type NodeOutcome, nodeOutcomes } from "./outcome/node-outcome.ts";
import { PodChanges } from "./outcome/pod-changes.ts";
import { podInfosOf } from "./outcome/pod-infos.ts";
import {
  compareProblems,
  type ProblemChanges,
  withKnownCauses,
} from "./outcome/problem-changes.ts";
import type { Workload } from "./outcome/workload.ts";
import {
  isReady,
  ownerOf,
  type WorkloadOutcome,
  type WorkloadsBeforeAndAfter,
  workloadOutcomes,
} from "./outcome/workload-outcome.ts";
import { ServerAdmission } from "./server-admission.ts";
import { findUnpredicted } from "./unpredicted.ts";
import { workloadsOf } from "./workloads.ts";

export interface Outcome extends ProblemChanges {
  /** Reasons why the change could not be applied completely. */
  readonly blocked: readonly Answer[];
  readonly workloads: readonly WorkloadOutcome[];
  /**
   * Explains pods that could not be created. Also explains unready pods that are new or were ready
   * before the change.
   */
  readonly waiting: readonly Answer[];
  /** Disruption budgets that allowed disruptions before the change, but not after it. */
  readonly budgets: readonly Answer[];
  readonly nodes: readonly NodeOutcome[];
  /** Virtual time until the cluster was stable. */
  readonly tookMs: number;
  /** False if the pods still change after one hour. */
  readonly isAtRest: boolean;
  /** Resources to which the server denied access. */
  readonly unseen: readonly string[];
  /** Things that the copy cannot know about this change, such as `what the operator of site/shop does`. */
  readonly unpredicted?: readonly string[];
}

export interface Change {
  /** Applies the change. Resolves with the obstacles. */
  (fork: ClusterFork): Promise<readonly Answer[]>;
  readonly targets: readonly ChangeTarget[];
}

/** An object that a change writes or deletes. */
export interface ChangeTarget {
  readonly resource: Resource;
  readonly key: ObjectKey;
  /** The new object, if the change writes all of it. */
  readonly object?: KubeObject;
  /** Whether the change deletes the present object. */
  readonly deletes?: boolean;
}

/** A fork, with the knowledge about its original that decides which pods start. */
interface Simulation {
  readonly whole: ClusterCopy;
  readonly copy: NarrowCopy;
  readonly fixedPods: readonly PodInfo[];
  readonly admission: ServerAdmission;
  readonly fork: ClusterFork;
  readonly explainer: ForkExplainer;
  readonly failures: FailingContainers;
  /** Templates whose pods fail now. */
  readonly failing: ReadonlySet<string>;
}

export async function predictChange(whole: ClusterCopy, change: Change): Promise<Outcome> {
  const copy = await narrowCopy(whole, change.targets);
  const { outcome, preemptor } = await simulate(whole, copy, change);
  if (preemptor === -Infinity) return outcome;
  // Pods that were set aside cannot be preempted, so a second run includes all possible victims.
  const victims = copiedPods(copy.aside)
    .filter(({ spec }) => (spec?.priority ?? 0) < preemptor)
    .map((pod) => ({ resource: PODS, key: keyOf(pod) }));
  if (victims.length === 0) return outcome;
  const wider = await narrowCopy(whole, [...change.targets, ...victims]);
  return (await simulate(whole, wider, change)).outcome;
}

/** Whether all pods of every changed workload are ready in the end, and there are no obstacles. */
export function isComplete({ blocked, waiting, workloads, isAtRest }: Outcome): boolean {
  return (
    isAtRest &&
    blocked.length + waiting.length === 0 &&
    workloads.every(({ ready, wanted }) => ready.after >= wanted.after)
  );
}

/** The data of an ephemeral volume is meant to go with its pod. */
export function losesData({ breaks }: Outcome): boolean {
  return breaks.some(({ isLoss, isIntended }) => isLoss && !isIntended);
}

/** `preemptor`: the highest priority of a pod that has preempted others. */
async function simulate(
  whole: ClusterCopy,
  copy: NarrowCopy,
  change: Change,
): Promise<{ readonly outcome: Outcome; readonly preemptor: number }> {
  const pods = copiedPods(copy);
  const aside = copiedPods(copy.aside);
  const fixedPods = podInfosOf(aside.filter((pod) => !hasEnded(pod)));
  const failures = new FailingContainers([...pods, ...aside]);
  const admission = new ServerAdmission(copy);
  const failing = new Set<string>();
  // The fork calls these functions only while it runs.
  const fork: ClusterFork = await ClusterFork.open({
    ...copy,
    fixedPods,
    admission,
    prepare: () => explainer.prepare(),
    canStart: async (pod) =>
      !failing.has(templateOf(pod)) &&
      !failures.explainFailure(pod) &&
      (await explainer.explainMissingObjects(pod)).length === 0,
  });
  const explainer = new ForkExplainer(copy, fork);
  let preemptor = -Infinity;
  fork.pods.onChange((pod) => {
    if (pod?.status?.nominatedNodeName) preemptor = Math.max(preemptor, pod.spec?.priority ?? 0);
  });
  try {
    await explainer.prepare();
    const others: Stored<Pod>[] = [];
    for (const pod of pods.filter((one) => one.spec?.nodeName && !hasEnded(one))) {
      const isBlocked = !isReady(pod) && (await explainer.explainMissingObjects(pod)).length > 0;
      if (isBlocked) fork.kubelet.markBlocked(pod);
      else others.push(pod);
    }
    for (const template of failingTemplates(others)) failing.add(template);
    await fork.runUntilStable();
    const simulation = { whole, copy, fixedPods, admission, fork, explainer, failures, failing };
    const outcome = await applyAndCompare(simulation, change);
    return { outcome, preemptor };
  } finally {
    await fork.close();
  }
}

async function applyAndCompare(simulation: Simulation, change: Change): Promise<Outcome> {
  const { copy, admission, fork, explainer } = simulation;
  const { targets } = change;
  const rights = changesRights(targets) && (await readRights(fork.client));
  const refused = await tryNextPods(simulation, targets);
  const before = await readState(simulation);
  const log = new PodChanges(fork.pods.list());
  fork.pods.onChange(log.add);
  const startMs = fork.clock.monotonicMs();
  admission.beginChange(targets);
  const blocked = await change(fork);
  const { isAtRest, changedMs } = await fork.runUntilStable();
  const after = await readState(simulation);
  const both = { before: before.workloads, after: after.workloads };
  const workloads = workloadOutcomes(log, both);
  const { known, others } = await explainUnreadyPods(simulation, log);
  const { breaks, repairs } = compareProblems(before.answers, after.answers);
  const wasStrict = new Set(before.strictBudgets.map(({ metadata }) => metadata.uid));
  const data = { before: before.data, after: after.data };
  const losses = await explainDeletedData(simulation.whole, targets, data);
  const refusals = { before: refused, after: await tryNextPods(simulation, targets) };
  return {
    blocked,
    workloads,
    waiting: [
      ...(await explainer.explainCreationFailures(workloadsWithMissingPods(both, workloads))),
      ...known,
      ...others,
    ],
    budgets: await explainer.explain(
      POD_DISRUPTION_BUDGETS,
      after.strictBudgets.filter(({ metadata }) => !wasStrict.has(metadata.uid)),
    ),
    breaks: [
      ...losses,
      ...breaks.map((one) => withKnownCauses(one, known)),
      ...newRefusals(refusals, breaks),
      ...(rights ? await explainLostRights(copy, fork.client, rights) : []),
      ...(await explainLostData(copy, targets, fork.unpredicted)),
    ],
    repairs,
    nodes: copy.unseen.includes(NODES.resource)
      ? []
      : nodeOutcomes(
          { nodes: before.nodes, pods: log.before.values() },
          { nodes: after.nodes, pods: log.after.values() },
          simulation.fixedPods,
        ),
    tookMs: Math.max(0, changedMs - startMs),
    isAtRest,
    unseen: [...explainer.unseen],
    unpredicted: await findUnpredicted({ ...simulation, targets, log, workloads }),
  };
}

async function readState({ copy, fork: { client }, explainer }: Simulation) {
  // Without the nodes or volumes, no claim gets a volume in the fork.
  const bindsClaims = [NODES, PERSISTENT_VOLUMES].every(
    ({ resource }) => !copy.unseen.includes(resource),
  );
  return {
    data: await readDataState(client),
    workloads: await workloadsOf(client),
    nodes: (await client.list(NODES)).items,
    strictBudgets: (await client.list(POD_DISRUPTION_BUDGETS)).items.filter(allowsNoDisruption),
    answers: (await explainer.explainAll()).filter(
      ({ subject }) => bindsClaims || subject?.type !== PERSISTENT_VOLUME_CLAIMS.resource,
    ),
  };
}

/** Explains unready pods that are new or were ready. `known`: they fail like a pod of today. */
async function explainUnreadyPods({ explainer, failures, failing }: Simulation, log: PodChanges) {
  const pods = [...log.after].flatMap(([uid, pod]) => {
    const was = log.before.get(uid);
    const isNews = !was || isReady(was);
    const isFailing = pod.spec?.nodeName !== undefined && failing.has(templateOf(pod));
    return isNews && !isReady(pod) && !hasEnded(pod) && !isFailing ? pod : [];
  });
  const known = pods.filter((pod) => pod.spec?.nodeName && failures.explainFailure(pod));
  return {
    known: mergeSimilarAnswers(known.flatMap((pod) => failures.explainFailure(pod) ?? [])),
    others: await explainer.explain(
      PODS,
      pods.filter((pod) => !known.includes(pod)),
    ),
  };
}

/** Identifies the template of a pod. Empty for a pod without an owner. */
function templateOf(pod: Pod): string {
  // A stateful set or daemon set owns the pods of all its templates.
  return `${ownerOf(pod)}${pod.metadata.labels?.["controller-revision-hash"] ?? ""}`;
}

/** Templates that have pods on nodes, but no ready pod. A new pod from them would also fail. */
function failingTemplates(placed: readonly Pod[]): readonly string[] {
  const working = new Set(placed.filter(isReady).map(templateOf));
  return placed.map(templateOf).filter((one) => one !== "" && !working.has(one));
}

/**
 * Changed workloads that have fewer pods than requested. Includes deployments' replica sets,
 * because only the new replica set lacks pods when a rollout's pods are refused.
 */
function workloadsWithMissingPods(
  { before, after: workloads }: WorkloadsBeforeAndAfter,
  outcomes: readonly WorkloadOutcome[],
): readonly Workload[] {
  const names = new Set(
    outcomes
      .filter(({ pods, wanted }) => pods.after < wanted.after)
      .map(({ about, namespace }) => `${namespace} ${about}`),
  );
  const isNamed = ({ resource, object }: Workload): boolean =>
    names.has(`${object.metadata.namespace ?? ""} ${nameOf(resource.kind.toLowerCase(), object)}`);
  const old = new Set(before.map(({ object }) => object.metadata.uid));
  const isNewAndShort = ({ resource, object: { metadata, spec, status } }: Workload): boolean =>
    !old.has(metadata.uid) &&
    (resource === JOBS
      ? !status?.active && !status?.succeeded
      : (status?.replicas ?? 0) < (spec?.replicas ?? 0));
  const short = workloads.filter((one) => isNamed(one) || isNewAndShort(one));
  const uids = new Set(short.map(({ object }) => object.metadata.uid));
  return workloads.filter(({ object }) =>
    [object.metadata.uid, ownerOf(object)].some((uid) => uids.has(uid)),
  );
}

function allowsNoDisruption({ status }: PodDisruptionBudget): boolean {
  return (status?.expectedPods ?? 0) > 0 && status?.disruptionsAllowed === 0;
}
