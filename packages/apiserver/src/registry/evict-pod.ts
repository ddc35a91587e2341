/**
 * pods/eviction: a deletion that disruption budgets may refuse. The reason is added to the pod's
 * status.
 *
 * EP1 A disruption is taken from the budget by compare-and-set before the pod is deleted. Therefore
 *     concurrent evictions never exceed the budget.
 * EP2 A pod that needs no disruption, for example an unready one, is deleted only in such a state.
 */
import { conflict, isApiError, keyOf, type KubeObject } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { Preconditions } from "@sagong/api/gen/meta-v1";
import type { Eviction, PodDisruptionBudget } from "@sagong/api/gen/policy-v1";
import { type KindDefinition, POD_DISRUPTION_BUDGET, withCondition } from "@sagong/api/kinds";
import { timeText } from "@sagong/api/meta";
import { type DeleteOptions, SERVER_CONTEXT } from "../admission/write-context.ts";
import { checkDisruptionBudget, withRecordedDisruption } from "./check-disruption-budget.ts";
import type { WriteTarget } from "./write-object.ts";
import type { WriteSubject } from "./write-verbs.ts";

const EVICTED = {
  type: "DisruptionTarget",
  status: "True",
  reason: "EvictionByEvictionAPI",
  message: "Eviction API: evicting",
};
const BUDGETS = POD_DISRUPTION_BUDGET as KindDefinition; // The type is not needed here.
/**
 * Maximum evaluations of one eviction, as in kube-apiserver. Concurrent writes need another one only
 * if they delete the budget, or if the pod now needs a disruption.
 */
const MAX_EVALUATIONS = 20;

export async function evictPod(
  subject: WriteSubject,
  body: KubeObject,
  target: WriteTarget,
): Promise<void> {
  const { deleteOptions = {} } = body as Eviction; // The schema has validated it as this kind.
  const { dryRun = [], preconditions = {}, ...options } = deleteOptions;
  const context = { ...subject.context, dryRun: subject.context.dryRun || dryRun.length > 0 };
  const evicted = { ...subject, context };
  const { kind, key } = subject;
  for (let evaluation = 1; evaluation <= MAX_EVALUATIONS; evaluation++) {
    const pod = (await target.registry.get(kind, key)) as Pod; // The subresource belongs to pods.
    const { items } = await target.registry.list(BUDGETS, { namespace: key.namespace });
    const budgets = items as readonly PodDisruptionBudget[]; // The list contains this kind.
    const leave = checkDisruptionBudget(pod, budgets);
    if (leave.type === "budget" && !(await reserveDisruption(leave.budget, evicted, target)))
      continue;
    const outdated = conflict(kind, key.name);
    const check = (current: KubeObject): void => {
      if (leave.type !== "unchanged") return;
      if (checkDisruptionBudget(current as Pod, budgets).type === "budget") throw outdated; // EP2
    };
    try {
      return await removePod(evicted, { options: { ...options, check }, preconditions }, target);
    } catch (error) {
      if (error !== outdated) throw error;
    }
  }
  throw conflict(kind, key.name);
}

/** Resolves with false if the budget was deleted. Rejects with `ApiError` if it allows no disruption. */
async function reserveDisruption(
  budget: PodDisruptionBudget,
  { key, context: { dryRun, lifetime } }: WriteSubject,
  { registry, clock }: WriteTarget,
): Promise<boolean> {
  try {
    await registry.change({
      kind: BUDGETS,
      key: keyOf(budget),
      context: { ...SERVER_CONTEXT, dryRun, lifetime, subresource: "status" },
      rules: "status",
      change: (before) =>
        withRecordedDisruption(before as PodDisruptionBudget, key.name, timeText(clock.wallMs())), // The kind determines the type.
    });
    return true;
  } catch (error) {
    if (!isApiError(error, "NotFound")) throw error;
    return false;
  }
}

async function removePod(
  { kind, key, context }: WriteSubject,
  {
    options,
    preconditions,
  }: { readonly options: DeleteOptions; readonly preconditions: Preconditions },
  { registry, clock }: WriteTarget,
): Promise<void> {
  if (context.dryRun) {
    await registry.delete(kind, key, { ...options, ...preconditions }, context);
    return;
  }
  const nowText = timeText(clock.wallMs());
  const marked = await registry.change({
    kind,
    key,
    context,
    rules: "none",
    change: (before) => {
      options.check?.(before);
      const pod = withCondition(before as Pod, EVICTED, nowText); // The kind is Pod.
      const { uid = pod.metadata.uid, resourceVersion } = preconditions;
      return { ...pod, metadata: { ...pod.metadata, uid, resourceVersion } };
    },
  });
  const { uid, resourceVersion } = marked.metadata;
  // The client's precondition refers to the version before the pod condition was added.
  const version = preconditions.resourceVersion === undefined ? {} : { resourceVersion };
  await registry.delete(kind, key, { ...options, uid, ...version }, context);
}
