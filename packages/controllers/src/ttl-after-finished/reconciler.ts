/** Deletes finished jobs and their pods after the job's ttlSecondsAfterFinished. */
import { isApiError, JOBS, keyOf, keyText } from "@sagong/api";
import type { Job } from "@sagong/api/gen/batch-v1";
import { type ControllerContext, QueueController } from "@sagong/client/controller";
import { finishedConditionOf } from "../job/conditions.ts";

export class TtlAfterFinishedController extends QueueController {
  readonly name: string = "ttl-after-finished";
  readonly #jobs;

  constructor(shared: ControllerContext) {
    const context = shared.as("ttl-after-finished-controller");
    super(context, "ttl_jobs_to_delete");
    this.#jobs = context.informer(JOBS);
  }

  start(): void {
    this.#jobs.onChange((job) => {
      if (job && expiryMs(job) !== undefined) this.queue.add(keyText(keyOf(job)));
    });
  }

  protected async reconcile(key: string): Promise<void> {
    const job = this.#jobs.get(key);
    if (!job || !this.#isDue(key, job)) return;
    const { client } = this.context;
    try {
      // The TTL may have been extended, and the informer may not show this yet.
      const fresh = await client.get(JOBS, keyOf(job));
      if (!this.#isDue(key, fresh)) return;
      const { uid, resourceVersion } = fresh.metadata;
      await client.delete(JOBS, keyOf(job), {
        propagationPolicy: "Foreground",
        preconditions: { uid, resourceVersion },
      });
    } catch (error) {
      if (!isApiError(error, "NotFound")) throw error;
    }
  }

  /** Whether the job must be deleted now. If not, schedules the next check. */
  #isDue(key: string, job: Job): boolean {
    const atMs = expiryMs(job);
    if (atMs === undefined) return false;
    const waitMs = atMs - this.context.clock.wallMs();
    if (waitMs > 0) this.queue.addAfter(key, waitMs);
    return waitMs <= 0;
  }
}

/**
 * Time at which the job expires. Undefined if the job is unfinished, has no TTL or is already being
 * deleted.
 */
function expiryMs({ metadata, spec, status }: Job): number | undefined {
  const { ttlSecondsAfterFinished: seconds } = spec ?? {};
  const endedAt = finishedConditionOf(status)?.lastTransitionTime;
  if (seconds === undefined || endedAt === undefined || metadata.deletionTimestamp !== undefined)
    return undefined;
  return Date.parse(endedAt) + seconds * 1_000;
}
