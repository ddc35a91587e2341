/**
 * pods/eviction: a deletion that disruption budgets may refuse. The reason is added to the pod's
 * status.
 *
 * EP1 A disruption is taken from the budget by compare-and-set before the pod is deleted. Therefore
 *     concurrent evictions never exceed the budget.
 */
import { isApiError, keyOf, type KubeObject } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { Preconditions } from "@sagong/api/gen/meta-v1";
import type { Eviction, PodDisruptionBudget } from "@sagong/api/gen/policy-v1";
import { type KindDefinition, POD_DISRUPTION_BUDGET, withCondition } from "@sagong/api/kinds";
import { timeText } from "@sagong/api/meta";
import { delay } from "@sagong/base";
import { type DeleteOptions, SERVER_CONTEXT } from "../admission/write-context.js";
import { checkDisruptionBudget, withRecordedDisruption } from "./check-disruption-budget.js";
import { MAX_ATTEMPTS } from "./write-dependencies.js";
import type { WriteTarget } from "./write-object.js";
import type { WriteSubject } from "./write-verbs.js";

const EVICTED = {
  type: "DisruptionTarget",
  status: "True",
  reason: "EvictionByEvictionAPI",
  message: "Eviction API: evicting",
};
const BUDGETS = POD_DISRUPTION_BUDGET as KindDefinition; // The type is not needed here.
/**
 * Pause between attempts. A drain evicts all pods of a node at the same time, and many of them may
 * have the same budget.
 */
const PAUSE_MS = 100;

export async function evictPod(
  subject: WriteSubject,
  body: KubeObject,
  target: WriteTarget,
): Promise<void> {
  const { deleteOptions = {} } = body as Eviction; // The schema has validated it as this kind.
  const { dryRun = [], preconditions = {}, ...options } = deleteOptions;
  const context = { ...subject.context, dryRun: subject.context.dryRun || dryRun.length > 0 };
  const evicted = { ...subject, context };
  for (let attempt = 1; ; attempt++) {
    const pod = (await target.registry.get(subject.kind, subject.key)) as Pod; // The subresource belongs to pods.
    const mustBeUnchanged = await reserveDisruption(pod, evicted, target);
    const isPinned = mustBeUnchanged && preconditions.resourceVersion === undefined;
    const { resourceVersion } = isPinned ? pod.metadata : preconditions;
    try {
      return await removePod(
        evicted,
        { options, preconditions: { ...preconditions, resourceVersion } },
        target,
      );
    } catch (error) {
      if (!isPinned || !isApiError(error, "Conflict") || attempt === MAX_ATTEMPTS) throw error;
    }
  }
}

/**
 * Resolves when the pod may be evicted. The result says whether the eviction requires an unchanged
 * pod. Rejects with `ApiError`.
 */
async function reserveDisruption(
  pod: Pod,
  { context: { dryRun } }: WriteSubject,
  { registry, clock }: WriteTarget,
): Promise<boolean> {
  const { namespace, name = "" } = pod.metadata;
  for (let attempt = 1; ; attempt++) {
    const { items } = await registry.list(BUDGETS, { namespace });
    const leave = checkDisruptionBudget(pod, items as readonly PodDisruptionBudget[]); // The list contains this kind.
    if (leave.type !== "budget") return leave.type === "unchanged";
    try {
      await registry.change({
        kind: BUDGETS,
        key: keyOf(leave.budget),
        context: { ...SERVER_CONTEXT, dryRun, subresource: "status" },
        rules: "status",
        change: (before) => {
          const taken = withRecordedDisruption(
            before as PodDisruptionBudget,
            name,
            timeText(clock.wallMs()),
          );
          return { ...taken, metadata: { ...taken.metadata, resourceVersion: undefined } };
        },
      });
      return false;
    } catch (error) {
      // The budget has changed or was deleted. Evaluate the eviction again.
      if (!isApiError(error, "Conflict", "NotFound") || attempt === MAX_ATTEMPTS) throw error;
      await delay(clock, PAUSE_MS);
    }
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
