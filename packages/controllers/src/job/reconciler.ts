/** Carries out job plans: adopts and creates pods, writes the status, and then releases pods. */
import { JOBS, PODS, type Stored } from "@sagong/api";
import type { Job } from "@sagong/api/gen/batch-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import {
  type ControllerContext,
  type EventRecorder,
  MutationCache,
  PodControl,
  QueueController,
  referenceTo,
  writeStatus,
} from "@sagong/client/controller";
import type { Failures } from "./backoff.ts";
import { finishedConditionOf, isFinished, suspensionOf } from "./conditions.ts";
import { isTracked, TRACKING } from "./job-pod.ts";
import { OrphanedPods } from "./orphaned-pods.ts";
import { type JobPlan, planJob } from "./plan.ts";
import { removeTrackingFinalizer } from "./release-pod.ts";

export class JobController extends QueueController {
  readonly name: string = "job";
  readonly #events: EventRecorder;
  readonly #jobs;
  readonly #podInformer;
  readonly #pods: PodControl<Job>;
  readonly #orphans: OrphanedPods;
  /**
   * Jobs as this controller last wrote them. The informer may still show an older status. Planning
   * from that status would replace a pod that has succeeded and was already released.
   */
  readonly #written: MutationCache<Job>;
  /**
   * UIDs of pods whose finalizer was removed, until the informer reports the change. Avoids a
   * second request.
   */
  readonly #released = new Set<string>();
  /** Recent failures by the job's UID. */
  readonly #failures = new Map<string, Failures>();

  constructor(shared: ControllerContext, events: EventRecorder) {
    const context = shared.as("job-controller");
    super(context, "job");
    this.#events = events;
    this.#jobs = context.informer(JOBS);
    this.#podInformer = context.informer(PODS);
    this.#written = new MutationCache(this.#jobs);
    this.#pods = new PodControl(context, events, {
      resource: JOBS,
      selectorOf: ({ spec }) => spec?.selector,
      // Finished pods are included, because the job has to count them.
      isCandidate: () => true,
      finalizer: TRACKING,
    });
    this.#orphans = new OrphanedPods(context);
  }

  start(): void {
    this.#podInformer.onChange((now, _before, latest) => {
      if (!now || !isTracked(now)) this.#released.delete(latest.metadata.uid);
    });
    this.#jobs.onChange((now, _before, latest) => {
      if (!now) this.#failures.delete(latest.metadata.uid);
    });
    this.#pods.watch((key) => this.queue.add(key));
    this.#orphans.start();
  }

  override async close(): Promise<void> {
    await Promise.all([this.queue.close(), this.#orphans.close()]);
  }

  protected async reconcile(key: string): Promise<void> {
    const job = this.#written.get(key);
    if (!job || isManagedByOthers(job)) return;
    const { uid } = job.metadata;
    const pods = await this.#pods.claim(job);
    this.queue.throttle(key, pods.length);
    if (isFinished(job)) {
      this.#failures.delete(uid);
      return this.#removePodFinalizers(pods.filter(isTracked));
    }
    // A pod that was created but not reported by the informer yet would be missing in every count.
    const waitMs = this.#pods.waitMs(job);
    if (waitMs > 0) return this.queue.addAfter(key, waitMs);
    const nowMs = this.context.clock.wallMs();
    const failures = this.#failures.get(uid);
    const plan = planJob({ job, pods, failures, nowMs });
    const refusal = await this.#create(job, plan);
    const active = (plan.status.active ?? 0) - (refusal ? plan.create.length : 0);
    await this.#writeStatus(job, { ...plan.status, active: active > 0 ? active : undefined });
    this.#failures.set(uid, plan.failures);
    await this.#removePodFinalizers(plan.release);
    if (plan.remove.length > 0) await this.#pods.remove(job, plan.remove);
    if (plan.wakeAtMs !== undefined) this.queue.addAfter(key, plan.wakeAtMs - nowMs);
    if (refusal) throw refusal.error;
  }

  async #create(
    job: Stored<Job>,
    { create }: JobPlan,
  ): Promise<{ readonly error: unknown } | undefined> {
    if (create.length === 0) return undefined;
    try {
      await this.#pods.change(job, { create });
      return undefined;
    } catch (error) {
      return { error };
    }
  }

  /**
   * Writes the status only to the version that the plan was made for. After a Conflict, the newer
   * version is planned again.
   */
  async #writeStatus(job: Stored<Job>, wanted: Job["status"]): Promise<void> {
    const { client } = this.context;
    const written = await writeStatus(client, JOBS, { object: job, wanted, onlyThisVersion: true });
    this.#written.cacheWrite(written);
    this.#recordEvents(written, job);
  }

  async #removePodFinalizers(pods: readonly Stored<Pod>[]): Promise<void> {
    const held = pods.filter(({ metadata }) => !this.#released.has(metadata.uid));
    const outcomes = await Promise.allSettled(
      held.map(async (pod) => {
        const { uid } = pod.metadata;
        // Added before the request, because the informer may report the change before the response
        // arrives.
        this.#released.add(uid);
        try {
          await removeTrackingFinalizer(this.context.client, pod);
        } catch (error) {
          this.#released.delete(uid);
          throw error;
        }
      }),
    );
    for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
  }

  #recordEvents(now: Job, before: Job): void {
    const about = referenceTo(JOBS, now);
    const suspended = suspensionOf(now);
    if (suspended && suspended.status !== (suspensionOf(before)?.status ?? "False")) {
      const reason = suspended.status === "True" ? "Suspended" : "Resumed";
      this.#events.record({ about, type: "Normal", reason, message: suspended.message ?? "" });
    }
    const end = finishedConditionOf(now.status);
    if (!end || isFinished(before)) return;
    const { reason = "", message = "" } = end;
    this.#events.record(
      end.type === "Complete"
        ? { about, type: "Normal", reason: "Completed", message: "Job completed" }
        : { about, type: "Warning", reason, message },
    );
  }
}

/** Whether another controller manages the job's status and pods (KEP-4368). */
function isManagedByOthers({ spec }: Job): boolean {
  return (spec?.managedBy ?? BUILT_IN) !== BUILT_IN;
}

const BUILT_IN = "kubernetes.io/job-controller";
