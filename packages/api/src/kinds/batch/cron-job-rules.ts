/** Validation of cron jobs (k8s.io/kubernetes pkg/apis/batch/validation). */
import type { CronJob } from "../../gen/batch-v1.ts";
import { CronError, parseCronSchedule } from "../../meta/cron-schedule.ts";
import { isTimeZone } from "../../meta/time-zones.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { checkFieldsNotNegative } from "../../validation/validate-amount.ts";
import { validateJobSpec } from "./job-rules.ts";

const POLICIES = ["Allow", "Forbid", "Replace"];
const COUNTS = ["startingDeadlineSeconds", "successfulJobsHistoryLimit", "failedJobsHistoryLimit"];
/** A job's name is the cron job's name plus eleven characters for the time. */
const MAX_NAME_CHARACTERS = 63 - 11;

export function validateNewCronJob(job: CronJob, errors: FieldErrors): void {
  const { name = "" } = job.metadata;
  if (name.length > MAX_NAME_CHARACTERS)
    errors.invalid("metadata.name", name, `must be no more than ${MAX_NAME_CHARACTERS} characters`);
  validateTimeZone(job, undefined, errors);
}

export function validateCronJobUpdate(now: CronJob, before: CronJob, errors: FieldErrors): void {
  validateTimeZone(now, before, errors);
}

export function validateCronJob({ spec }: CronJob, errors: FieldErrors): void {
  if (!spec) return errors.required("spec");
  const { schedule, concurrencyPolicy: policy, jobTemplate } = spec;
  const error = scheduleError(schedule ?? "");
  if (!schedule) errors.required("spec.schedule");
  else if (error !== undefined) errors.invalid("spec.schedule", schedule, error);
  checkFieldsNotNegative(spec, COUNTS, { at: "spec", errors });
  if (policy !== undefined && !POLICIES.includes(policy))
    errors.notSupported("spec.concurrencyPolicy", policy, POLICIES);
  const { spec: job } = jobTemplate ?? {};
  const at = "spec.jobTemplate.spec";
  if (!job) return errors.required(at);
  validateJobSpec(job, at, errors);
  if (job.selector)
    errors.invalid(`${at}.selector`, job.selector, "`selector` will be auto-generated");
  if (job.manualSelector)
    errors.notSupported(`${at}.manualSelector`, job.manualSelector, ["nil", "false"]);
}

function scheduleError(schedule: string): string | undefined {
  try {
    parseCronSchedule(schedule);
    return undefined;
  } catch (error) {
    if (error instanceof CronError) return error.message;
    throw error;
  }
}

/**
 * An existing schedule may keep a time zone in its text. A new schedule must use the field
 * `timeZone`.
 */
function validateTimeZone(
  { spec }: CronJob,
  before: CronJob | undefined,
  errors: FieldErrors,
): void {
  if (!spec) return;
  const { timeZone } = spec;
  const schedule = spec.schedule ?? "";
  const hadZone = before?.spec?.schedule.includes("TZ") ?? false;
  if (schedule.includes("TZ") && (!hadZone || timeZone !== undefined)) {
    const why = hadZone
      ? "cannot use both timeZone field and TZ or CRON_TZ in schedule"
      : "cannot use TZ or CRON_TZ in schedule, use timeZone field instead";
    errors.invalid("spec.schedule", schedule, why);
  }
  if (timeZone === undefined || timeZone === before?.spec?.timeZone) return;
  const error = zoneError(timeZone);
  if (error !== undefined) errors.invalid("spec.timeZone", timeZone, error);
}

function zoneError(zone: string): string | undefined {
  if (zone === "") return "timeZone must be nil or non-empty string";
  if (zone.toLowerCase() === "local")
    return "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones";
  return isTimeZone(zone) ? undefined : `unknown time zone ${zone}`;
}
