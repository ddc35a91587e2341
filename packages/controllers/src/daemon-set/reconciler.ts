/**
 * Carries out daemon set plans: maintains revisions, creates and deletes pods, and writes the
 * status.
 */
import { DAEMON_SETS, keyOf, keyText, NODES, type Stored } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { DaemonSet } from "@sagong/api/gen/apps-v1";
import type { Node } from "@sagong/api/gen/core-v1";
import { hasEnded } from "@sagong/api/types";
import {
  type ControllerContext,
  type EventRecorder,
  isBeingDeleted,
  keepObservedGeneration,
  PodControl,
  QueueController,
  RevisionHistory,
  type Revisions,
  writeStatus,
} from "@sagong/client/controller";
import { FailureBackoff } from "./failure-backoff.ts";
import { daemonTemplate, HASH_LABEL, nodeNameOf, pinToNode } from "./placement.ts";
import { isFailed, planDaemonSet } from "./plan.ts";
import type { DaemonChange } from "./rolling-update.ts";

export class DaemonSetController extends QueueController {
  readonly name: string = "daemonset";
  readonly #daemonSets;
  readonly #nodes;
  readonly #pods: PodControl<DaemonSet>;
  readonly #history: RevisionHistory<DaemonSet>;
  readonly #backoff: FailureBackoff;

  constructor(shared: ControllerContext, events: EventRecorder) {
    const context = shared.as("daemon-set-controller");
    super(context, "daemonset");
    this.#daemonSets = context.informer(DAEMON_SETS);
    this.#nodes = context.informer(NODES);
    this.#pods = new PodControl(context, events, {
      resource: DAEMON_SETS,
      selectorOf: ({ spec }) => spec?.selector,
      // A node is occupied until its last pod has ended. A failed pod stays visible, so that it is
      // replaced.
      isCandidate: (pod) => !(hasEnded(pod) && isBeingDeleted(pod)),
    });
    this.#history = new RevisionHistory(context, { resource: DAEMON_SETS, hashLabel: HASH_LABEL });
    this.#backoff = new FailureBackoff(context.clock);
  }

  start(): void {
    this.#pods.watch((key) => this.queue.add(key));
    this.#nodes.onChange((now, before) => {
      // Nodes update their status all the time. Only changes that affect pod placement matter here.
      if (now && before && equalTrees(placementFieldsOf(now), placementFieldsOf(before))) return;
      for (const daemonSet of this.#daemonSets.list()) this.queue.add(keyText(keyOf(daemonSet)));
    });
  }

  protected async reconcile(key: string): Promise<void> {
    const daemonSet = this.#daemonSets.get(key);
    if (!daemonSet || isBeingDeleted(daemonSet)) return;
    const revisions = await this.#history.sync(daemonSet);
    if (!revisions) return; // The status change triggers the next run.
    const { present } = revisions;
    const hash = present.metadata.labels?.[HASH_LABEL] ?? present.metadata.name;
    const pods = await this.#pods.claim(daemonSet);
    const nodes = this.#nodes.list();
    this.queue.throttle(key, pods.length + nodes.length);
    const nowMs = this.context.clock.wallMs();
    const plan = planDaemonSet({
      daemonSet,
      nodes,
      pods,
      hash,
      nowMs,
      failureWaitMs: (nodeName) => this.#backoff.waitMs(backoffKey(daemonSet, nodeName)),
    });
    const waitMs = this.#pods.waitMs(daemonSet);
    const wanted =
      waitMs === 0 ? plan.status : keepObservedGeneration(plan.status, daemonSet.status);
    await writeStatus(this.context.client, DAEMON_SETS, { object: daemonSet, wanted });
    if (plan.wakeAtMs !== undefined) this.queue.addAfter(key, plan.wakeAtMs - nowMs);
    if (waitMs > 0) return this.queue.addAfter(key, waitMs);
    await this.#applyPodChanges(daemonSet, plan, hash);
    await this.#trimHistory(daemonSet, revisions);
  }

  async #applyPodChanges(
    daemonSet: Stored<DaemonSet>,
    { create, remove }: DaemonChange,
    hash: string,
  ): Promise<void> {
    if (create.length + remove.length === 0) return;
    for (const pod of remove.filter(hasEnded)) {
      const [what, nodeName] = [keyText(keyOf(pod)), nodeNameOf(pod) ?? ""];
      if (isFailed(pod)) {
        this.#backoff.recordReplacement(backoffKey(daemonSet, nodeName));
        const message = `Found failed daemon pod ${what} on node ${nodeName}, will try to kill it`;
        this.#pods.recordEvent(daemonSet, "FailedDaemonPod", message);
      } else {
        const message = `Found succeeded daemon pod ${what} on node ${nodeName}, will try to delete it`;
        this.#pods.recordEvent(daemonSet, "SucceededDaemonPod", message);
      }
    }
    const template = daemonTemplate(daemonSet, hash);
    const wanted = create.map((nodeName) => ({ template: pinToNode(template, nodeName) }));
    await this.#pods.change(daemonSet, { create: wanted, remove });
  }

  #trimHistory(daemonSet: Stored<DaemonSet>, revisions: Revisions): Promise<void> {
    const pods = this.#pods.podsOf(daemonSet.metadata.uid);
    const hashes = new Set(pods.map(({ metadata }) => metadata.labels?.[HASH_LABEL]));
    const live = revisions.all.filter(({ metadata }) => hashes.has(metadata.labels?.[HASH_LABEL]));
    const names = new Set(live.map(({ metadata }) => metadata.name));
    return this.#history.truncate(daemonSet, revisions, names);
  }
}

/** The parts of a node that decide whether pods may run on it. */
function placementFieldsOf({ metadata, spec }: Node): unknown {
  return { labels: metadata.labels, taints: spec?.taints };
}

function backoffKey({ metadata }: DaemonSet, nodeName: string): string {
  return `${metadata.uid}/${nodeName}`;
}
