/**
 * Creates the claims of ephemeral volumes, which live as long as their pod. The pod owns them, so
 * the garbage collector deletes them with the pod.
 */
import { isApiError, keyOf, keyText, PERSISTENT_VOLUME_CLAIMS as CLAIMS, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { volumeClaimNames } from "@sagong/api/types";
import { errorText } from "@sagong/base";
import {
  type ControllerContext,
  type EventRecorder,
  QueueController,
  referenceTo,
} from "@sagong/client/controller";
import type { IndexDefinition } from "@sagong/client/informer";
import { planEphemeral } from "./plan.ts";

/** Pods, indexed by the claims that are created for them. */
const BY_CLAIM: IndexDefinition<Pod> = {
  keysOf: (pod) =>
    hasEphemeral(pod)
      ? volumeClaimNames(pod).map((name) => keyText({ namespace: pod.metadata.namespace, name }))
      : [],
};

export class EphemeralVolumeController extends QueueController {
  readonly name: string = "ephemeral-volume-controller";
  readonly #events: EventRecorder;
  readonly #pods;
  readonly #claims;

  constructor(shared: ControllerContext, events: EventRecorder) {
    const context = shared.as("ephemeral-volume-controller");
    super(context, "ephemeral_volume");
    this.#events = events;
    this.#pods = context.informer(PODS);
    this.#claims = context.informer(CLAIMS);
  }

  start(): void {
    this.#pods.onChange((now, before) => {
      // A pod's volumes never change. Therefore a pod only needs a check when it is new, or when
      // one of its claims is deleted.
      if (now && hasEphemeral(now) && now.metadata.uid !== before?.metadata.uid)
        this.queue.add(keyText(keyOf(now)));
    });
    this.#claims.onChange((now, before) => {
      if (now || !before) return;
      for (const pod of this.#pods.index(BY_CLAIM).get(keyText(keyOf(before))))
        this.queue.add(keyText(keyOf(pod)));
    });
  }

  protected async reconcile(key: string): Promise<void> {
    const pod = this.#pods.get(key);
    if (!pod) return;
    const { namespace } = pod.metadata;
    const find = (name: string) => this.#claims.get(keyText({ namespace, name }));
    for (const plan of planEphemeral(pod, find)) {
      if (plan.kind === "taken") throw this.#recordFailure(pod, plan.volume, plan.why);
      try {
        await this.context.client.create(CLAIMS, plan.claim);
      } catch (error) {
        if (isApiError(error, "AlreadyExists")) continue; // We created the claim; the informer is late.
        const why = `create PVC ${plan.claim.metadata.name}: ${errorText(error)}`;
        throw this.#recordFailure(pod, plan.volume, why);
      }
    }
  }

  /**
   * Reports the failure as an event of the pod. The caller throws the returned error, so that the
   * pod is retried.
   */
  #recordFailure(pod: Pod, volume: string, why: string): Error {
    const message = `ephemeral volume ${volume}: ${why}`;
    const about = referenceTo(PODS, pod);
    this.#events.record({ about, type: "Warning", reason: "FailedBinding", message });
    return new Error(message);
  }
}

function hasEphemeral({ spec }: Pod): boolean {
  return spec?.volumes?.some(({ ephemeral }) => ephemeral !== undefined) ?? false;
}
