/**
 * Carries out stateful set plans: maintains revisions and claims, creates and deletes pods, and
 * writes the status.
 */
import { isApiError, PODS, STATEFUL_SETS, type Stored } from "@sagong/api";
import type { StatefulSet } from "@sagong/api/gen/apps-v1";
import { errorText } from "@sagong/base";
import {
  type ControllerContext,
  type EventRecorder,
  isBeingDeleted,
  keepObservedGeneration,
  patchIfUnchanged,
  PodControl,
  QueueController,
  RevisionHistory,
  writeStatus,
} from "@sagong/client/controller";
import type { ControllerAddOns } from "../add-ons.ts";
import { ClaimControl } from "./claim-control.ts";
import { identityLabels, ordinalOf, podOf, revisionOf } from "./identity.ts";
import {
  type NumberedPod,
  planStatefulSet,
  type StatefulSetChange,
  type StatefulSetRepairs,
} from "./plan.ts";
import { ReplacementDelay } from "./successor-delay.ts";

/** Time until the next check whether a terminating claim is gone. */
const CLAIM_RETRY_MS = 1_000;

export class StatefulSetController extends QueueController {
  readonly name: string = "statefulset";
  readonly #sets;
  readonly #pods: PodControl<StatefulSet>;
  readonly #claims: ClaimControl;
  readonly #history: RevisionHistory<StatefulSet>;
  readonly #successors = new ReplacementDelay();
  readonly #updatesUnready;

  constructor(shared: ControllerContext, events: EventRecorder, addOns?: ControllerAddOns) {
    const context = shared.as("statefulset-controller");
    super(context, "statefulset");
    this.#updatesUnready = addOns?.updatesUnready;
    this.#sets = context.informer(STATEFUL_SETS);
    this.#pods = new PodControl(context, events, {
      resource: STATEFUL_SETS,
      selectorOf: ({ spec }) => spec?.selector,
      // An ordinal is occupied until its pod is gone. Pods with other names do not belong to the
      // set.
      isCandidate: (pod, set) => ordinalOf(set, pod) !== undefined,
    });
    this.#claims = new ClaimControl(context, (...event) => this.#pods.recordEvent(...event));
    this.#history = new RevisionHistory(context, {
      resource: STATEFUL_SETS,
      hashLabel: "controller.kubernetes.io/hash",
    });
  }

  start(): void {
    this.#pods.watch((key) => this.queue.add(key));
  }

  protected async reconcile(key: string): Promise<void> {
    const set = this.#sets.get(key);
    // New objects would delay the deletion of the set.
    if (!set || isBeingDeleted(set)) return this.#successors.forget(key);
    const revisions = await this.#history.sync(set);
    if (!revisions) return; // The status change triggers the next run.
    const { present: update, all } = revisions;
    const { currentRevision } = set.status ?? {};
    const current = all.find(({ metadata }) => metadata.name === currentRevision) ?? update;
    const pods = await this.#pods.claim(set);
    this.queue.throttle(key, pods.length);
    const nowMs = this.context.clock.wallMs();
    const plan = planStatefulSet({
      set,
      pods,
      current,
      update,
      nowMs,
      updatesUnready: this.#updatesUnready,
    });
    const waitMs = this.#pods.waitMs(set);
    const wanted = waitMs === 0 ? plan.status : keepObservedGeneration(plan.status, set.status);
    await writeStatus(this.context.client, STATEFUL_SETS, { object: set, wanted });
    if (plan.wakeAtMs !== undefined) this.queue.addAfter(key, plan.wakeAtMs - nowMs);
    if (waitMs > 0) return this.queue.addAfter(key, waitMs);
    await this.#claims.setClaimOwners(set, pods);
    const successorMs = this.#successors.waitMs(key, {
      present: pods.flatMap((pod) => ordinalOf(set, pod) ?? []),
      wanted: plan.create.map(({ ordinal }) => ordinal),
      nowMs: this.context.clock.monotonicMs(),
    });
    if (successorMs > 0) this.queue.addAfter(key, successorMs);
    const change = successorMs > 0 ? { ...plan, create: [] } : plan;
    if (!(await this.#applyPodChanges(set, change))) this.queue.addAfter(key, CLAIM_RETRY_MS);
    await this.#repairPods(set, plan);
    const live = [current.metadata.name, ...pods.map(revisionOf)].filter(
      (name) => name !== undefined,
    );
    await this.#history.truncate(set, revisions, new Set(live));
  }

  async #repairPods(
    set: Stored<StatefulSet>,
    { relabel, pending }: StatefulSetRepairs,
  ): Promise<void> {
    for (const { ordinal } of pending) await this.#claims.prepare(set, ordinal);
    for (const { ordinal, pod } of relabel) {
      const metadata = { labels: identityLabels(set, ordinal) };
      try {
        await patchIfUnchanged(this.context.client, PODS, pod, { metadata });
        this.#pods.recordEvent(set, "SuccessfulUpdate", `Updated pod: ${pod.metadata.name}`);
      } catch (error) {
        if (isApiError(error, "NotFound", "Conflict")) continue; // That change triggers the next run.
        this.#pods.recordEvent(set, "FailedUpdate", `Error updating: ${errorText(error)}`);
        throw error;
      }
    }
  }

  /** Creates and deletes pods. Returns false if a pod must wait for a claim. */
  async #applyPodChanges(
    set: Stored<StatefulSet>,
    { create, remove }: StatefulSetChange,
  ): Promise<boolean> {
    const prepared: NumberedPod[] = [];
    for (const one of create) if (await this.#claims.prepare(set, one.ordinal)) prepared.push(one);
    if (prepared.length + remove.length > 0) {
      await this.#pods.change(set, { create: prepared.map((one) => podOf(set, one)), remove });
    }
    return prepared.length === create.length;
  }
}
