/**
 * Removes the job finalizer from pods whose job is gone or has released them. No job will count
 * these pods, and nobody else would remove the finalizer.
 */
import { ifFound, JOBS, keyOf, keyText, PODS } from "@sagong/api";
import type { Job } from "@sagong/api/gen/batch-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import {
  BY_CONTROLLER,
  BY_NAMESPACE,
  type ControllerContext,
  controllerOf,
  selects,
  type WorkQueue,
} from "@sagong/client/controller";
import { isTracked } from "./job-pod.ts";
import { removeTrackingFinalizer } from "./release-pod.ts";

export class OrphanedPods {
  readonly #context: ControllerContext;
  readonly #jobs;
  readonly #pods;
  readonly #queue: WorkQueue;

  constructor(context: ControllerContext) {
    this.#context = context;
    this.#jobs = context.informer(JOBS);
    this.#pods = context.informer(PODS);
    this.#queue = context.workQueue("job_orphan_pod", (key) => this.#syncOrphan(key));
  }

  start(): void {
    this.#pods.onChange((pod) => {
      if (pod) this.#enqueueIfOrphan(pod);
    });
    this.#jobs.onChange((now, before) => {
      if (now || !before) return;
      const pods = this.#pods.index(BY_CONTROLLER);
      for (const pod of pods.get(before.metadata.uid)) this.#enqueueIfOrphan(pod);
    });
  }

  close(): Promise<void> {
    return this.#queue.close();
  }

  #enqueueIfOrphan(pod: Pod): void {
    if (isTracked(pod) && !this.#ownerOf(pod)) this.#queue.add(keyText(keyOf(pod)));
  }

  /** The job that owns the pod or is about to adopt it. */
  #ownerOf(pod: Pod): Job | undefined {
    const { namespace = "" } = pod.metadata;
    const owner = controllerOf(pod);
    if (owner) {
      const job = this.#jobs.get(keyText({ namespace, name: owner.name }));
      return job?.metadata.uid === owner.uid ? job : undefined;
    }
    return this.#jobs
      .index(BY_NAMESPACE)
      .get(namespace)
      .find(
        ({ metadata, spec }) =>
          metadata.deletionTimestamp === undefined && selects(spec?.selector, pod),
      );
  }

  async #syncOrphan(key: string): Promise<void> {
    const pod = this.#pods.get(key);
    if (!pod || !isTracked(pod) || this.#ownerOf(pod) || (await this.#hasOwner(pod))) return;
    await removeTrackingFinalizer(this.#context.client, pod);
  }

  /**
   * Asks the API server whether the pod's job exists. The informer may be late, and a pod must not
   * be released before it is counted.
   */
  async #hasOwner(pod: Pod): Promise<boolean> {
    const owner = controllerOf(pod);
    if (owner?.kind !== JOBS.kind) return false;
    const { namespace } = pod.metadata;
    const job = await ifFound(this.#context.client.get(JOBS, { namespace, name: owner.name }));
    return job !== undefined && job.metadata.uid === owner.uid;
  }
}
