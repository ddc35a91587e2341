/** Warnings about jobs, and about the jobs of cron jobs. */
import { equalTrees } from "../../codec/json-tree.ts";
import type { CronJob, Job, JobSpec } from "../../gen/batch-v1.ts";
import { podWarnings } from "../../types/pod-warnings.ts";
import { podNameWarnings } from "../strategies.ts";

export function jobWarnings(now: Job, before: Job | undefined): string[] {
  return [
    ...(before ? [] : podNameWarnings(now)),
    ...(equalTrees(now.spec, before?.spec) ? [] : specWarnings(now.spec, "spec")),
  ];
}

export function cronJobWarnings(now: CronJob, before: CronJob | undefined): string[] {
  const { spec } = now;
  const isSame = equalTrees(spec, before?.spec);
  return [
    ...(before ? [] : podNameWarnings(now)),
    ...(isSame ? [] : specWarnings(spec?.jobTemplate.spec, "spec.jobTemplate.spec")),
    // Only a cron job from an old release can have such a schedule.
    ...(spec?.schedule.includes("TZ") ? [ZONE_IN_SCHEDULE] : []),
  ];
}

const ZONE_IN_SCHEDULE =
  "cannot use TZ or CRON_TZ in spec.spec.schedule, use timeZone instead, see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details";
const MANY_INDEXES =
  "In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than 10^4, Kubernetes might not be able to track completedIndexes when a big number of indexes fail";

function specWarnings(spec: JobSpec | undefined, at: string): string[] {
  if (!spec) return [];
  const { completionMode, completions = 0, parallelism = 0 } = spec;
  const isLarge = completionMode === "Indexed" && completions > 1e5 && parallelism > 1e4;
  return [
    ...(isLarge ? [`${at}: ${MANY_INDEXES}`] : []),
    ...podWarnings(spec.template, `${at}.template.`),
  ];
}
