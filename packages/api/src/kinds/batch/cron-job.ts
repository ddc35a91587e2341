/** Cron jobs: a job at each time of a schedule. */
import type { CronJob } from "../../gen/batch-v1.ts";
import { ageOf } from "../../meta/duration.ts";
import { CRON_JOBS } from "../../resources.ts";
import { AGE, booleanColumn, column, integerColumn, NAME, TEMPLATE_COLUMNS } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, workloadStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateCronJob, validateCronJobUpdate, validateNewCronJob } from "./cron-job-rules.ts";
import { cronJobWarnings } from "./job-warnings.ts";

export const CRON_JOB: KindDefinition<CronJob> = {
  ...CRON_JOBS,
  singular: "cronjob",
  shortNames: ["cj"],
  categories: ["all"],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(CRON_JOBS)],
  storage: { folder: "cronjobs" },
  defaults: applyCronJobDefaults,
  strategy: workloadStrategy<CronJob>(),
  rules: {
    ...METADATA_ONLY,
    always: validateCronJob,
    create: validateNewCronJob,
    update: validateCronJobUpdate,
  },
  warnings: cronJobWarnings,
  columns: [
    NAME,
    column("Schedule", ({ spec }) => spec?.schedule ?? ""),
    column("Timezone", ({ spec }) => spec?.timeZone ?? "<none>"),
    booleanColumn("Suspend", ({ spec }) => (spec?.suspend ? "True" : "False")),
    integerColumn("Active", (job) => job.status?.active?.length ?? 0),
    column("Last Schedule", ({ status: { lastScheduleTime } = {} }, nowMs) =>
      lastScheduleTime === undefined ? "<none>" : ageOf(lastScheduleTime, nowMs),
    ),
    AGE,
    ...TEMPLATE_COLUMNS.map((one) => ({
      ...one,
      cell: (job: CronJob, nowMs: number) => one.cell(jobOf(job), nowMs),
    })),
  ],
  selectableFields: [],
};

function applyCronJobDefaults(job: CronJob): CronJob {
  const { spec } = job;
  if (!spec) return job;
  return {
    ...job,
    spec: {
      concurrencyPolicy: "Allow",
      suspend: false,
      successfulJobsHistoryLimit: 3,
      failedJobsHistoryLimit: 1,
      ...spec,
    },
  };
}

/** The job template in the form of a job, with the cron job's metadata. */
function jobOf({ metadata, spec }: CronJob) {
  return { metadata, spec: spec?.jobTemplate?.spec };
}
