/**
 * Limits how far and how fast an autoscaler follows its metrics (KEP-853;
 * pkg/controller/podautoscaler, normalizeDesiredReplicas and related functions). Pure: the history
 * of recommendations and changes is passed in and returned.
 */
import type { HPAScalingRules, HorizontalPodAutoscalerSpec } from "@sagong/api/gen/autoscaling-v2";
import type { ConditionUpdate } from "./conditions.ts";

interface Recommendation {
  readonly replicas: number;
  readonly atMs: number;
}

/** Recommendations and changes that an autoscaler remembers, oldest first. */
export interface ScalingHistory {
  /** Replicas that the metrics called for, before any limit. */
  readonly recommended: readonly Recommendation[];
  /** Numbers of replicas that were added. Negative if replicas were removed. */
  readonly changes: readonly Recommendation[];
}

export interface ScalingInput {
  readonly spec: HorizontalPodAutoscalerSpec;
  readonly history: ScalingHistory;
  /** Current number of replicas. */
  readonly current: number;
  /** Number of replicas that the metrics call for. */
  readonly wanted: number;
  readonly nowMs: number;
}

export interface LimitedReplicas {
  readonly replicas: number;
  readonly findings: readonly ConditionUpdate[];
}

/** Default of --horizontal-pod-autoscaler-downscale-stabilization. */
const DOWN_WINDOW_SECONDS = 300;
/** The longest stabilization window that the API allows. Periods of policies are shorter. */
const LONGEST_MS = 3_600_000;
/**
 * Without `behavior`, one step may double the replicas or raise them to MIN_GROWN, whichever gives
 * more.
 */
const GROWTH = 2;
const MIN_GROWN = 4;
const MS_PER_SECOND = 1_000;

/**
 * The initial history. The current size counts as a recommendation, so that a restart of the
 * controller does not remove pods.
 */
export function initialHistory(replicas: number, nowMs: number): ScalingHistory {
  return { recommended: [{ replicas, atMs: nowMs }], changes: [] };
}

export function withRecommendation(history: ScalingHistory, now: Recommendation): ScalingHistory {
  return { ...history, recommended: [...dropExpired(history.recommended, now.atMs), now] };
}

export function withChange(history: ScalingHistory, now: Recommendation): ScalingHistory {
  return { ...history, changes: [...dropExpired(history.changes, now.atMs), now] };
}

function dropExpired(all: readonly Recommendation[], nowMs: number): readonly Recommendation[] {
  return all.filter(({ atMs }) => atMs > nowMs - LONGEST_MS);
}

export function limitReplicas(wish: ScalingInput): LimitedReplicas {
  const steady = stabilize(wish);
  const { replicas, ...limit } = applyLimits({ ...wish, wanted: steady });
  const isLimited = replicas !== steady;
  const limited = {
    type: "ScalingLimited",
    status: isLimited ? "True" : "False",
    ...limit,
  } as const;
  return { replicas, findings: [stabilizationCondition(wish, steady), limited] };
}

/**
 * Returns the replica count that is closest to the current count and consistent with all
 * recommendations in the stabilization windows.
 */
function stabilize({ spec: { behavior }, history, current, wanted, nowMs }: ScalingInput): number {
  const within = (seconds: number): readonly number[] => {
    const known = history.recommended.filter(({ atMs }) => atMs > nowMs - seconds * MS_PER_SECOND);
    return [wanted, ...known.map(({ replicas }) => replicas)];
  };
  const downSeconds = behavior?.scaleDown?.stabilizationWindowSeconds ?? DOWN_WINDOW_SECONDS;
  const most = Math.max(...within(downSeconds));
  if (!behavior) return most;
  const least = Math.min(...within(behavior.scaleUp?.stabilizationWindowSeconds ?? 0));
  return Math.min(Math.max(current, least), most);
}

function stabilizationCondition({ wanted }: ScalingInput, steady: number): ConditionUpdate {
  const able = { type: "AbleToScale", status: "True" } as const;
  if (steady === wanted)
    return {
      ...able,
      reason: "ReadyForNewScale",
      message: "recommended size matches current size",
    };
  if (steady < wanted) {
    const message =
      "recent recommendations were lower than current one, applying the lowest recent recommendation";
    return { ...able, reason: "ScaleUpStabilized", message };
  }
  const message =
    "recent recommendations were higher than current one, applying the highest recent recommendation";
  return { ...able, reason: "ScaleDownStabilized", message };
}

interface ReplicaLimit {
  readonly replicas: number;
  readonly reason: string;
  readonly message: string;
}

function applyLimits(wish: ScalingInput): ReplicaLimit {
  const { current, wanted, spec } = wish;
  const { minReplicas = 1, maxReplicas } = spec;
  const up = Math.max(current, scaleUpLimit(wish));
  if (wanted > Math.min(maxReplicas, up)) {
    return maxReplicas > up
      ? { replicas: up, reason: "ScaleUpLimit", message: rateLimitMessage("increasing") }
      : {
          replicas: maxReplicas,
          reason: "TooManyReplicas",
          message: replicaLimitMessage("more", "maximum"),
        };
  }
  const down = Math.min(current, scaleDownLimit(wish));
  if (wanted < Math.max(minReplicas, down)) {
    return minReplicas < down
      ? { replicas: down, reason: "ScaleDownLimit", message: rateLimitMessage("decreasing") }
      : {
          replicas: minReplicas,
          reason: "TooFewReplicas",
          message: replicaLimitMessage("less", "minimum"),
        };
  }
  const message = "the desired count is within the acceptable range";
  return { replicas: wanted, reason: "DesiredWithinRange", message };
}

function rateLimitMessage(direction: string): string {
  return `the desired replica count is ${direction} faster than the maximum scale rate`;
}

function replicaLimitMessage(comparison: string, end: string): string {
  return `the desired replica count is ${comparison} than the ${end} replica count`;
}

function scaleUpLimit(wish: ScalingInput): number {
  const { current, spec } = wish;
  const rules = spec.behavior?.scaleUp;
  if (!rules) return Math.max(GROWTH * current, MIN_GROWN);
  const ends = policyLimitsOf(rules, wish, { direction: 1, round: Math.ceil });
  return rules.selectPolicy === "Min" ? Math.min(...ends) : Math.max(...ends);
}

function scaleDownLimit(wish: ScalingInput): number {
  const rules = wish.spec.behavior?.scaleDown;
  if (!rules) return 0;
  const ends = policyLimitsOf(rules, wish, { direction: -1, round: Math.trunc });
  return rules.selectPolicy === "Min" ? Math.max(...ends) : Math.min(...ends);
}

interface ScalingDirection {
  readonly direction: 1 | -1;
  readonly round: (replicas: number) => number;
}

/**
 * The limit of each policy, calculated from the number of replicas at the start of the policy's
 * period.
 */
function policyLimitsOf(
  { selectPolicy, policies = [] }: HPAScalingRules,
  { history, current, nowMs }: ScalingInput,
  { direction, round }: ScalingDirection,
): readonly number[] {
  if (selectPolicy === "Disabled") return [current];
  return policies.map(({ type, value, periodSeconds }) => {
    const sinceMs = nowMs - periodSeconds * MS_PER_SECOND;
    const changes = history.changes.filter(({ atMs }) => atMs > sinceMs);
    const start = changes.reduce((count, { replicas }) => count - replicas, current);
    if (type === "Pods") return start + direction * value;
    return round((start * (100 + direction * value)) / 100);
  });
}
