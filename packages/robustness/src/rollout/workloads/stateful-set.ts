/**
 * Stateful sets, ordered and parallel, with partitions. Verified:
 *
 * - `stateful-one-at-a-time`: in an ordered set no pod is created before all lower ones have been
 *   ready, and none is deleted because of the size while a higher one exists.
 * - `stateful-one-machine`: two machines never run pods with the same name.
 * - `stateful-partition`: no pod below the partition is deleted, except because of the set's size.
 *
 * An informer may be late, so a pod still counts as ready, and a lower partition or size as set,
 * for `LATE_MS`. Not verified: the order while pods fail by themselves.
 */
import { STATEFUL_SETS } from "@sagong/api";
import type { StatefulSet } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Random, randomBelow } from "@sagong/base";
import { imageOf, isReady, isServing, filterOwnedBy, ownerOf } from "../object-facts.ts";
import type { StoreChange } from "../simulated-store.ts";
import type { CheckerContext, Workload, WorkloadChecker, WorkloadPlan } from "../workload.ts";
import { labelledTemplate, NAMESPACE, templateOf } from "./pod-template.ts";
import { create, deletePod, scheduleActions, patch } from "./user-actions.ts";

const NAME = "db";
const SET = [STATEFUL_SETS, NAME] as [typeof STATEFUL_SETS, string];
const LAST_VERSION = 1_000;
const LATE_MS = 30_000;

export const STATEFUL_SET: Workload = {
  name: "stateful-set",
  resources: ["statefulsets", "controllerrevisions"],
  plan: planStatefulSets,
  check: (scene) => new StatefulSetChecker(scene),
};

function planStatefulSets(
  random: Random,
  { safetyMs }: { readonly safetyMs: number },
): WorkloadPlan {
  const below = (limit: number): number => randomBelow(random, limit);
  const object: StatefulSet = {
    metadata: { namespace: NAMESPACE, name: NAME },
    spec: {
      replicas: 1 + below(5),
      serviceName: NAME,
      podManagementPolicy: below(3) === 0 ? "Parallel" : "OrderedReady",
      selector: { matchLabels: { app: NAME } },
      template: labelledTemplate(NAME, { version: 1 }),
    },
  };
  const update = (partition: number): object => ({
    updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition } },
  });
  let version = 1;
  const steps = scheduleActions(random, safetyMs, () => {
    const kind = below(8);
    if (kind < 3) {
      const template = templateOf({ version: ++version, readyMs: 200 + below(2_000) });
      return patch("template", SET, { template });
    }
    if (kind < 5) return patch("scale", SET, { replicas: below(6) });
    if (kind < 6) return patch("partition", SET, update(below(4)));
    return deletePod;
  });
  // First all pods get the same template. The last update then stops at the partition.
  const settle = [
    patch("settle", SET, { ...update(0), template: templateOf({ version: LAST_VERSION }) }),
  ];
  return { begin: [create(STATEFUL_SETS, object)], steps, settle };
}

class StatefulSetChecker implements WorkloadChecker {
  readonly #scene: CheckerContext;
  /** The last time at which each ordinal's pod was ready. */
  readonly #readyMs = new Map<number, number>();
  /** Earlier versions of the set, oldest first, each with the time until which it was current. */
  readonly #versions: { readonly set: StatefulSet; readonly untilMs: number }[] = [];

  constructor(scene: CheckerContext) {
    this.#scene = scene;
  }

  onChange({ key, before, after }: StoreChange): void {
    const { world } = this.#scene;
    // The cast is safe, because the key prefix determines the type.
    if (key.startsWith("/statefulsets/") && before)
      this.#versions.push({ set: before as StatefulSet, untilMs: world.nowMs });
    if (!key.startsWith("/pods/")) return;
    const [was, is] = [before, after] as [Pod | undefined, Pod | undefined];
    const pod = is ?? was;
    const set = this.#set;
    if (!pod || !set || ownerOf(pod) !== set.metadata.uid) return;
    const ordinal = ordinalOf(pod);
    if ((was && isReady(was)) || (is && isReady(is))) this.#readyMs.set(ordinal, world.nowMs);
    this.#checkMachines();
    const isTaken = was?.metadata.deletionTimestamp === undefined && is?.metadata.deletionTimestamp;
    if (was && isTaken) this.#checkPartition(was, set);
    if (set.spec?.podManagementPolicy === "Parallel") return;
    if (!was) this.#checkCreatedPod(ordinal);
    if (was && isTaken) this.#checkScaleDownOrder(pod, set);
  }

