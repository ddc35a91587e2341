/**
 * A cron job that runs every minute, with jobs that may take longer. Verified:
 *
 * - `cron-once`: a scheduled time creates a single job, even if that job was deleted.
 * - `cron-forbid`: with concurrencyPolicy Forbid no job is created while another one is running.
 */
import { CRON_JOBS } from "@sagong/api";
import type { CronJob, Job } from "@sagong/api/gen/batch-v1";
import { type Random, randomBelow } from "@sagong/base";
import { filterOwnedBy, ownerOf } from "../object-facts.ts";
import type { StoreChange } from "../simulated-store.ts";
import type { CheckerContext, Workload, WorkloadChecker, WorkloadPlan } from "../workload.ts";
import { NAMESPACE, templateOf } from "./pod-template.ts";
import { create, scheduleActions, patch } from "./user-actions.ts";

const NAME = "report";
const SCHEDULED = "batch.kubernetes.io/cronjob-scheduled-timestamp";
const HISTORY_LIMIT = 1;

export const CRON_JOB: Workload = {
  name: "cron-job",
  resources: ["cronjobs", "jobs"],
  safetyMs: 180_000,
  plan: planCronJobs,
  check: (scene) => new CronJobChecker(scene),
};

function planCronJobs(random: Random, { safetyMs }: { readonly safetyMs: number }): WorkloadPlan {
  const below = (limit: number): number => randomBelow(random, limit);
  const one = [CRON_JOBS, NAME] as [typeof CRON_JOBS, string];
  const template = templateOf({ version: 1, readyMs: 100, runMs: 1_000 + below(90_000) });
  const object: CronJob = {
    metadata: { namespace: NAMESPACE, name: NAME },
    spec: {
      schedule: "* * * * *",
      concurrencyPolicy: below(3) === 0 ? "Replace" : "Forbid",
      successfulJobsHistoryLimit: HISTORY_LIMIT,
      jobTemplate: {
        spec: {
          template: {
            ...template,
            spec: { containers: [], ...template.spec, restartPolicy: "Never" },
          },
        },
      },
    },
  };
  const steps = scheduleActions(random, safetyMs, () =>
    patch("suspend", one, { suspend: below(4) === 0 }),
  );
  return {
    begin: [create(CRON_JOBS, object)],
    steps,
    settle: [patch("suspend", one, { suspend: true })],
  };
}

class CronJobChecker implements WorkloadChecker {
  readonly #scene: CheckerContext;
  readonly #made = new Set<string>();

  constructor(scene: CheckerContext) {
    this.#scene = scene;
  }

  onChange({ key, before, after }: StoreChange): void {
    if (!key.startsWith("/jobs/") || before || !after) return;
    const { violationLog, store } = this.#scene;
    const { name, annotations } = after.metadata;
    const time = annotations?.[SCHEDULED] ?? "";
    if (this.#made.has(time))
      violationLog.recordViolation("cron-once", `${time} makes ${name} again`);
    this.#made.add(time);
    // The cast is safe, because the key prefix determines the type.
    const cronJob = store.list("/cronjobs/")[0] as CronJob | undefined;
    if (cronJob?.spec?.concurrencyPolicy !== "Forbid") return;
    const own = filterOwnedBy(store.list("/jobs/") as Job[], ownerOf(after));
    const other = own.find((job) => job.metadata.name !== name && !isFinished(job));
    if (other)
      violationLog.recordViolation("cron-forbid", `${name} was made beside ${other.metadata.name}`);
  }

  describeMissing(): string | undefined {
    const jobs = this.#scene.store.list("/jobs/") as Job[]; // The key prefix determines the type.
    const active = jobs.find((job) => !isFinished(job));
    if (active) return `${active.metadata.name} is not finished`;
    return jobs.length <= HISTORY_LIMIT ? undefined : `${jobs.length} jobs are kept`;
  }
}

function isFinished({ status }: Job): boolean {
  return (
    status?.conditions?.some(
      ({ type, status: is }) => ["Complete", "Failed"].includes(type) && is === "True",
    ) ?? false
  );
}
