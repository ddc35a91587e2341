/** Explains why a Job does not finish, or why a CronJob creates no jobs. Pure. */
import { CRON_JOBS, JOBS, type Stored } from "@sagong/api";
import type { CronJob, Job } from "@sagong/api/gen/batch-v1";
import type { OwnerReference } from "@sagong/api/gen/meta-v1";
import { cronTimes, humanDuration } from "@sagong/api/meta";
import { formatCount } from "@sagong/base";
import {
  withNamespace,
  type Answer,
  combineProblems,
  nameOf,
  problemAnswer,
  healthyAnswer,
} from "../answer.ts";
import { explainFinalizers } from "../explain-deletion.ts";
import type { Facts } from "../facts.ts";
import {
  explainCreationFailure,
  filterOwnedBy,
  podsOf,
  explainPodProblems,
  withoutReplacedPods,
} from "./owned-pods.ts";
import { referencesOf } from "../../references/references-of.ts";
import { explainBrokenReferences } from "../broken-reference.ts";
import { asIntended, remarkInSurvey } from "../remarks.ts";

export function explainJob(facts: Facts, job: Stored<Job>): Answer {
  const about = nameOf("job", job);
  const held = explainFinalizers(facts, { about, object: job });
  if (held) return held;
  const { conditions = [], active = 0, succeeded = 0, failed = 0 } = job.status ?? {};
  const isTrue = (type: string) =>
    conditions.find((one) => one.type === type && one.status === "True");
  if (isTrue("Complete")) return healthyAnswer(about, "has completed");
  const pods = podsOf(facts, job);
  const failure = isTrue("Failed");
  if (failure) {
    const last = pods.filter(({ status }) => status?.phase === "Failed").slice(-1);
    return problemAnswer(about, `has failed: ${failure.message || failure.reason || ""}`, {
      field: FIELDS[failure.reason ?? ""] ?? "spec.backoffLimit",
      causes: explainPodProblems(facts, last),
      help: [
        ...failureHelp(job),
        ...(failure.reason === "DeadlineExceeded" && ownerOf(job)?.kind === CRON_JOBS.kind
          ? ["in a Compose file, x-deadline gives the job more time"]
          : []),
      ],
    });
  }
  if (job.spec?.suspend) {
    const suspended = problemAnswer(about, "is suspended", {
      field: "spec.suspend",
      help: [
        `kubectl patch ${withNamespace(about, job)} -p '{"spec":{"suspend":false}}'`,
        ...suspendedTemplateHelp(facts, job),
      ],
    });
    return asIntended(facts, suspended);
  }
  const troubles = explainPodProblems(facts, facts.isSurvey ? withoutReplacedPods(pods) : pods);
  const refused = active === 0 ? explainCreationFailure(facts, job, about) : [];
  const done = `${succeeded} of ${job.spec?.completions ?? 1} done`;
  if (troubles.length + refused.length === 0)
    return healthyAnswer(about, `is running: ${done}, ${formatCount(active, "pod")} running`);
  const { backoffLimit = 6, backoffLimitPerIndex: ofIndex } = job.spec ?? {};
  const allowed = ofIndex === undefined ? `${backoffLimit} may` : `${ofIndex} may for each index`;
  const fails = failed === 0 ? "" : `, ${formatCount(failed, "pod")} failed where ${allowed}`;
  return problemAnswer(about, `is not done: ${done}${fails}`, {
    field: ofIndex === undefined ? "spec.backoffLimit" : "spec.backoffLimitPerIndex",
    causes: [...refused, ...troubles],
  });
}

function suspendedTemplateHelp(facts: Facts, job: Job): readonly string[] {
  const owner = ownerOf(job);
  if (owner?.kind !== CRON_JOBS.kind) return [];
  const { name } = owner;
  const cron = facts.get(CRON_JOBS, { namespace: job.metadata.namespace, name });
  if (!cron?.spec?.jobTemplate.spec?.suspend) return [];
  const patch = '{"spec":{"jobTemplate":{"spec":{"suspend":false}}}}';
  const about = withNamespace(nameOf("cronjob", cron), cron);
  return [`for the next ones: kubectl patch ${about} -p '${patch}'`];
}

function ownerOf({ metadata }: Job): OwnerReference | undefined {
  return metadata.ownerReferences?.find(({ controller }) => controller);
}

/**
 * Solutions for a failed job. If the job has an owner, the user must change the owner. The owner
 * recreates the job in its old form, so changes to the job itself are lost.
 */
function failureHelp(job: Job): readonly string[] {
  const owner = ownerOf(job);
  if (!owner) return ["fix the problem of its pods, then delete the job and create it again"];
  const { kind, name } = owner;
  const about = `${kind.toLowerCase()}/${name}`;
  const mend = "fix the problem of its pods; to change the job, change";
  if (kind !== CRON_JOBS.kind) return [`${mend} ${about}, which has made it`];
  return [
    `${mend} spec.jobTemplate of ${about}: its next job is made of that`,
    `to try it at once: kubectl create job ${withNamespace(`${name}-again --from=${about}`, job)}`,
  ];
}

const FIELDS: Readonly<Record<string, string>> = {
  DeadlineExceeded: "spec.activeDeadlineSeconds",
  FailedIndexes: "spec.backoffLimitPerIndex",
  MaxFailedIndexesExceeded: "spec.maxFailedIndexes",
  PodFailurePolicy: "spec.podFailurePolicy",
};

