/**
 * Adopts, creates and deletes the pods of an owner, and records events. Each controller makes its
 * own plan; the rules here apply to all of them:
 *
 * PO1 Nothing more is created or deleted for an owner until the informer shows the previous changes, or
 *     until the API server has been asked about a write without a response.
 * PO2 Pods are created in batches that double after each success (slow start). A template that is always
 *     refused therefore costs one failed request and not hundreds.
 */
import {
  apiVersionOf,
  isApiError,
  isNamespaceTerminating,
  keyOf,
  keyText,
  type KubeObject,
  PODS,
  type Resource,
  type Stored,
} from "@sagong/api";
import type { Pod, PodTemplateSpec } from "@sagong/api/gen/core-v1";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import { isActive, isTerminating } from "@sagong/api/types";
import { errorText } from "@sagong/base";
import type { Informer } from "../informer/informer.ts";
import type { ControllerContext } from "./controller-context.ts";
import { applyClaim, filterClaimable, planClaim, selects } from "./controller-ref-manager.ts";
import type { EventRecorder } from "./event-recorder.ts";
import { Expectations } from "./expectations.ts";
import { BY_CONTROLLER, BY_NAMESPACE } from "./informer-indexes.ts";
import { controllerOf, controllerRef, referenceTo } from "./owner-reference.ts";
import { PendingWrites } from "./pending-writes.ts";
import { RequestLimit } from "./request-limit.ts";

export interface PodOwnerKind<O extends KubeObject> {
  readonly resource: Resource<O>;
  readonly selectorOf: (owner: O) => LabelSelector | undefined;
  /** Whether `claim` should consider a pod. Default: all active pods. */
  readonly isCandidate?: (pod: Stored<Pod>, owner: O) => boolean;
  /** Finalizer that pods have while they belong to the owner. New pods are created with it. */
  readonly finalizer?: string;
}

/** A pod to create. */
export interface DesiredPod {
  readonly template: PodTemplateSpec | undefined;
  /** Name of the pod. Default: `generateName` with random characters. */
  readonly name?: string;
  /** Prefix of a generated name. Default: the owner's name and a hyphen. */
  readonly generateName?: string;
}

export interface PodChanges {
  readonly create: readonly DesiredPod[];
  readonly remove: readonly Stored<Pod>[];
}

/** Size of the first batch of creations. */
const FIRST_BATCH = 1;
/** Limit over all owners. More requests would only wait in the server, and delay lease renewals. */
const MAX_REQUESTS = 128;

export class PodControl<O extends KubeObject> {
  readonly #context: ControllerContext;
  readonly #events: EventRecorder;
  readonly #owned: PodOwnerKind<O>;
  readonly #owners: Informer<O>;
  readonly #pods: Informer<Pod>;
  readonly #expectations: Expectations;
  readonly #pendingWrites: PendingWrites;
  readonly #requests = new RequestLimit(MAX_REQUESTS);

  constructor(context: ControllerContext, events: EventRecorder, owned: PodOwnerKind<O>) {
    this.#context = context;
    this.#events = events;
    this.#owned = owned;
    this.#owners = context.informer(owned.resource);
    this.#pods = context.informer(PODS);
    this.#expectations = new Expectations(context.clock);
    this.#pendingWrites = new PendingWrites(context.clock);
  }

