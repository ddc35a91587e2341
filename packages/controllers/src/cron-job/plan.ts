/**
 * Plans the next job of a cron job, the jobs to delete and the status. Pure.
 *
 * The name of a job contains the minute at which the job was due. Therefore a controller that lost
 * its state, or a second controller, cannot create the same job again.
 */
import { apiVersionOf, CRON_JOBS, JOBS, type ObjectKey, type Stored } from "@sagong/api";
import type { CronJob, CronJobStatus, Job } from "@sagong/api/gen/batch-v1";
import type { ObjectReference } from "@sagong/api/gen/core-v1";
import { type CronTimes, cronTimes, timeText, zonedTimeText } from "@sagong/api/meta";
import { compareText } from "@sagong/base";
import { controllerRef, referenceTo } from "@sagong/client/controller";
import { finishedConditionOf, isFinished } from "../job/conditions.ts";

export interface CronJobObservation {
  readonly cronJob: Stored<CronJob>;
  /** All jobs that the cron job owns. */
  readonly jobs: readonly Stored<Job>[];
  /**
   * Time of the last schedule change. Runs that the new schedule missed before this time do not
   * count.
   */
  readonly scheduledSinceMs?: number | undefined;
  readonly nowMs: number;
}

export interface CronJobEvent {
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly message: string;
}

export interface CronJobPlan {
  /** The new status, without the job that is about to be created. */
  readonly status: CronJobStatus;
  readonly due: { readonly job: Job; readonly lastScheduleTime: string } | undefined;
  /** Running jobs that must be deleted before the next one is created. */
  readonly replace: readonly Job[];
  /** Finished jobs beyond the history limits. */
  readonly forget: readonly Job[];
  readonly notes: readonly CronJobEvent[];
  readonly wakeAtMs: number | undefined;
}

const SCHEDULED_AT = "batch.kubernetes.io/cronjob-scheduled-timestamp";
const MINUTE_MS = 60_000;
/**
 * Number of missed runs that triggers a warning. A controller that was down for a few days misses
 * fewer.
 */
const MANY = 100;

export function planCronJob(observation: CronJobObservation): CronJobPlan {
  const { cronJob, jobs } = observation;
  const { spec, status = {}, metadata } = cronJob;
  const running = jobs.filter((job) => !isFinished(job));
  const rest = {
    status: {
      ...status,
      active: running.length > 0 ? running.map(activeReference) : undefined,
      lastScheduleTime: lastSchedule(observation),
      lastSuccessfulTime: lastSuccess(status, jobs),
    },
    forget: surplusHistory(cronJob, jobs),
    replace: [],
    due: undefined,
    wakeAtMs: undefined,
  };
  const notes = jobEventsOf(status, jobs);
  if (!spec || spec.suspend || metadata.deletionTimestamp !== undefined) return { ...rest, notes };
  const times = cronTimes(spec.schedule, spec.timeZone);
  const { dueMs, isLate, isMany } = latestDue(observation, times);
  const wakeAtMs = times.nextMs(dueMs ?? missedRunsStartMs(observation));
  if (dueMs === undefined && wakeAtMs === undefined)
    notes.push(warn("InvalidSchedule", `invalid schedule: ${spec.schedule} : it never occurs`));
  const next = dueMs === undefined ? undefined : jobAt(cronJob, dueMs);
  const isMade = jobs.some(({ metadata: { name } }) => name === next?.metadata.name);
  if (dueMs === undefined || next === undefined || isMade) return { ...rest, notes, wakeAtMs };
  if (isMany) {
    const advice = "Set or decrease .spec.startingDeadlineSeconds or check clock skew";
    notes.push(warn("TooManyMissedTimes", `too many missed start times. ${advice}`));
  }
  if (isLate) {
    const at = new Date(dueMs).toUTCString().replace("GMT", "+0000");
    notes.push(warn("MissSchedule", `Missed scheduled time to start a job: ${at}`));
    return { ...rest, notes, wakeAtMs };
  }
  if (spec.concurrencyPolicy === "Forbid" && running.length > 0) {
    const why = "prior execution is running and concurrency policy is Forbid";
    notes.push({
      type: "Normal",
      reason: "JobAlreadyActive",
      message: `Not starting job because ${why}`,
    });
    return { ...rest, notes, wakeAtMs };
  }
  return {
    ...rest,
    notes,
    wakeAtMs,
    replace: spec.concurrencyPolicy === "Replace" ? running : [],
    due: { job: next, lastScheduleTime: timeText(dueMs) },
  };
}

export function activeReference(job: Job): ObjectReference {
  return { ...referenceTo(JOBS, job), resourceVersion: job.metadata.resourceVersion };
}

