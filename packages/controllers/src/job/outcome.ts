/** Decides whether a job has succeeded or failed, and why. Pure. */
import type { Job, JobSpec } from "@sagong/api/gen/batch-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { isBackoffLimitExceeded } from "./backoff-limit.ts";
import { matchPodFailurePolicy } from "./failure-policy.ts";
import { countCommon, countOf, parseIndexes } from "./indexes.ts";
import { hasFailed } from "./job-pod.ts";
import type { PodCounts } from "./pod-counts.ts";

export interface Outcome {
  readonly isSuccess: boolean;
  readonly reason: string;
  readonly message: string;
}

/**
 * Condition types for a job whose outcome is decided but whose pods are still terminating, and for
 * a finished job.
 */
export const DECIDED = { success: "SuccessCriteriaMet", failure: "FailureTarget" } as const;
export const FINISHED = { success: "Complete", failure: "Failed" } as const;

export const COMPLETED: Outcome = {
  isSuccess: true,
  reason: "CompletionsReached",
  message: "Reached expected number of succeeded pods",
};

/**
 * The job's outcome. A decision is final. If there are several reasons, the first one counts, and
 * failures come before success.
 */
export function outcomeOf(
  job: Job,
  {
    pods,
    tally,
    nowMs,
  }: { readonly pods: readonly Pod[]; readonly tally: PodCounts; readonly nowMs: number },
): Outcome | undefined {
  const { spec, status } = job;
  if (!spec) return undefined;
  for (const { type, status: is, reason = "", message = "" } of status?.conditions ?? []) {
    const isSuccess = type === DECIDED.success;
    if (is === "True" && (isSuccess || type === DECIDED.failure)) {
      return { isSuccess, reason, message };
    }
  }
  return (
    failurePolicyOutcome(job, pods) ??
    backoffLimitOutcome(spec, pods, tally) ??
    (hasPassedDeadline(job, nowMs)
      ? failure("DeadlineExceeded", "Job was active longer than specified deadline")
      : undefined) ??
    failedIndexesOutcome(spec, tally) ??
    successPolicyOutcome(spec, tally)
  );
}

/**
 * End of the job's active deadline. Undefined if the job has no deadline, is suspended or has not
 * started.
 */
export function deadlineMs({ spec, status }: Job): number | undefined {
  const { activeDeadlineSeconds: seconds, suspend } = spec ?? {};
  if (seconds === undefined || suspend || status?.startTime === undefined) return undefined;
  return Date.parse(status.startTime) + Number(seconds) * 1_000;
}

function hasPassedDeadline(job: Job, nowMs: number): boolean {
  return nowMs >= (deadlineMs(job) ?? Number.POSITIVE_INFINITY);
}

function failure(reason: string, message: string): Outcome {
  return { isSuccess: false, reason, message };
}

function failurePolicyOutcome(job: Job, pods: readonly Pod[]): Outcome | undefined {
  if (!job.spec?.podFailurePolicy) return undefined;
  for (const pod of pods) {
    const judgement = hasFailed(pod, job) ? matchPodFailurePolicy(job, pod) : undefined;
    if (judgement?.action === "FailJob") return failure("PodFailurePolicy", judgement.why);
  }
  return undefined;
}

function backoffLimitOutcome(
  spec: JobSpec,
  pods: readonly Pod[],
  { failed }: PodCounts,
): Outcome | undefined {
  if (!isBackoffLimitExceeded(spec, { pods, failed })) return undefined;
  return failure("BackoffLimitExceeded", "Job has reached the specified backoff limit");
}

function failedIndexesOutcome(
  { completions = 0, maxFailedIndexes = Number.POSITIVE_INFINITY }: JobSpec,
  { failedIndexes, succeededIndexes }: PodCounts,
): Outcome | undefined {
  const count = countOf(failedIndexes ?? []);
  if (count > maxFailedIndexes) {
    const message = "Job has exceeded the specified maximal number of failed indexes";
    return failure("MaxFailedIndexesExceeded", message);
  }
  if (count === 0 || count + countOf(succeededIndexes) < completions) return undefined;
  return failure("FailedIndexes", "Job has failed indexes");
}

function successPolicyOutcome(
  { successPolicy, completions = 0 }: JobSpec,
  { succeededIndexes }: PodCounts,
): Outcome | undefined {
  const at = (successPolicy?.rules ?? []).findIndex(
    ({ succeededIndexes: text, succeededCount = Number.POSITIVE_INFINITY }) => {
      if (text === undefined) return countOf(succeededIndexes) >= succeededCount;
      const wanted = parseIndexes(text, completions);
      const common = countCommon(wanted, succeededIndexes);
      return common > 0 && common >= Math.min(countOf(wanted), succeededCount);
    },
  );
  if (at < 0) return undefined;
  return { isSuccess: true, reason: "SuccessPolicy", message: `Matched rules at index ${at}` };
}
