/**
 * A Deployment with a changing load, and its autoscaler, whose bounds change. Nobody else scales
 * the Deployment. Verified:
 *
 * - `autoscaler-bounds`: the size is never set below minReplicas or above maxReplicas.
 * - `autoscaler-steady`: pods that were added for a load stay for the stabilization window,
 *   regardless of the load and of changes of the leader.
 * - `autoscaler-not-blind`: without metrics of its pods the Deployment is only scaled to reach a
 *   bound.
 *
 * All bounds count that the scaling program had seen from `REASONING_MS` before its request on. Not
 * verified: the allowed rate of growth (policies), which a new leader measures from the beginning,
 * as in upstream.
 */
import { DEPLOYMENTS, HORIZONTAL_POD_AUTOSCALERS, type KubeObject } from "@sagong/api";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import type { HorizontalPodAutoscaler } from "@sagong/api/gen/autoscaling-v2";
import { addToGroup, type Random, randomBelow } from "@sagong/base";
import { describeUnfinishedRollout } from "../describe-unfinished-rollout.ts";
import { LOAD_ANNOTATION } from "../simulated-metrics.ts";
import type { SimulatedProcess } from "../simulated-process.ts";
import type { StoreChange } from "../simulated-store.ts";
import type { Verb } from "../simulated-watch.ts";
import type {
  CheckerContext,
  UserAction,
  Workload,
  WorkloadChecker,
  WorkloadPlan,
} from "../workload.ts";
import { labelledTemplate, NAMESPACE } from "./pod-template.ts";
import { create, deletePod, scheduleActions, patch } from "./user-actions.ts";

const NAME = "web";
/** The target usage of each pod. */
const TARGET_MILLI = 100;
/** Maximum time from reading the metrics to requesting the new size. */
const REASONING_MS = 10_000;
const SAFETY_MS = 180_000;

interface Bounds {
  readonly minReplicas: number;
  readonly maxReplicas: number;
}

export const AUTOSCALER: Workload = {
  name: "autoscaler",
  resources: ["horizontalpodautoscalers", "deployments"],
  safetyMs: SAFETY_MS,
  plan: planAutoscaler,
  check: (scene) => new AutoscalerChecker(scene),
};

function planAutoscaler(random: Random, { safetyMs }: { readonly safetyMs: number }): WorkloadPlan {
  const below = (limit: number): number => randomBelow(random, limit);
  const boundsOf = (): Bounds => {
    const minReplicas = 1 + below(3);
    return { minReplicas, maxReplicas: minReplicas + below(8) };
  };
  const autoscaler = [HORIZONTAL_POD_AUTOSCALERS, NAME] as [
    typeof HORIZONTAL_POD_AUTOSCALERS,
    string,
  ];
  // Loads end in .5, so that rounding does not affect the expected size.
  const someLoad = (): UserAction => setLoadAction(`${(below(11) + 0.5) * TARGET_MILLI}`);
  const change = (): UserAction => {
    const kind = below(12);
    if (kind < 7) return someLoad();
    if (kind < 8) return setLoadAction("");
    if (kind < 10) return patch("bounds", autoscaler, boundsOf());
    if (kind < 11) return patch("template", [DEPLOYMENTS, NAME], { template: template(below(9)) });
    return deletePod;
  };
  return {
    begin: [
      create(DEPLOYMENTS, scaledDeployment(1 + below(8))),
      create(HORIZONTAL_POD_AUTOSCALERS, autoscalerOf(boundsOf(), 30 + below(60))),
    ],
    steps: scheduleActions(random, safetyMs, change),
    settle: [patch("bounds", autoscaler, boundsOf()), someLoad()],
  };
}

function scaledDeployment(replicas: number): Deployment {
  return {
    metadata: { namespace: NAMESPACE, name: NAME },
    spec: { replicas, selector: { matchLabels: { app: NAME } }, template: template(0) },
  };
}

function autoscalerOf(bounds: Bounds, stabilizationWindowSeconds: number): HorizontalPodAutoscaler {
  const target = { type: "AverageValue", averageValue: `${TARGET_MILLI}m` };
  return {
    metadata: { namespace: NAMESPACE, name: NAME },
    spec: {
      ...bounds,
      scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: NAME },
      metrics: [{ type: "Resource", resource: { name: "cpu", target } }],
      behavior: { scaleDown: { stabilizationWindowSeconds } },
    },
  };
}

const template = (version: number) => labelledTemplate(NAME, { version, readyMs: 500 });

function setLoadAction(milli: string): UserAction {
  const change = { metadata: { annotations: { [LOAD_ANNOTATION]: milli } } };
  return {
    kind: milli === "" ? "no-metrics" : "load",
    request: { verb: "patch", resource: DEPLOYMENTS, name: NAME, patch: change },
  };
}

interface ObservedBounds {
  readonly atMs: number;
  readonly bounds: Bounds;
}

class AutoscalerChecker implements WorkloadChecker {
  readonly #scene: CheckerContext;
  /** The autoscaler versions that each run of a program has seen, oldest first. */
  readonly #shown = new Map<SimulatedProcess, ObservedBounds[]>();
  /** The program that requested the last change of size. */
  #asked: { readonly process: SimulatedProcess; readonly atMs: number } | undefined;
  /** Sizes that a load required. */
  readonly #grown: { readonly size: number; readonly atMs: number }[] = [];
  /** Undefined while there are metrics. */
  #silentSinceMs: number | undefined = 0;