export function explainCronJob(facts: Facts, cron: Stored<CronJob>): Answer {
  const about = nameOf("cronjob", cron);
  const held = explainFinalizers(facts, { about, object: cron });
  if (held) return held;
  const { schedule = "", timeZone, suspend } = cron.spec ?? {};
  if (suspend) {
    const suspended = problemAnswer(about, "is suspended: it creates no jobs", {
      field: "spec.suspend",
      help: [`kubectl patch ${withNamespace(about, cron)} -p '{"spec":{"suspend":false}}'`],
    });
    return asIntended(facts, suspended);
  }
  const jobs = filterOwnedBy(facts.list(JOBS, cron.metadata.namespace) ?? [], cron);
  const missed = explainMissedRun(facts, cron, jobs);
  if (missed) return missed;
  const last = jobs.toSorted((a, b) => startOf(a) - startOf(b)).at(-1);
  const why = last && explainJob(facts, last);
  const next = nextRunText(facts, schedule, timeZone);
  if (why && !why.isWell)
    return problemAnswer(about, `has a failing last job; ${next}`, { causes: [why] });
  const referrer = { about, verb: "could not run its next job: it needs" };
  const broken = explainBrokenReferences(facts, referrer, referencesOf(CRON_JOBS, cron));
  return combineProblems(about, broken) ?? healthyAnswer(about, `waits for its time: ${next}`);
}

/**
 * Explains a run that blocks the next one, or else the last run that has ended, if it has failed.
 * Undefined if neither exists.
 */
export function explainBadRun(facts: Facts, cron: Stored<CronJob>): Answer | undefined {
  const { schedule = "", timeZone, suspend, concurrencyPolicy } = cron.spec ?? {};
  const { active = [], lastScheduleTime = "", lastSuccessfulTime = "" } = cron.status ?? {};
  const jobs = filterOwnedBy(facts.list(JOBS, cron.metadata.namespace) ?? [], cron);
  if (active.length > 0 && lastScheduleTime && concurrencyPolicy === "Forbid" && !suspend) {
    const dueMs = cronTimes(schedule, timeZone).nextMs(Date.parse(lastScheduleTime)) ?? Infinity;
    if (facts.nowMs - dueMs >= OVERRUN_MS) return explainMissedRun(facts, cron, jobs);
  }
  const hasFailed = ({ status }: Job) =>
    status?.conditions?.some((one) => one.type === "Failed" && one.status === "True");
  const failed = jobs.toSorted((a, b) => startOf(a) - startOf(b)).findLast(hasFailed);
  if (!failed || startOf(failed) < Date.parse(lastSuccessfulTime)) return undefined;
  return explainJob(facts, failed);
}

/** The time that a working controller may need to create a job. */
const LATE_MS = 60_000;
/** The time by which a job may delay the next one before it seems to hang. */
const OVERRUN_MS = 3_600_000;

/** Explains why the job for the last scheduled time was not created. */
function explainMissedRun(
  facts: Facts,
  cron: Stored<CronJob>,
  jobs: readonly Stored<Job>[],
): Answer | undefined {
  const about = nameOf("cronjob", cron);
  const {
    schedule = "",
    timeZone,
    concurrencyPolicy,
    startingDeadlineSeconds: deadline,
  } = cron.spec ?? {};
  const sinceMs = Date.parse(
    cron.status?.lastScheduleTime ?? cron.metadata.creationTimestamp ?? "",
  );
  const dueMs = Number.isNaN(sinceMs) ? undefined : cronTimes(schedule, timeZone).nextMs(sinceMs);
  const [running] = cron.status?.active ?? [];
  if (running && concurrencyPolicy === "Forbid" && (dueMs ?? 0) <= facts.nowMs) {
    const job = jobs.find(({ metadata }) => metadata.name === running.name);
    const causes = job ? [explainJob(facts, job)] : [];
    const delayed = problemAnswer(
      about,
      `creates no new job while job/${running.name ?? ""} is running`,
      {
        field: "spec.concurrencyPolicy",
        causes,
        help: [
          `if that job hangs: kubectl delete ${withNamespace(`job/${running.name}`, cron)}; spec.jobTemplate.spec.activeDeadlineSeconds ends later ones`,
        ],
      },
    );
    const isOnlySlow =
      facts.nowMs - (dueMs ?? 0) < OVERRUN_MS && causes.every(({ isWell }) => isWell);
    return isOnlySlow ? remarkInSurvey(facts, delayed) : delayed;
  }
  if (dueMs === undefined || facts.nowMs - dueMs < LATE_MS || facts.isPrediction) return undefined;
  const text = `has not created the job that was due ${humanDuration(facts.nowMs - dueMs)} ago`;
  const refusal = facts.events(cron).findLast(({ reason }) => reason === "FailedCreate")?.message;
  if (refusal !== undefined) return problemAnswer(about, `${text}: ${refusal}`);
  if (deadline === undefined)
    return problemAnswer(about, text, {
      help: ["check that the controller manager is running (in Sagong: sagong controller-manager)"],
    });
  return problemAnswer(about, `${text}: it skips jobs that cannot start within ${deadline}s`, {
    field: "spec.startingDeadlineSeconds",
    help: ["set a longer spec.startingDeadlineSeconds, or none"],
  });
}

function nextRunText(facts: Facts, schedule: string, timeZone: string | undefined): string {
  const next = cronTimes(schedule, timeZone).nextMs(facts.nowMs);
  return next === undefined
    ? `${schedule} never occurs`
    : `the next job starts in ${humanDuration(next - facts.nowMs)}`;
}

function startOf({ metadata }: Job): number {
  return Date.parse(metadata.creationTimestamp ?? "") || 0;
}
