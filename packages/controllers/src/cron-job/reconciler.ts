/** Carries out cron job plans: creates jobs when they are due, and deletes old ones. */
import {
  CRON_JOBS,
  isApiError,
  isNamespaceTerminating,
  JOBS,
  keyOf,
  keyText,
  type Stored,
} from "@sagong/api";
import type { CronJob, Job } from "@sagong/api/gen/batch-v1";
import { errorText } from "@sagong/base";
import {
  BY_CONTROLLER,
  type ControllerContext,
  controllerOf,
  type EventRecorder,
  MutationCache,
  QueueController,
  referenceTo,
  writeStatus,
} from "@sagong/client/controller";
import { activeReference, type CronJobEvent, planCronJob } from "./plan.ts";

export class CronJobController extends QueueController {
  readonly name: string = "cronjob";
  readonly #events: EventRecorder;
  readonly #cronJobs;
  readonly #jobs;
  /** This controller's own writes. They take effect in plans before the informers report them. */
  readonly #writtenCronJobs: MutationCache<CronJob>;
  readonly #writtenJobs: MutationCache<Job>;
  /**
   * Maps each cron job's UID to its last observed schedule and, if the schedule changed, the time
   * of the change.
   */
  readonly #schedules = new Map<string, { readonly text: string; readonly sinceMs?: number }>();

  constructor(shared: ControllerContext, events: EventRecorder) {
    const context = shared.as("cronjob-controller");
    super(context, "cronjob");
    this.#events = events;
    this.#cronJobs = context.informer(CRON_JOBS);
    this.#jobs = context.informer(JOBS);
    this.#writtenCronJobs = new MutationCache(this.#cronJobs);
    this.#writtenJobs = new MutationCache(this.#jobs);
  }

  start(): void {
    this.#cronJobs.onChange((now, _before, latest) => {
      if (now) this.queue.add(keyText(keyOf(now)));
      else this.#schedules.delete(latest.metadata.uid);
    });
    this.#jobs.onChange((now, before) => {
      const job = now ?? before;
      const owner = job && controllerOf(job);
      if (owner?.kind !== CRON_JOBS.kind) return;
      this.queue.add(keyText({ namespace: job?.metadata.namespace, name: owner.name }));
    });
  }

  protected async reconcile(key: string): Promise<void> {
    const cronJob = this.#writtenCronJobs.get(key);
    if (!cronJob) return;
    const jobs = this.#writtenJobs.index(BY_CONTROLLER).get(cronJob.metadata.uid);
    const nowMs = this.context.clock.wallMs();
    const scheduledSinceMs = this.#scheduledSince(cronJob, nowMs);
    const plan = planCronJob({ cronJob, jobs, scheduledSinceMs, nowMs });
    for (const note of plan.notes) this.#recordEvent(cronJob, note);
    for (const job of [...plan.forget, ...plan.replace]) await this.#delete(cronJob, job);
    let { status } = plan;
    if (plan.due) {
      const made = await this.#create(cronJob, plan.due.job);
      const { lastScheduleTime } = plan.due;
      const staying = status.active?.filter(
        ({ uid }) => !plan.replace.some(({ metadata }) => metadata.uid === uid),
      );
      if (made)
        status = {
          ...status,
          lastScheduleTime,
          active: [...(staying ?? []), activeReference(made)],
        };
    }
    const { client } = this.context;
    const change = { object: cronJob, wanted: status, onlyThisVersion: true };
    this.#writtenCronJobs.cacheWrite(await writeStatus(client, CRON_JOBS, change));
    if (plan.wakeAtMs !== undefined) this.queue.addAfter(key, plan.wakeAtMs - nowMs);
  }

  #scheduledSince({ metadata, spec }: Stored<CronJob>, nowMs: number): number | undefined {
    const { uid } = metadata;
    const text = `${spec?.timeZone ?? ""} ${spec?.schedule}`;
    const known = this.#schedules.get(uid);
    if (known?.text === text) return known.sinceMs;
    this.#schedules.set(uid, known ? { text, sinceMs: nowMs } : { text });
    return known && nowMs;
  }

  /**
   * Creates the job. Returns undefined if the job cannot be created, or if another object already
   * has its name.
   */
  async #create(cronJob: CronJob, job: Job): Promise<Job | undefined> {
    const { client } = this.context;
    try {
      const made = await client.create(JOBS, job);
      this.#writtenJobs.cacheWrite(made);
      const message = `Created job ${made.metadata.name}`;
      this.#recordEvent(cronJob, { type: "Normal", reason: "SuccessfulCreate", message });
      return made;
    } catch (error) {
      if (isNamespaceTerminating(error)) return undefined;
      if (isApiError(error, "AlreadyExists")) {
        const known = await client.get(JOBS, keyOf(job));
        return controllerOf(known)?.uid === cronJob.metadata.uid ? known : undefined;
      }
      const message = `Error creating job: ${errorText(error)}`;
      this.#recordEvent(cronJob, { type: "Warning", reason: "FailedCreate", message });
      throw error;
    }
  }

  async #delete(cronJob: CronJob, job: Job): Promise<void> {
    const { uid, name } = job.metadata;
    if (job.metadata.deletionTimestamp !== undefined) return;
    try {
      const options = { propagationPolicy: "Background", preconditions: { uid } } as const;
      await this.context.client.delete(JOBS, keyOf(job), options);
      this.#recordEvent(cronJob, {
        type: "Normal",
        reason: "SuccessfulDelete",
        message: `Deleted job ${name}`,
      });
    } catch (error) {
      if (isApiError(error, "NotFound", "Conflict")) return; // The job is gone, or another object has its name.
      const message = `Error deleting job: ${errorText(error)}`;
      this.#recordEvent(cronJob, { type: "Warning", reason: "FailedDelete", message });
      throw error;
    }
  }

  #recordEvent(cronJob: CronJob, note: CronJobEvent): void {
    this.#events.record({ about: referenceTo(CRON_JOBS, cronJob), ...note });
  }
}