  describeMissing(): string | undefined {
    const set = this.#set;
    if (!set) return undefined;
    const pods = filterOwnedBy(this.#pods, set.metadata.uid);
    const wanted = set.spec?.replicas ?? 1;
    if (pods.length !== wanted) return `${NAME} has ${pods.length} pods, expected ${wanted}`;
    const image = imageOf(set.spec?.template.spec);
    const bad = pods.find((pod) => !isServing(pod) || imageOf(pod.spec) !== image);
    if (bad) return `${bad.metadata.name} is not ready, or not of the last template`;
    const { observedGeneration, readyReplicas = 0 } = set.status ?? {};
    const isSeen = observedGeneration === set.metadata.generation && readyReplicas === wanted;
    return isSeen ? undefined : "its status is behind";
  }

  get #set(): StatefulSet | undefined {
    // The cast is safe, because the key prefix determines the type.
    return this.#scene.store.list("/statefulsets/")[0] as StatefulSet | undefined;
  }

  get #pods(): Pod[] {
    return this.#scene.store.list("/pods/") as Pod[]; // The key prefix determines the type.
  }

  #checkCreatedPod(ordinal: number): void {
    const { world, violationLog } = this.#scene;
    const ready = new Set(this.#pods.filter(isReady).map(ordinalOf));
    for (let below = 0; below < ordinal; below++) {
      const readyMs = this.#readyMs.get(below) ?? Number.NEGATIVE_INFINITY;
      if (ready.has(below) || world.nowMs - readyMs <= LATE_MS) continue;
      const text = `${NAME}-${ordinal} was made, and ${NAME}-${below} has not been ready`;
      return violationLog.recordViolation("stateful-one-at-a-time", text);
    }
  }

  #checkPartition(pod: Pod, set: StatefulSet): void {
    const { world, violationLog } = this.#scene;
    const late = this.#versions.filter(({ untilMs }) => world.nowMs - untilMs <= LATE_MS);
    const shown = [set, ...late.map((one) => one.set)];
    const partition = Math.min(...shown.map(partitionOf));
    const size = Math.min(...shown.map(({ spec }) => spec?.replicas ?? 1));
    const isAllowed = ordinalOf(pod) >= Math.min(partition, size);
    if (!this.#isDeletedByController(pod) || isAllowed || !isServing(pod)) return;
    const text = `${pod.metadata.name} was taken below the partition ${partition}`;
    violationLog.recordViolation("stateful-partition", text);
  }

  #isDeletedByController({ metadata }: Pod): boolean {
    const asked = this.#scene.askedBy("delete", `pods/${metadata.name}`);
    return asked?.program.startsWith("controller-manager") ?? false;
  }

  /**
   * Checks a pod that was deleted by a scale-down: all pods with higher ordinals must be gone. A
   * pod with an old template may instead have been deleted for an update, under the set's settings
   * at that time.
   */
  #checkScaleDownOrder(pod: Pod, set: StatefulSet): void {
    const { world, violationLog } = this.#scene;
    const { name = "" } = pod.metadata;
    const isBeyond = ({ spec }: StatefulSet): boolean => ordinalOf(pod) >= (spec?.replicas ?? 1);
    if (!this.#isDeletedByController(pod) || !isBeyond(set)) return;
    const isForTemplate = this.#versions.some(
      (one) =>
        world.nowMs - one.untilMs <= LATE_MS &&
        !isBeyond(one.set) &&
        imageOf(one.set.spec?.template.spec) !== imageOf(pod.spec),
    );
    if (isForTemplate) return;
    const above = filterOwnedBy(this.#pods, set.metadata.uid).find(
      (one) => ordinalOf(one) > ordinalOf(pod),
    );
    if (!above) return;
    violationLog.recordViolation(
      "stateful-one-at-a-time",
      `${name} was taken while ${above.metadata.name} was there`,
    );
  }

  #checkMachines(): void {
    const names = this.#scene.running().map(({ metadata }) => metadata.name);
    const twice = names.find((name, i) => names.indexOf(name) !== i);
    if (twice === undefined) return;
    this.#scene.violationLog.recordViolation("stateful-one-machine", `two machines run ${twice}`);
  }
}

function partitionOf({ spec }: StatefulSet): number {
  return spec?.updateStrategy?.rollingUpdate?.partition ?? 0;
}

function ordinalOf({ metadata }: Pod): number {
  return Number(metadata.name?.slice(NAME.length + 1));
}
