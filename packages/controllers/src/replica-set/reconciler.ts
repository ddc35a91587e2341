/**
 * Carries out replica set plans: adopts, creates and deletes pods, and writes the status. The same
 * code serves replication controllers.
 */
import { REPLICA_SETS, type Stored } from "@sagong/api";
import type { ReplicaSet } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { isActive } from "@sagong/api/types";
import { errorText } from "@sagong/base";
import {
  BY_CONTROLLER,
  type ControllerContext,
  controllerOf,
  type EventRecorder,
  keepObservedGeneration,
  MANY_WORKERS,
  MutationCache,
  PodControl,
  type PodOwnerKind,
  QueueController,
  writeStatus,
} from "@sagong/client/controller";
import type { Informer } from "@sagong/client/informer";
import {
  planReplicaSet,
  type ReplicaSetFailure,
  type ReplicaSetPlan,
  type ReplicatedWorkload,
  withFailure,
} from "./plan.ts";

export interface ReplicatedKind<O extends ReplicatedWorkload> extends PodOwnerKind<O> {
  readonly queue: string;
  /** Whether the status has a field for terminating pods. */
  readonly tellsTerminating: boolean;
}

export class ReplicatedController<O extends ReplicatedWorkload> extends QueueController {
  readonly name: string;
  readonly #kind: ReplicatedKind<O>;
  readonly #replicaSets: Informer<O>;
  /** Without these, a late informer would make the controller write the same status again. */
  readonly #written: MutationCache<O>;
  readonly #pods: PodControl<O>;

  constructor(context: ControllerContext, events: EventRecorder, kind: ReplicatedKind<O>) {
    super(context, kind.queue, MANY_WORKERS);
    this.name = kind.resource.kind.toLowerCase();
    this.#kind = kind;
    this.#replicaSets = context.informer(kind.resource);
    this.#written = new MutationCache(this.#replicaSets);
    this.#pods = new PodControl(context, events, kind);
  }

  start(): void {
    this.#pods.watch((key) => this.queue.add(key));
  }

  protected async reconcile(key: string): Promise<void> {
    const replicaSet = this.#written.get(key);
    if (!replicaSet) return;
    const pods = await this.#pods.claim(replicaSet);
    this.queue.throttle(key, pods.length);
    const related = (): readonly Pod[] => this.#relatedPods(replicaSet, pods);
    const { resource, tellsTerminating } = this.#kind;
    const terminating = tellsTerminating ? this.#pods.countTerminating(replicaSet) : undefined;
    const nowMs = this.context.clock.wallMs();
    const observation = { replicaSet, pods, related, terminating, nowMs };
    const plan = planReplicaSet(observation);
    const waitMs = this.#pods.waitMs(replicaSet);
    const failure = waitMs === 0 ? await this.#manageReplicas(replicaSet, plan) : undefined;
    const seen =
      waitMs === 0 ? plan.status : keepObservedGeneration(plan.status, replicaSet.status);
    const wanted = withFailure(observation, seen, failure?.condition);
    const written = await writeStatus(this.context.client, resource, {
      object: replicaSet,
      wanted,
    });
    this.#written.cacheStatus(written, replicaSet);
    if (plan.wakeAtMs !== undefined) this.queue.addAfter(key, plan.wakeAtMs - nowMs);
    if (waitMs > 0) this.queue.addAfter(key, waitMs);
    if (failure) throw failure.error;
  }

  /** Creates and deletes pods. Returns any failure in the form that the status needs. */
  async #manageReplicas(
    replicaSet: Stored<O>,
    { create, remove }: ReplicaSetPlan,
  ): Promise<{ readonly condition: ReplicaSetFailure; readonly error: unknown } | undefined> {
    const reason = create > 0 ? "FailedCreate" : "FailedDelete";
    try {
      if (create > 0) await this.#pods.create(replicaSet, replicaSet.spec?.template, create);
      if (remove.length > 0) await this.#pods.remove(replicaSet, remove);
      return undefined;
    } catch (error) {
      return { condition: { reason, message: errorText(error) }, error };
    }
  }

  /** Active pods of this replica set and of its owner's other replica sets. */
  #relatedPods(replicaSet: O, pods: readonly Pod[]): readonly Pod[] {
    const owner = controllerOf(replicaSet)?.uid;
    if (owner === undefined) return pods;
    const siblings = this.#replicaSets.index(BY_CONTROLLER).get(owner);
    return siblings.flatMap(({ metadata }) => this.#pods.podsOf(metadata.uid)).filter(isActive);
  }
}

const KIND: ReplicatedKind<ReplicaSet> = {
  queue: "replicaset",
  resource: REPLICA_SETS,
  selectorOf: ({ spec }) => spec?.selector,
  tellsTerminating: true,
};

export class ReplicaSetController extends ReplicatedController<ReplicaSet> {
  constructor(context: ControllerContext, events: EventRecorder) {
    super(context.as("replicaset-controller"), events, KIND);
  }
}