function warn(reason: string, message: string): CronJobEvent {
  return { type: "Warning", reason, message };
}

/** Start of the period in which missed runs count. */
function missedRunsStartMs(observation: CronJobObservation): number {
  const { creationTimestamp = "" } = observation.cronJob.metadata;
  return Math.max(
    Date.parse(lastSchedule(observation) ?? creationTimestamp),
    observation.scheduledSinceMs ?? 0,
  );
}

/**
 * Time of the last run. The jobs are checked too, because a controller may have stopped before it
 * updated the status.
 */
function lastSchedule({ cronJob, jobs }: CronJobObservation): string | undefined {
  const texts = [
    cronJob.status?.lastScheduleTime,
    ...jobs.map(({ metadata }) => metadata.annotations?.[SCHEDULED_AT]),
  ];
  const last = Math.max(...texts.map((text) => Date.parse(text ?? "")).filter((ms) => ms > 0));
  return Number.isFinite(last) ? timeText(last) : undefined;
}

function latestDue(
  observation: CronJobObservation,
  times: CronTimes,
): { readonly dueMs: number | undefined; readonly isLate: boolean; readonly isMany: boolean } {
  const { cronJob, nowMs } = observation;
  const deadlineMs =
    Number(cronJob.spec?.startingDeadlineSeconds ?? Number.POSITIVE_INFINITY) * 1_000;
  const fromMs = missedRunsStartMs(observation);
  const dueMs = times.lastMs(fromMs, nowMs);
  let missed = 0;
  let at = times.nextMs(Math.max(fromMs, nowMs - deadlineMs));
  for (; at !== undefined && at <= nowMs && missed <= MANY; at = times.nextMs(at)) missed++;
  return {
    dueMs,
    isLate: dueMs !== undefined && dueMs + deadlineMs < nowMs,
    isMany: missed > MANY,
  };
}

function jobAt(cronJob: Stored<CronJob>, dueMs: number): Job {
  const { name, namespace } = cronJob.metadata;
  const { jobTemplate, timeZone } = cronJob.spec ?? {};
  const kind = { apiVersion: apiVersionOf(CRON_JOBS), kind: CRON_JOBS.kind };
  const key: ObjectKey = { name: `${name}-${Math.floor(dueMs / MINUTE_MS)}`, namespace };
  return {
    metadata: {
      ...key,
      labels: jobTemplate?.metadata?.labels,
      annotations: {
        ...jobTemplate?.metadata?.annotations,
        [SCHEDULED_AT]: zonedTimeText(dueMs, timeZone),
      },
      ownerReferences: [controllerRef(cronJob, kind)],
    },
    spec: jobTemplate?.spec,
  };
}

function lastSuccess(
  { lastSuccessfulTime }: CronJobStatus,
  jobs: readonly Job[],
): string | undefined {
  const times = jobs.map(({ status }) => status?.completionTime);
  // All times have the same precision and time zone, so the latest is also the greatest string.
  return [lastSuccessfulTime, ...times]
    .filter((time) => time !== undefined)
    .toSorted()
    .at(-1);
}

function surplusHistory({ spec }: CronJob, jobs: readonly Stored<Job>[]): readonly Job[] {
  const limits = [
    ["Complete", spec?.successfulJobsHistoryLimit],
    ["Failed", spec?.failedJobsHistoryLimit],
  ] as const;
  return limits.flatMap(([type, limit = Number.POSITIVE_INFINITY]) => {
    const ended = jobs.filter(({ status }) => finishedConditionOf(status)?.type === type);
    return ended.toSorted(byStart).slice(0, Math.max(0, ended.length - limit));
  });
}

function byStart(a: Stored<Job>, b: Stored<Job>): number {
  const [one, other] = [a, b].map(({ status }) => status?.startTime ?? "9");
  return compareText(one ?? "", other ?? "") || compareText(a.metadata.name, b.metadata.name);
}

/** Events about jobs that were active when the status was last written. */
function jobEventsOf({ active = [] }: CronJobStatus, jobs: readonly Job[]): CronJobEvent[] {
  const known = new Map(jobs.map((job) => [job.metadata.uid, job]));
  const notes: CronJobEvent[] = [];
  for (const { uid, name } of active) {
    const job = known.get(uid);
    const end = finishedConditionOf(job?.status);
    const note = (reason: string, message: string) =>
      notes.push({ type: "Normal", reason, message });
    if (!job) note("MissingJob", `Active job went missing: ${name}`);
    else if (end) note("SawCompletedJob", `Saw completed job: ${name}, condition: ${end.type}`);
  }
  return notes;
}