  /** Calls `enqueue` with the key of each owner that has changed or whose pods have changed. */
  watch(enqueue: (key: string) => void): void {
    this.#owners.onChange((now, _before, latest) => {
      if (!now) {
        this.#expectations.forget(latest.metadata.uid);
        this.#pendingWrites.forget(latest.metadata.uid);
      }
      enqueue(keyText(keyOf(latest)));
    });
    this.#pods.onChange((now, before) => {
      // Enqueues the previous and the current owner. For an orphan, also enqueues every owner that
      // may adopt it.
      if (before && controllerOf(before)?.uid !== (now && controllerOf(now)?.uid)) {
        this.#observe(before, { isGoing: true, enqueue });
      }
      if (now) {
        const isGoing = now.metadata.deletionTimestamp !== undefined;
        this.#observe(now, { isGoing, enqueue });
        if (!controllerOf(now)) this.#enqueueAdopters(now, enqueue);
      }
    });
  }

  /** Adopts and releases pods. Resolves with the pods that belong to the owner afterwards. */
  async claim(owner: Stored<O>): Promise<readonly Stored<Pod>[]> {
    if (this.#pendingWrites.waitMs(uidOf(owner)) === 0) await this.#resyncFromServer(owner);
    const { resource, selectorOf, isCandidate = isActive, finalizer } = this.#owned;
    const candidates = filterClaimable(this.#pods.index(BY_CONTROLLER), owner).filter((pod) =>
      isCandidate(pod, owner),
    );
    const { client } = this.#context;
    const claim = planClaim(owner, selectorOf(owner), candidates);
    return applyClaim({ client, resource, owner, finalizer }, PODS, claim);
  }

  /** All pods of an owner of any kind, as the informer shows them. */
  podsOf(ownerUid: string): readonly Stored<Pod>[] {
    return this.#pods.index(BY_CONTROLLER).get(ownerUid);
  }

  countTerminating(owner: Stored<O>): number {
    const selector = this.#owned.selectorOf(owner);
    const going = this.podsOf(uidOf(owner)).filter(isTerminating);
    return going.filter((pod) => selects(selector, pod)).length;
  }

  /** Maximum time to wait until pods may be created and deleted (PO1). 0: allowed now. */
  waitMs(owner: Stored<O>): number {
    const uid = uidOf(owner);
    return this.#pendingWrites.waitMs(uid) ?? this.#expectations.waitMs(uid);
  }

  /** Creates `count` equal pods. Same rules as `change`. */
  create(owner: Stored<O>, template: PodTemplateSpec | undefined, count: number): Promise<void> {
    return this.change(owner, { create: Array.from({ length: count }, () => ({ template })) });
  }

  /** Deletes pods. Same rules as `change`. */
  remove(owner: Stored<O>, pods: readonly Stored<Pod>[]): Promise<void> {
    return this.change(owner, { remove: pods });
  }

  /**
   * Creates and deletes pods. Waits for all requests, and then rejects with the first error, if
   * there is any.
   */
  async change(owner: Stored<O>, { create = [], remove = [] }: Partial<PodChanges>): Promise<void> {
    this.#expectations.reset(uidOf(owner));
    await settleAllThenThrow([
      this.#slowStartBatch(owner, create),
      ...remove.map((pod) => this.#remove(owner, pod)),
    ]);
  }

  /** Records an event for the owner. A reason that begins with "Failed" makes it a warning. */
  recordEvent(owner: O, reason: string, message: string): void {
    this.#events.record({
      about: referenceTo(this.#owned.resource, owner),
      type: reason.startsWith("Failed") ? "Warning" : "Normal",
      reason,
      message,
    });
  }

  #observe(
    pod: Stored<Pod>,
    { isGoing, enqueue }: { readonly isGoing: boolean; readonly enqueue: (key: string) => void },
  ): void {
    const owner = controllerOf(pod);
    if (owner?.kind !== this.#owned.resource.kind) return;
    this.#expectations.observe(owner.uid, uidOf(pod), { isGoing });
    enqueue(keyText({ namespace: pod.metadata.namespace, name: owner.name }));
  }

  #enqueueAdopters(pod: Pod, enqueue: (key: string) => void): void {
    for (const owner of this.#owners.index(BY_NAMESPACE).get(pod.metadata.namespace ?? "")) {
      if (selects(this.#owned.selectorOf(owner), pod)) enqueue(keyText(keyOf(owner)));
    }
  }

  /**
   * Reads the owner's pods from the API server after a creation or deletion got no response. The
   * result shows which changes the informer still has to report.
   */
  async #resyncFromServer(owner: Stored<O>): Promise<void> {
    const uid = uidOf(owner);
    const { namespace } = owner.metadata;
    const { items } = await this.#context.client.list(PODS, { namespace });
    // Finished pods are included: the informer reports them as finished, but never as deleted.
    const own = items.filter((pod) => controllerOf(pod)?.uid === uid && !isTerminating(pod));
    const version = Number(this.#pods.version ?? "0");
    this.#expectations.reset(uid);
    for (const pod of own) {
      const isShown = this.#pods.get(keyText(keyOf(pod)))?.metadata.uid === pod.metadata.uid;
      // If the informer has passed this version and lacks the pod, the pod has already been
      // deleted.
      const isLate = Number(pod.metadata.resourceVersion ?? "0") > version;
      if (!isShown && isLate) this.#expectations.expectCreation(uid, uidOf(pod));
    }
    const there = new Set(own.map(uidOf));
    for (const pod of this.podsOf(uid).filter(isActive)) {
      if (!there.has(uidOf(pod))) this.#expectations.expectDeletion(uid, uidOf(pod));
    }
    this.#pendingWrites.forget(uid);
  }

  async #slowStartBatch(owner: Stored<O>, wanted: readonly DesiredPod[]): Promise<void> {
    let batch = FIRST_BATCH;
    for (let made = 0; made < wanted.length;) {
      const next = wanted.slice(made, made + batch);
      await settleAllThenThrow(next.map((one) => this.#create(owner, this.#buildPod(owner, one))));
      made += next.length;
      batch *= 2;
    }
  }

  #buildPod(owner: Stored<O>, { template, name, generateName }: DesiredPod): Pod {
    const { resource } = this.#owned;
    const kind = { apiVersion: apiVersionOf(resource), kind: resource.kind };
    return {
      metadata: {
        ...(name === undefined
          ? { generateName: generateName ?? `${owner.metadata.name}-` }
          : { name }),
        namespace: owner.metadata.namespace,
        labels: template?.metadata?.labels,
        annotations: template?.metadata?.annotations,
        finalizers: template?.metadata?.finalizers,
        ownerReferences: [controllerRef(owner, kind)],
      },
      spec: template?.spec,
    };
  }

  async #create(owner: Stored<O>, pod: Pod): Promise<void> {
    try {
      const created = await this.#requests.run(() => this.#context.client.create(PODS, pod));
      this.#expectations.expectCreation(uidOf(owner), uidOf(created));
      this.recordEvent(owner, "SuccessfulCreate", `Created pod: ${created.metadata.name}`);
    } catch (error) {
      // Nothing can be created in a terminating namespace, and the owner will be deleted, too.
      if (isNamespaceTerminating(error)) return;
      this.#pendingWrites.recordFailure(uidOf(owner), error);
      this.recordEvent(owner, "FailedCreate", `Error creating: ${errorText(error)}`);
      throw error;
    }
  }

  async #remove(owner: Stored<O>, pod: Stored<Pod>): Promise<void> {
    const [ownerUid, uid] = [uidOf(owner), uidOf(pod)];
    this.#expectations.expectDeletion(ownerUid, uid);
    try {
      await this.#requests.run(() =>
        this.#context.client.delete(PODS, keyOf(pod), { preconditions: { uid } }),
      );
      this.recordEvent(owner, "SuccessfulDelete", `Deleted pod: ${pod.metadata.name}`);
    } catch (error) {
      this.#expectations.cancelDeletion(ownerUid, uid);
      this.#pendingWrites.recordFailure(ownerUid, error);
      if (isApiError(error, "NotFound", "Conflict")) return; // The pod is gone or was replaced.
      this.recordEvent(owner, "FailedDelete", `Error deleting: ${errorText(error)}`);
      throw error;
    }
  }
}

function uidOf({ metadata }: Stored): string {
  return metadata.uid;
}

/** Waits for all calls, and then throws the first error. */
async function settleAllThenThrow(calls: readonly Promise<void>[]): Promise<void> {
  for (const outcome of await Promise.allSettled(calls)) {
    if (outcome.status === "rejected") throw outcome.reason;
  }
}
