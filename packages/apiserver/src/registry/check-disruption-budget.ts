/** Evaluates disruption budgets for the eviction of a pod (pkg/registry/core/pod/storage/eviction.go). Pure. */
import { ApiError, forbidden, POD_DISRUPTION_BUDGETS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { PodDisruptionBudget } from "@sagong/api/gen/policy-v1";
import { disruptionDeniedReason, withDisruptionAllowed } from "@sagong/api/kinds";
import { matchesLabels } from "@sagong/api/selectors";
import { hasEnded, isReady } from "@sagong/api/types";

/** The condition under which the pod may be deleted. */
export type EvictionCondition =
  | { readonly type: "free" }
  /** The pod's health must be unchanged. If it became ready, a budget would apply. */
  | { readonly type: "unchanged" }
  /** The caller must first use up one of the budget's disruptions with `withRecordedDisruption`. */
  | { readonly type: "budget"; readonly budget: PodDisruptionBudget };

/**
 * Maximum number of evictions that the controller has not confirmed yet. Above this number, a
 * budget allows no evictions.
 */
const MAX_OPEN = 2_000;
const RETRY_SECONDS = 10;

/** `budgets` are the budgets in the pod's namespace. Throws `ApiError`. */
export function checkDisruptionBudget(
  pod: Pod,
  budgets: readonly PodDisruptionBudget[],
): EvictionCondition {
  if (hasEnded(pod) || pod.metadata.deletionTimestamp !== undefined) return { type: "free" };
  if (pod.status?.phase === "Pending") return { type: "unchanged" };
  const [budget, another] = budgets.filter(({ spec }) =>
    matchesLabels(spec?.selector, pod.metadata.labels),
  );
  if (!budget) return { type: "free" };
  if (another) throw new ApiError("Unknown", SEVERAL);
  const { currentHealthy = 0, desiredHealthy = 0 } = budget.status ?? {};
  const isEnough = desiredHealthy > 0 && currentHealthy >= desiredHealthy;
  const mayAlways = budget.spec?.unhealthyPodEvictionPolicy === "AlwaysAllow";
  // A pod that is not ready does not count as healthy, so evicting it does not reduce the number of
  // healthy pods.
  if (!isReady(pod) && (mayAlways || isEnough)) return { type: "unchanged" };
  return { type: "budget", budget };
}

/** Returns the budget after recording this pod's disruption. Throws `ApiError`. */
export function withRecordedDisruption(
  budget: PodDisruptionBudget,
  podName: string,
  nowText: string,
): PodDisruptionBudget {
  const { status, metadata } = budget;
  const { name = "", generation = 0 } = metadata;
  if (!status || (status.observedGeneration ?? 0) < generation) {
    const why = `The disruption budget ${name} is still being processed by the server.`;
    throw tooManyEvictionsError(why, RETRY_SECONDS);
  }
  const { disruptionsAllowed, disruptedPods = {} } = status;
  const about = { resource: POD_DISRUPTION_BUDGETS, name };
  if (disruptionsAllowed < 0) throw forbidden("pdb disruptions allowed is negative", about);
  if (Object.keys(disruptedPods).length > MAX_OPEN) throw forbidden(TOO_MANY_OPEN, about);
  if (disruptionsAllowed === 0) throw tooManyEvictionsError(disruptionDeniedReason(name, status));
  const taken = {
    ...status,
    disruptionsAllowed: disruptionsAllowed - 1,
    disruptedPods: { ...disruptedPods, [podName]: nowText },
  };
  return { ...budget, status: withDisruptionAllowed(taken, { nowText }) };
}

function tooManyEvictionsError(message: string, retryAfterSeconds?: number): ApiError {
  return new ApiError(
    "TooManyRequests",
    "Cannot evict pod as it would violate the pod's disruption budget.",
    {
      causes: [{ reason: "DisruptionBudget", message }],
      ...(retryAfterSeconds === undefined ? {} : { retryAfterSeconds }),
    },
  );
}

const SEVERAL =
  "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.";
const TOO_MANY_OPEN =
  "DisruptedPods map too big - too many evictions not confirmed by PDB controller";
