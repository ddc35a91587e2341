/** Explains the problems of an owner's pods. Equal problems are merged. Pure. */
import { hasFinished } from "@sagong/addons/annotations";
import { type KubeObject, NODES, PODS, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { hasEnded, isReady, volumeClaimNames } from "@sagong/api/types";
import { compareText, formatCount } from "@sagong/base";
import {
  type Answer,
  combineProblems,
  healthyAnswer,
  nameOf,
  problemAnswer,
  VERDICTS,
  withCauses,
} from "../answer.ts";
import type { Facts } from "../facts.ts";
import { controlledBy } from "../object-index.ts";
import { explainPod } from "../pods/explain-pod.ts";
import { explainNextStart } from "../pods/links/next-start.ts";
import { explainStaleAddresses } from "../pods/links/stale-addresses.ts";
import { explainStaleVariables } from "../pods/links/stale-variables.ts";
import { mergeSimilarAnswers, withAlike } from "../similar-answers.ts";
import { explainRefusedPods } from "./creation-failure.ts";
import { findDoubts } from "../remarks.ts";

/**
 * Maximum number of pods whose logs and events are read. The pods of one owner usually have the
 * same problem.
 */
const MAX_EXPLAINED = 8;

export function filterOwnedBy<T extends KubeObject>(
  all: readonly T[],
  { metadata }: KubeObject,
): readonly T[] {
  return controlledBy(all, metadata.uid ?? "");
}

export function podsOf(facts: Facts, owner: KubeObject): readonly Stored<Pod>[] {
  return facts.owned(PODS, owner);
}

/** Leaves out the pods that have ended, such as evicted ones, once a younger pod is ready. */
export function withoutReplacedPods(pods: readonly Stored<Pod>[]): readonly Stored<Pod>[] {
  const youngest = pods.filter(isReady).toSorted(byAge).at(-1);
  return youngest ? pods.filter((pod) => !hasEnded(pod) || byAge(pod, youngest) > 0) : pods;
}

function byAge(a: Pod, b: Pod): number {
  return compareText(a.metadata.creationTimestamp ?? "", b.metadata.creationTimestamp ?? "");
}

/** The causes of a workload's problem. Without any, its controller is between two steps. */
export function causesOrProgress(
  causes: readonly Answer[],
): Pick<Answer, "causes" | "isTransient"> {
  return causes.some(({ isWell }) => !isWell) ? { causes } : { causes, isTransient: true };
}

/**
 * Explains an object whose pods are all either ready or finished with exit code 0. Finished pods
 * are never ready, which is not a problem. Returns undefined in all other cases.
 */
export function explainFinished(
  about: string,
  pods: readonly Pod[],
  wanted: number = pods.length,
): Answer | undefined {
  const staying = pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  const finished = staying.filter(hasFinished).length;
  const ready = staying.filter(isReady).length;
  if (finished === 0 || finished + ready < Math.max(wanted, staying.length)) return undefined;
  const text =
    ready === 0
      ? "has finished with exit code 0"
      : `has ${formatCount(ready, "pod")} ready, and ${finished} finished with exit code 0`;
  return healthyAnswer(about, text);
}

/**
 * Returns the problems of the unready pods. If all pods are ready, returns their other problems.
 */
export function explainPodProblems(facts: Facts, pods: readonly Stored<Pod>[]): readonly Answer[] {
  const unready = pods.filter(
    (pod) => !isReady(pod) && !hasFinished(pod) && pod.status?.phase !== "Succeeded",
  );
  if (facts.isSurvey && unready.length > 0) return explainByState(facts, unready);
  const looked = (unready.length > 0 ? unready : sampleReadyPods(facts, pods)).slice(
    0,
    MAX_EXPLAINED,
  );
  // A pod that is only starting must not hide one that is stuck.
  const answers = mergeSimilarAnswers(
    looked.map((pod) => explainPod(facts, pod)).filter(({ isWell }) => !isWell),
  ).toSorted((a, b) => Number(a.isTransient ?? false) - Number(b.isTransient ?? false));
  const left = unready.slice(MAX_EXPLAINED).map(({ metadata }) => `pod/${metadata.name}`);
  const [first, ...others] = answers;
  if (!first || left.length === 0) return answers;
  if (others.length === 0) return [{ ...first, alike: [...(first.alike ?? []), ...left] }];
  const [next = "", ...rest] = left;
  const outlook = answers.every(({ isTransient }) => isTransient) && { isTransient: true };
  return [...answers, problemAnswer(next, "is not ready either", { alike: rest, ...outlook })];
}

/** Explains the oldest of all unready pods in the same state. Each costs a log, events or a placement. */
function explainByState(facts: Facts, unready: readonly Stored<Pod>[]): readonly Answer[] {
  const groups = [...Map.groupBy(unready.toSorted(byAge), (pod) => stateKey(facts, pod)).values()];
  const answers = groups.slice(0, MAX_EXPLAINED).flatMap(([first, ...others]) => {
    const answer = first && explainPod(facts, first);
    if (!answer || answer.isWell) return [];
    return withAlike(
      answer,
      others.map((pod) => nameOf("pod", pod)),
    );
  });
  return mergeSimilarAnswers(answers);
}

function stateKey(facts: Facts, pod: Stored<Pod>): string {
  const { metadata, spec, status } = pod;
  const node = facts.get(NODES, { name: spec?.nodeName ?? "" });
  const containers = [
    ...(status?.initContainerStatuses ?? []),
    ...(status?.containerStatuses ?? []),
  ];
  return JSON.stringify([
    metadata.ownerReferences?.map(({ uid }) => uid),
    metadata.deletionTimestamp !== undefined,
    node && isReady(node) ? "" : spec?.nodeName,
    volumeClaimNames(pod),
    status?.phase,
    status?.reason,
    containers.map(({ ready, state, lastState }) => {
      const end = state?.terminated ?? lastState?.terminated;
      return [ready, end ? end.exitCode : state?.waiting?.reason];
    }),
  ]);
}

/**
 * Chooses the ready pods that may have a problem. In a survey, one pod stands for all that have not
 * restarted and use the same claims.
 */
function sampleReadyPods(facts: Facts, pods: readonly Stored<Pod>[]): readonly Stored<Pod>[] {
  const hasRestarted = ({ status }: Pod): boolean =>
    status?.containerStatuses?.some(({ restartCount }) => restartCount > 0) ?? false;
  // The oldest pod is the first to have old values in its variables.
  const calm = pods.filter((pod) => !hasRestarted(pod)).toSorted(byAge);
  const samples = facts.isSurvey
    ? [...Map.groupBy(calm, (pod) => volumeClaimNames(pod).join()).values()].flatMap(
        ([pod]) => pod ?? [],
      )
    : calm;
  return [...pods.filter(hasRestarted), ...samples];
}

/** Explains why no pod was created. */
export function explainCreationFailure(
  facts: Facts,
  owner: KubeObject,
  about: string,
): readonly Answer[] {
  return explainRefusedPods(facts, { owner, about }, explainPodProblems);
}

/**
 * Explains a workload whose pods are all ready. They may be between two crashes, or lack something
 * for their next start. `own` are answers about the workload itself.
 */
export function explainReadyWorkload(
  facts: Facts,
  {
    about,
    text,
    pods,
    own = [],
  }: {
    readonly about: string;
    readonly text: string;
    readonly pods: readonly Stored<Pod>[];
    readonly own?: readonly Answer[];
  },
): Answer {
  const causes = explainPodProblems(facts, pods);
  const problems = own.filter(({ isWell }) => !isWell);
  if (causes.length > 0) {
    const [it, does] = pods.length === 1 ? ["it", "does"] : ["they", "do"];
    const isCrashing = causes.some((one) => one.text.startsWith(VERDICTS.repeating));
    const problem = isCrashing
      ? ` at this moment, but ${it} ${does} not stay ready`
      : ", but something is wrong";
    return problemAnswer(about, `${text}${problem}`, { causes: [...causes, ...problems] });
  }
  const remarks = pods
    .slice(0, 1)
    .flatMap((pod) => [...explainNextStart(facts, pod), ...explainStaleAddresses(facts, pod)]);
  return (
    combineProblems(about, problems) ??
    withCauses(healthyAnswer(about, text), [
      ...own,
      ...remarks.filter(({ isWell }) => isWell),
      ...findDoubts(
        sampleReadyPods(facts, pods)
          .slice(0, MAX_EXPLAINED)
          // The pods have the same doubts, but they have started at different times.
          .flatMap((pod, at) =>
            at === 0 ? explainPod(facts, pod) : explainStaleVariables(facts, pod),
          ),
      ),
    ])
  );
}
