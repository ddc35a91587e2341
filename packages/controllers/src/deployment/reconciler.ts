/** Carries out deployment plans: reads from informers, plans, acts. */
import {
  DEPLOYMENTS,
  isApiError,
  keyOf,
  keyText,
  PODS,
  REPLICA_SETS,
  type Stored,
} from "@sagong/api";
import type { Integer } from "@sagong/api/codec";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { hasEnded, REVISION_ANNOTATION } from "@sagong/api/types";
import {
  applyClaim,
  BY_CONTROLLER,
  BY_NAMESPACE,
  type ControllerContext,
  controllerOf,
  controllerRef,
  type EventRecorder,
  filterClaimable,
  incrementCollisionCount,
  MANY_WORKERS,
  MutationCache,
  PendingWrites,
  planClaim,
  QueueController,
  referenceTo,
  selects,
  writeStatus,
} from "@sagong/client/controller";
import { HASH_LABEL, hasTemplateOf, nameOf } from "./new-replica-set.ts";
import { type DeploymentAction, planDeployment } from "./plan.ts";

type Create = Extract<DeploymentAction, { kind: "create" }>;
type Update = Extract<DeploymentAction, { kind: "update" }>;

export class DeploymentController extends QueueController {
  readonly name: string = "deployment";
  readonly #events: EventRecorder;
  readonly #deployments;
  readonly #replicaSets;
  readonly #pods;
  /**
   * Replica sets as this controller last wrote them. New sizes take effect in plans before the
   * informer reports them.
   */
  readonly #written: MutationCache<ReplicaSet>;
  /** Without these, a late informer would make the controller write the same status again. */
  readonly #writtenDeployments: MutationCache<Deployment>;
  readonly #pendingWrites: PendingWrites;

  constructor(shared: ControllerContext, events: EventRecorder) {
    const context = shared.as("deployment-controller");
    super(context, "deployment", MANY_WORKERS);
    this.#events = events;
    this.#deployments = context.informer(DEPLOYMENTS);
    this.#replicaSets = context.informer(REPLICA_SETS);
    this.#pods = context.informer(PODS);
    this.#written = new MutationCache(this.#replicaSets);
    this.#writtenDeployments = new MutationCache(this.#deployments);
    this.#pendingWrites = new PendingWrites(context.clock);
  }