  constructor(scene: CheckerContext) {
    this.#scene = scene;
  }

  onWrite(process: SimulatedProcess, verb: Verb, key: string): void {
    if (verb !== "scale" || key !== `deployments/${NAME}`) return;
    this.#asked = { process, atMs: this.#scene.world.nowMs };
  }

  onWatchEvent(process: SimulatedProcess, resource: string, object: KubeObject): void {
    if (resource !== "horizontalpodautoscalers") return;
    const { spec } = object as HorizontalPodAutoscaler; // The resource determines the type.
    if (!spec) return;
    const { minReplicas = 1, maxReplicas } = spec;
    addToGroup(this.#shown, process, {
      atMs: this.#scene.world.nowMs,
      bounds: { minReplicas, maxReplicas },
    });
  }

  onChange({ key, before, after }: StoreChange): void {
    if (!key.startsWith("/deployments/") || !after) return;
    const isSilent = (after.metadata.annotations?.[LOAD_ANNOTATION] ?? "") === "";
    this.#silentSinceMs = isSilent ? (this.#silentSinceMs ?? this.#scene.world.nowMs) : undefined;
    const [from, to] = [sizeOf(before), sizeOf(after)];
    if (before && from !== to) this.#checkScaling(from, to);
  }

  #checkScaling(from: number, to: number): void {
    const { violationLog, world } = this.#scene;
    const { atMs = world.nowMs } = this.#asked ?? {};
    const known = this.#knownBounds();
    const what = `from ${from} to ${to}`;
    if (!known.some(({ minReplicas, maxReplicas }) => minReplicas <= to && to <= maxReplicas)) {
      const bounds = known.map((one) => `${one.minReplicas} to ${one.maxReplicas}`).join(", ");
      violationLog.recordViolation(
        "autoscaler-bounds",
        `it was scaled ${what}, with bounds of ${bounds}`,
      );
    }
    // A bound applies immediately, regardless of the load.
    if (
      known.some(({ minReplicas, maxReplicas }) => to === (to < from ? maxReplicas : minReplicas))
    )
      return;
    const silentMs = atMs - (this.#silentSinceMs ?? atMs);
    if (silentMs > REASONING_MS) {
      const text = `it was scaled ${what} without metrics for ${silentMs.toFixed(0)} ms`;
      violationLog.recordViolation("autoscaler-not-blind", text);
    }
    if (to > from) {
      this.#grown.push({ size: to, atMs });
      return;
    }
    const sinceMs = atMs - this.#windowMs() + REASONING_MS;
    const grown = this.#grown.find((one) => one.size > to && one.atMs > sinceMs);
    if (!grown) return;
    const agoMs = (atMs - grown.atMs).toFixed(0);
    const text = `it was scaled ${what}, ${agoMs} ms after a load had called for ${grown.size}`;
    violationLog.recordViolation("autoscaler-steady", text);
  }

  /** Bounds that the program may have used. */
  #knownBounds(): readonly Bounds[] {
    if (!this.#asked) return [];
    const { process, atMs } = this.#asked;
    const shown = this.#shown.get(process) ?? [];
    const last = shown.findLastIndex((one) => one.atMs <= atMs - REASONING_MS);
    return shown.slice(Math.max(0, last)).map(({ bounds }) => bounds);
  }

  #windowMs(): number {
    const seconds = this.#autoscaler()?.spec?.behavior?.scaleDown?.stabilizationWindowSeconds;
    return (seconds ?? 0) * 1_000;
  }

  #autoscaler(): HorizontalPodAutoscaler | undefined {
    // The cast is safe, because the key prefix determines the type.
    return this.#scene.store.list("/horizontalpodautoscalers/")[0] as
      | HorizontalPodAutoscaler
      | undefined;
  }

  describeMissing(): string | undefined {
    const { store } = this.#scene;
    const [deployment] = store.list("/deployments/");
    const { minReplicas = 1, maxReplicas = 0 } = this.#autoscaler()?.spec ?? {};
    const milli = Number(deployment?.metadata.annotations?.[LOAD_ANNOTATION]);
    const size = sizeOf(deployment);
    const wanted = Math.min(maxReplicas, Math.max(minReplicas, Math.ceil(milli / TARGET_MILLI)));
    // Differences of up to 10 % are ignored. Comparing the ratio includes exactly 10 %; subtracting
    // fractions would miss that case.
    const ratio = milli / (size * TARGET_MILLI);
    const isNear = 1 - 0.1 <= ratio && ratio <= 1 + 0.1;
    const isWithin = minReplicas <= size && size <= maxReplicas;
    if (size !== wanted && !(isNear && isWithin))
      return `its size is ${size}, and a load of ${milli}m calls for ${wanted}`;
    return describeUnfinishedRollout(store);
  }
}

function sizeOf(object: KubeObject | undefined): number {
  return (object as Deployment | undefined)?.spec?.replicas ?? 0; // Only Deployments are looked up.
}
