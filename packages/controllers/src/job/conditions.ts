/** A job's conditions, and the times in its status that depend on them. Pure. */
import type { Job, JobCondition, JobStatus } from "@sagong/api/gen/batch-v1";
import { timeText } from "@sagong/api/meta";
import { DECIDED, FINISHED, type Outcome } from "./outcome.ts";

const SUSPENDED = "Suspended";

export function isFinished({ status }: Job): boolean {
  return finishedConditionOf(status) !== undefined;
}

/** The condition that marks a job as finished. */
export function finishedConditionOf({ conditions = [] }: JobStatus = {}): JobCondition | undefined {
  const types: readonly string[] = Object.values(FINISHED);
  return conditions.find(({ type, status }) => status === "True" && types.includes(type));
}

export function suspensionOf({ status }: Job): JobCondition | undefined {
  return status?.conditions?.find(({ type }) => type === SUSPENDED);
}

/** The next conditions of a job. */
export function conditionsOf(
  job: Job,
  {
    outcome,
    isOver,
    nowMs,
  }: {
    readonly outcome: Outcome | undefined;
    readonly isOver: boolean;
    readonly nowMs: number;
  },
): readonly JobCondition[] {
  const conditions = job.status?.conditions ?? [];
  const set = (type: string, is: boolean, more: Pick<JobCondition, "reason" | "message">) => {
    const [status, time] = [is ? "True" : "False", timeText(nowMs)];
    const condition = { type, status, lastProbeTime: time, lastTransitionTime: time, ...more };
    const at = conditions.findIndex((one) => one.type === type);
    return at < 0 ? [...conditions, condition] : conditions.with(at, condition);
  };
  const isTrue = (type: string): boolean =>
    conditions.some((one) => one.type === type && one.status === "True");
  if (outcome) {
    const { isSuccess, reason, message } = outcome;
    const kind = isSuccess ? "success" : "failure";
    if (!isTrue(DECIDED[kind])) return set(DECIDED[kind], true, { reason, message });
    return isOver ? set(FINISHED[kind], true, { reason, message }) : conditions;
  }
  const isSuspended = job.spec?.suspend === true;
  if (job.metadata.deletionTimestamp !== undefined || isTrue(SUSPENDED) === isSuspended)
    return conditions;
  return isSuspended
    ? set(SUSPENDED, true, { reason: "JobSuspended", message: "Job suspended" })
    : set(SUSPENDED, false, { reason: "JobResumed", message: "Job resumed" });
}

/**
 * The next start and completion times. A job that resumes after a suspension gets a new start time,
 * because its deadline only counts active time.
 */
export function timesOf(
  { spec, status }: Job,
  conditions: readonly JobCondition[],
  nowMs: number,
): Pick<JobStatus, "startTime" | "completionTime"> {
  const now = timeText(nowMs);
  const isResumed =
    !spec?.suspend &&
    status?.conditions?.some((one) => one.type === SUSPENDED && one.status === "True") === true &&
    conditions.some((one) => one.type === SUSPENDED && one.status === "False");
  const started = isResumed ? now : (status?.startTime ?? (spec?.suspend ? undefined : now));
  const isComplete = conditions.some(({ type }) => type === FINISHED.success);
  return {
    startTime: started,
    completionTime: isComplete ? (status?.completionTime ?? now) : undefined,
  };
}