  start(): void {
    this.#deployments.onChange((now, _before, latest) => {
      if (!now) this.#pendingWrites.forget(latest.metadata.uid);
      this.queue.add(keyText(keyOf(latest)));
    });
    this.#replicaSets.onChange((now, before) => {
      // Enqueues the previous and the current owner. For an orphan, also enqueues every deployment
      // that may adopt it.
      for (const one of [before, now]) if (one) this.#enqueueOwner(one);
      if (now && !controllerOf(now)) this.#enqueueAdopters(now);
    });
    this.#pods.onChange((now, before) => {
      if (before && !isLive(now)) this.#enqueueRecreate(before);
    });
  }

  #enqueueOwner(replicaSet: ReplicaSet): void {
    const owner = controllerOf(replicaSet);
    const { namespace } = replicaSet.metadata;
    if (owner?.kind === "Deployment") this.queue.add(keyText({ namespace, name: owner.name }));
  }

  #enqueueAdopters(replicaSet: ReplicaSet): void {
    const { namespace = "" } = replicaSet.metadata;
    for (const deployment of this.#deployments.index(BY_NAMESPACE).get(namespace)) {
      if (selects(deployment.spec?.selector, replicaSet)) {
        this.queue.add(keyText(keyOf(deployment)));
      }
    }
  }

  /**
   * Enqueues the deployment when a pod has ended. A deployment of type Recreate waits for the last
   * of its old pods.
   */
  #enqueueRecreate({ metadata }: Pod): void {
    const owner = controllerOf({ metadata });
    if (owner?.kind !== "ReplicaSet") return;
    const key = keyText({ namespace: metadata.namespace, name: owner.name });
    const replicaSet = this.#replicaSets.get(key);
    if (replicaSet) this.#enqueueOwner(replicaSet);
  }

  protected async reconcile(key: string): Promise<void> {
    const deployment = this.#writtenDeployments.get(key);
    if (!deployment) return;
    const { client, clock } = this.context;
    const { uid } = deployment.metadata;
    const waitMs = this.#pendingWrites.waitMs(uid);
    if (waitMs !== undefined && waitMs > 0) return this.queue.addAfter(key, waitMs);
    if (waitMs !== undefined) await this.#resyncFromServer(deployment);
    const candidates = filterClaimable(this.#written.index(BY_CONTROLLER), deployment);
    const claim = planClaim(deployment, deployment.spec?.selector, candidates);
    const claimant = { client, resource: DEPLOYMENTS, owner: deployment };
    const owned = await applyClaim(claimant, REPLICA_SETS, claim);
    const withLivePods = this.#withLivePods(owned);
    const nowMs = clock.wallMs();
    const plan = planDeployment({ deployment, owned, withLivePods, nowMs });
    for (const action of plan.actions) await this.#applyAction(deployment, action);
    const annotations = changedRevision(deployment, plan.revision);
    const change = { object: deployment, wanted: plan.status, annotations };
    const written = await writeStatus(client, DEPLOYMENTS, change);
    this.#writtenDeployments.cacheStatus(written, deployment);
    if (plan.wakeAtMs !== undefined) {
      this.queue.addAfter(key, Math.max(0, plan.wakeAtMs - nowMs));
    }
  }

  /** Reads the replica sets from the server. Needed after a write to one of them got no answer. */
  async #resyncFromServer({ metadata: { uid = "", namespace } }: Deployment): Promise<void> {
    const { items } = await this.context.client.list(REPLICA_SETS, { namespace });
    for (const item of items) this.#written.cacheWrite(item);
    this.#pendingWrites.forget(uid);
  }

  #withLivePods(replicaSets: readonly Stored<ReplicaSet>[]): ReadonlySet<string> {
    const pods = this.#pods.index(BY_CONTROLLER);
    const uids = replicaSets.map(({ metadata }) => metadata.uid);
    return new Set(uids.filter((uid) => pods.get(uid).some(isLive)));
  }

  async #applyAction(deployment: Stored<Deployment>, action: DeploymentAction): Promise<void> {
    const { client } = this.context;
    switch (action.kind) {
      case "create":
        return this.#create(deployment, action);
      case "update":
        return this.#update(deployment, action);
      case "delete":
        await client.delete(REPLICA_SETS, keyOf(action.replicaSet), {
          propagationPolicy: "Background",
          preconditions: { uid: action.replicaSet.metadata.uid },
        });
        return;
    }
  }

  /**
   * Updates only the version that the plan was made for, so that an outdated plan cannot scale
   * twice.
   */
  async #update(deployment: Stored<Deployment>, update: Update): Promise<void> {
    const { replicaSet, replicas, annotations, minReadySeconds } = update;
    const { resourceVersion, name } = replicaSet.metadata;
    const before = replicaSet.spec?.replicas ?? 1;
    const spec = {
      ...(replicas === before ? {} : { replicas }),
      ...(minReadySeconds === (replicaSet.spec?.minReadySeconds ?? 0) ? {} : { minReadySeconds }),
    };
    const patch = { metadata: { resourceVersion, annotations }, spec };
    const { client } = this.context;
    const write = client.patch(REPLICA_SETS, keyOf(replicaSet), patch, { type: "merge" });
    this.#written.cacheWrite(await this.#trackWrite(deployment, write));
    if (replicas === before) return;
    const way = replicas > before ? "up" : "down";
    this.#recordEvent(
      deployment,
      `Scaled ${way} replica set ${name} from ${before} to ${replicas}`,
    );
  }

  async #trackWrite<T>({ metadata }: Stored<Deployment>, write: Promise<T>): Promise<T> {
    try {
      return await write;
    } catch (error) {
      this.#pendingWrites.recordFailure(metadata.uid, error);
      throw error;
    }
  }

  async #create(deployment: Stored<Deployment>, { replicas, annotations }: Create): Promise<void> {
    const { spec, metadata } = deployment;
    if (!spec) return;
    const { name, hash } = nameOf(deployment);
    const labels = { ...spec.template.metadata?.labels, [HASH_LABEL]: hash };
    const replicaSet: ReplicaSet = {
      metadata: {
        name,
        namespace: metadata.namespace,
        labels,
        annotations,
        ownerReferences: [controllerRef(deployment, { apiVersion: "apps/v1", kind: "Deployment" })],
      },
      spec: {
        replicas,
        selector: {
          ...spec.selector,
          matchLabels: { ...spec.selector.matchLabels, [HASH_LABEL]: hash },
        },
        template: { ...spec.template, metadata: { ...spec.template.metadata, labels } },
        ...(spec.minReadySeconds === undefined ? {} : { minReadySeconds: spec.minReadySeconds }),
      },
    };
    try {
      const write = this.context.client.create(REPLICA_SETS, replicaSet);
      this.#written.cacheWrite(await this.#trackWrite(deployment, write));
    } catch (error) {
      if (!isApiError(error, "AlreadyExists")) throw error;
      return this.#resolveCollision(deployment, name);
    }
    if (replicas > 0)
      this.#recordEvent(deployment, `Scaled up replica set ${name} from 0 to ${replicas}`);
  }

  /**
   * Handles a replica set name that is already taken. If the replica set is ours, the informer is
   * only stale. Otherwise the hash must change.
   */
  async #resolveCollision(deployment: Deployment, name: string): Promise<void> {
    const { namespace, uid } = deployment.metadata;
    const { client } = this.context;
    const there = await client.get(REPLICA_SETS, { namespace, name });
    this.#written.cacheWrite(there);
    if (controllerOf(there)?.uid === uid && hasTemplateOf(deployment, there)) return;
    await incrementCollisionCount(client, DEPLOYMENTS, deployment);
  }

  #recordEvent(deployment: Deployment, message: string): void {
    this.#events.record({
      about: referenceTo(DEPLOYMENTS, deployment),
      type: "Normal",
      reason: "ScalingReplicaSet",
      message,
    });
  }
}

/** The annotation to write, or undefined if the deployment has this revision. */
function changedRevision(
  { metadata }: Deployment,
  revision: Integer | undefined,
): Record<string, string> | undefined {
  const text = String(revision);
  const isSame = revision === undefined || metadata.annotations?.[REVISION_ANNOTATION] === text;
  return isSame ? undefined : { [REVISION_ANNOTATION]: text };
}

/** Whether the pod has not ended yet. A terminating pod is live until it is gone. */
function isLive(pod: Pod | undefined): boolean {
  return pod !== undefined && !hasEnded(pod);
}
