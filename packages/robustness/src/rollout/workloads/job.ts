/**
 * Jobs whose pods sometimes fail, with and without indexes. Verified:
 *
 * - `job-counted-once`: the status never has more succeeded or failed pods than have really ended
 *   that way, and its numbers never decrease. When a job is complete, both numbers are exact.
 * - `job-one-an-index`: an index never has two active pods.
 * - `job-parallelism`: no pod is created beyond the largest parallelism that the job has had.
 */
import { JOBS } from "@sagong/api";
import type { Job } from "@sagong/api/gen/batch-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Random, randomBelow } from "@sagong/base";
import { isActive, filterOwnedBy, ownerOf } from "../object-facts.ts";
import type { StoreChange } from "../simulated-store.ts";
import type { CheckerContext, Workload, WorkloadChecker, WorkloadPlan } from "../workload.ts";
import { NAMESPACE, templateOf } from "./pod-template.ts";
import { create, deletePod, scheduleActions, patch } from "./user-actions.ts";

const INDEX = "batch.kubernetes.io/job-completion-index";
const JOBS_AT_ONCE = 2;
/** Higher than the number of random failures: a job that gives up would test less. */
const BACKOFF_LIMIT = 60;

export const JOB: Workload = {
  name: "job",
  resources: ["jobs"],
  plan: planJobs,
  check: (scene) => new JobChecker(scene),
};

function planJobs(random: Random, { safetyMs }: { readonly safetyMs: number }): WorkloadPlan {
  const below = (limit: number): number => randomBelow(random, limit);
  let made = 0;
  const newJob = (): Job => ({
    metadata: { namespace: NAMESPACE, name: `job-${made++}` },
    spec: {
      completions: 2 + below(8),
      parallelism: 1 + below(4),
      completionMode: below(2) === 0 ? "Indexed" : "NonIndexed",
      backoffLimit: BACKOFF_LIMIT,
      template: jobPodTemplate({ runMs: 200 + below(4_000), failPercent: below(3) * 10 }),
    },
  });
  const begin = Array.from({ length: JOBS_AT_ONCE }, () => create(JOBS, newJob()));
  const steps = scheduleActions(random, safetyMs, () => {
    const one = [JOBS, `job-${below(made)}`] as [typeof JOBS, string];
    const kind = below(6);
    if (kind < 2) return create(JOBS, newJob());
    if (kind < 4) return patch("parallelism", one, { parallelism: 1 + below(4) });
    if (kind < 5) return patch("suspend", one, { suspend: below(2) === 0 });
    return deletePod;
  });
  const settle = Array.from({ length: made }, (_, i) =>
    patch("resume", [JOBS, `job-${i}`], { suspend: false }),
  );
  return { begin, steps, settle };
}

function jobPodTemplate(pod: { readonly runMs: number; readonly failPercent: number }) {
  const template = templateOf({ version: 1, readyMs: 100, ...pod });
  return { ...template, spec: { containers: [], ...template.spec, restartPolicy: "Never" } };
}

type Outcome = "succeeded" | "failed";

class JobChecker implements WorkloadChecker {
  readonly #scene: CheckerContext;
  /**
   * The uids of pods with each outcome, by job uid. Includes pods that were deleted before they
   * ended.
   */
  readonly #ended = new Map<string, Record<Outcome, Set<string>>>();
  readonly #parallelism = new Map<string, number>();

  constructor(scene: CheckerContext) {
    this.#scene = scene;
  }

  onChange({ key, before, after }: StoreChange): void {
    // The cast is safe, because the key prefix determines the type.
    if (key.startsWith("/jobs/") && after) this.#onJobChanged(before as Job, after as Job);
    if (!key.startsWith("/pods/")) return;
    const pod = (after ?? before) as Pod;
    const { phase } = pod.status ?? {};
    if (phase === "Succeeded") this.#endedPodsOf(pod).succeeded.add(pod.metadata.uid ?? "");
    // A pod that is being deleted may be counted as failed before it has ended.
    else if (phase === "Failed" || pod.metadata.deletionTimestamp !== undefined)
      this.#endedPodsOf(pod).failed.add(pod.metadata.uid ?? "");
    if (!before && after) this.#onPodCreated(after as Pod);
  }

  describeMissing(): string | undefined {
    const jobs = this.#scene.store.list("/jobs/") as Job[]; // The key prefix determines the type.
    for (const { metadata, spec, status } of jobs) {
      const isComplete = status?.conditions?.some(
        ({ type, status: is }) => type === "Complete" && is === "True",
      );
      if (!isComplete) return `${metadata.name} is not complete`;
      const { succeeded = 0 } = status ?? {};
      if (succeeded !== spec?.completions) {
        return `${metadata.name} has ${succeeded} as succeeded, expected ${spec?.completions}`;
      }
    }
    return undefined;
  }

  #endedPodsOf(pod: Pod): Record<Outcome, Set<string>> {
    const uid = ownerOf(pod);
    return this.#ended.getOrInsertComputed(uid, () => ({
      succeeded: new Set(),
      failed: new Set(),
    }));
  }

  #onJobChanged(before: Job | undefined, after: Job): void {
    const { uid = "", name } = after.metadata;
    const most = Math.max(this.#parallelism.get(uid) ?? 0, after.spec?.parallelism ?? 1);
    this.#parallelism.set(uid, most);
    for (const outcome of ["succeeded", "failed"] as const) {
      const [was, is] = [before?.status?.[outcome] ?? 0, after.status?.[outcome] ?? 0];
      const ended = this.#ended.get(uid)?.[outcome].size ?? 0;
      if (is >= was && is <= ended) continue;
      const text = `${name} has ${is} as ${outcome}, before ${was}, and ${ended} have ended so`;
      this.#scene.violationLog.recordViolation("job-counted-once", text);
    }
  }

  #onPodCreated(made: Pod): void {
    const uid = ownerOf(made);
    const pods = this.#scene.store.list("/pods/") as Pod[]; // The key prefix determines the type.
    const active = filterOwnedBy(pods, uid).filter(isActive);
    const index = made.metadata.annotations?.[INDEX];
    const same = active.filter(({ metadata }) => metadata.annotations?.[INDEX] === index);
    const { violationLog } = this.#scene;
    if (index !== undefined && same.length > 1) {
      const names = same.map(({ metadata }) => metadata.name).join(", ");
      violationLog.recordViolation("job-one-an-index", `index ${index} has ${names}`);
    }
    const most = this.#parallelism.get(uid) ?? 0;
    if (active.length <= most) return;
    const text = `${made.metadata.name} is one of ${active.length}, more than ${most}`;
    violationLog.recordViolation("job-parallelism", text);
  }
}
