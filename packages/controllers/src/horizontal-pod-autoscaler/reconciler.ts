/**
 * Scales the targets of autoscalers by the usage of their pods. An autoscaler is checked when it is
 * created or changed, and then periodically together with all others. Without autoscalers no timer
 * runs.
 */
import {
  HORIZONTAL_POD_AUTOSCALERS,
  isApiError,
  keyOf,
  keyText,
  PODS,
  type Stored,
} from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import { IDLE_TIMEOUT, parseIdleTimeoutMs } from "@sagong/api/extensions";
import type {
  HorizontalPodAutoscaler,
  HorizontalPodAutoscalerSpec,
} from "@sagong/api/gen/autoscaling-v2";
import { POD_METRICS, type PodMetrics } from "@sagong/api/kinds";
import { selectorText } from "@sagong/api/selectors";
import { errorText, type Timer } from "@sagong/base";
import {
  BY_NAMESPACE,
  type ControllerContext,
  type EventRecorder,
  QueueController,
  referenceTo,
  selectPods,
  writeStatus,
} from "@sagong/client/controller";
import { initialHistory, type ScalingHistory, withChange } from "./behavior.ts";
import {
  type ConditionUpdate,
  hasScaledToZero,
  mergeConditions,
  scaledToZeroCondition,
} from "./conditions.ts";
import { ExternalMetrics } from "./external-metrics.ts";
import { idleAtMs, planByTraffic, stopsWhenIdle } from "./idle-plan.ts";
import { OnDemandServices } from "./on-demand-services.ts";
import { planForSharedTarget, planByBounds, planByMetrics, type ScalingPlan } from "./plan.ts";
import type { Failure } from "./pod-groups.ts";
import { findTarget, podLabels, type ScaleTarget, setScale } from "./scale-target.ts";

/** Default of --horizontal-pod-autoscaler-sync-period. */
const PERIOD_MS = 15_000;

export class HorizontalPodAutoscalerController extends QueueController {
  readonly name: string = "horizontal-pod-autoscaler";
  readonly #events: EventRecorder;
  readonly #autoscalers;
  readonly #pods;
  /** Scaling histories by the autoscaler's key. */
  readonly #histories = new Map<string, ScalingHistory>();
  readonly #outside: ExternalMetrics;
  readonly #services: OnDemandServices;
  /** The time since which each target has had pods, by autoscaler key. */
  readonly #runningSinceMs = new Map<string, number>();
  #round: Timer | undefined;

  constructor(shared: ControllerContext, events: EventRecorder) {
    const context = shared.as("horizontal-pod-autoscaler");
    super(context, "horizontalpodautoscaler");
    this.#events = events;
    this.#outside = new ExternalMetrics(context.client);
    this.#autoscalers = context.informer(HORIZONTAL_POD_AUTOSCALERS);
    this.#pods = context.informer(PODS);
    this.#services = new OnDemandServices(context, (key) => {
      // Only stopped targets need a check now. Running targets are checked periodically.
      if (!this.#runningSinceMs.has(key)) this.queue.add(key);
    });
  }

  start(): void {
    this.#services.start((key) => this.queue.add(key));
    this.#autoscalers.onChange((now, before) => {
      this.#updateSyncTimer();
      const either = now ?? before;
      if (either && !equalTrees(now?.spec, before?.spec)) this.queue.add(keyText(keyOf(either)));
    });
  }

  override close(): Promise<void> {
    this.#round?.cancel();
    return this.queue.close();
  }

  #updateSyncTimer(): void {
    const isNeeded = this.#autoscalers.list().length > 0;
    if (isNeeded === (this.#round !== undefined)) return;
    this.#round?.cancel();
    this.#round = isNeeded
      ? this.context.clock.schedule(PERIOD_MS, () => {
          this.#round = undefined;
          for (const one of this.#autoscalers.list()) this.queue.add(keyText(keyOf(one)));
          this.#updateSyncTimer();
        })
      : undefined;
  }

  protected async reconcile(key: string): Promise<void> {
    const autoscaler = this.#autoscalers.get(key);
    if (!autoscaler?.spec || !stopsWhenIdle(autoscaler.spec)) {
      this.#runningSinceMs.delete(key);
      await this.#services.release(key);
    }
    if (!autoscaler?.spec) {
      this.#histories.delete(key);
      return;
    }
    const target = await findTarget(this.context.client, autoscaler);
    if ("failure" in target) {
      const reason = "FailedGetScale";
      this.#recordEvent(autoscaler, { type: "Warning", reason, message: target.failure });
      const message = `the HPA controller was unable to get the target's current scale: ${target.failure}`;
      await this.#updateStatus(autoscaler, [
        { type: "AbleToScale", status: "False", reason, message },
      ]);
      return;
    }
    const plan = await this.#plan(autoscaler, autoscaler.spec, target);
    this.#histories.set(key, plan.history);
    for (const failure of plan.failures)
      this.#recordEvent(autoscaler, { type: "Warning", ...failure });
    const scaled = await this.#scale(autoscaler, target, plan);
    const isDone = plan.replicas !== undefined && scaled?.status !== "False";
    const findings = [FOUND, ...plan.findings, ...(scaled ? [scaled] : [])];
    if (scaled?.status === "True") findings.push(scaledToZeroCondition(plan.replicas === 0));
    else if (target.replicas > 0 && hasScaledToZero(autoscaler))
      findings.push(scaledToZeroCondition(false));
    await this.#updateStatus(autoscaler, findings, {
      currentReplicas: target.replicas,
      currentMetrics: plan.metrics,
      ...(isDone ? { desiredReplicas: plan.replicas } : {}),
      ...(scaled?.status === "True" ? { lastScaleTime: this.context.nowText() } : {}),
    });
  }

  async #plan(
    autoscaler: HorizontalPodAutoscaler,
    wanted: HorizontalPodAutoscalerSpec,
    target: ScaleTarget,
  ): Promise<ScalingPlan> {
    const { namespace = "" } = autoscaler.metadata;
    const { replicas, selector } = target;
    const nowMs = this.context.clock.wallMs();
    const history =
      this.#histories.get(keyText(keyOf(autoscaler))) ?? initialHistory(replicas, nowMs);
    const isOnDemand = stopsWhenIdle(wanted);
    const idle = isOnDemand ? await this.#planByTraffic(autoscaler, target, history) : undefined;
    if (idle) return idle;
    // While the workload has traffic, it keeps one pod. Metrics decide only about additional pods.
    const spec = isOnDemand ? { ...wanted, minReplicas: 1 } : wanted;
    const bounded = planByBounds(spec, { replicas, history }, hasScaledToZero(autoscaler));
    if (bounded) return bounded;
    const rivals = this.#autoscalers
      .index(BY_NAMESPACE)
      .get(namespace)
      .filter((one) => equalTrees(one.spec?.scaleTargetRef, spec.scaleTargetRef))
      .map((one) => keyText(keyOf(one)));
    const text = selectorText(selector);
    if (rivals.length > 1) return planForSharedTarget(text, { rivals, history });
    const metrics = await this.#readPodMetrics(namespace, text);
    const place = { namespace, labelSelector: text };
    const readings = await Promise.all(
      (spec.metrics ?? []).map((metric) => this.#outside.read(metric, place)),
    );
    const pods = selectPods(this.#pods, namespace, selector);
    return planByMetrics({ spec, namespace, replicas, pods, metrics, readings, nowMs }, history);
  }

  /** Stops or starts a target according to the traffic to its Services. */
  async #planByTraffic(
    autoscaler: HorizontalPodAutoscaler,
    { replicas, object }: ScaleTarget,
    history: ScalingHistory,
  ): Promise<ScalingPlan | undefined> {
    const key = keyText(keyOf(autoscaler));
    const use = await this.#services.trackTraffic(autoscaler, podLabels(object));
    const nowMs = this.context.clock.wallMs();
    const runningSinceMs = this.#runningSinceMs.get(key) ?? nowMs;
    if (replicas > 0) this.#runningSinceMs.set(key, runningSinceMs);
    else this.#runningSinceMs.delete(key);
    const timeoutMs = parseIdleTimeoutMs(autoscaler.metadata.annotations?.[IDLE_TIMEOUT]);
    const { maxReplicas = 1 } = autoscaler.spec ?? {};
    const workload = { ...use, replicas, maxReplicas, runningSinceMs, timeoutMs, nowMs };
    const plan = planByTraffic(workload, history);
    if (plan?.replicas === 0) this.#runningSinceMs.delete(key);
    const idleMs = idleAtMs(workload);
    if (idleMs !== undefined && idleMs > nowMs) this.queue.addAfter(key, idleMs - nowMs);
    if (use.obstacle !== undefined)
      this.#recordEvent(autoscaler, {
        type: "Warning",
        reason: "CannotScaleToZero",
        message: use.obstacle,
      });
    return plan;
  }

  async #readPodMetrics(
    namespace: string,
    labelSelector: string,
  ): Promise<readonly PodMetrics[] | Failure> {
    try {
      const { items } = await this.context.client.list(POD_METRICS, { namespace, labelSelector });
      return items.length > 0
        ? items
        : { failure: "no metrics returned from resource metrics API" };
    } catch (error) {
      if (!isApiError(error)) throw error;
      return { failure: `unable to fetch metrics from resource metrics API: ${errorText(error)}` };
    }
  }

  /**
   * Scales the target. Resolves with the resulting condition, or undefined if there was nothing to
   * do.
   */
  async #scale(
    autoscaler: HorizontalPodAutoscaler,
    target: ScaleTarget,
    { replicas, reason, history }: ScalingPlan,
  ): Promise<ConditionUpdate | undefined> {
    const { client, clock } = this.context;
    if (replicas === undefined || replicas === target.replicas) return undefined;
    const what = `New size: ${replicas}; reason: ${reason}`;
    try {
      await setScale(client, target, replicas);
    } catch (error) {
      // The target changed meanwhile. The queue retries with the new state.
      if (!isApiError(error) || isApiError(error, "Conflict")) throw error;
      const why = errorText(error);
      const message = `${what}; error: ${why}`;
      this.#recordEvent(autoscaler, { type: "Warning", reason: "FailedRescale", message });
      return {
        type: "AbleToScale",
        status: "False",
        reason: "FailedUpdateScale",
        message: `the HPA controller was unable to update the target scale: ${why}`,
      };
    }
    const change = { replicas: replicas - target.replicas, atMs: clock.wallMs() };
    this.#histories.set(keyText(keyOf(autoscaler)), withChange(history, change));
    this.#recordEvent(autoscaler, { type: "Normal", reason: "SuccessfulRescale", message: what });
    return {
      type: "AbleToScale",
      status: "True",
      reason: "SucceededRescale",
      message: `the HPA controller was able to update the target scale to ${replicas}`,
    };
  }

  #recordEvent(
    autoscaler: HorizontalPodAutoscaler,
    event: Omit<Parameters<EventRecorder["record"]>[0], "about">,
  ): void {
    this.#events.record({ about: referenceTo(HORIZONTAL_POD_AUTOSCALERS, autoscaler), ...event });
  }

  async #updateStatus(
    autoscaler: Stored<HorizontalPodAutoscaler>,
    findings: readonly ConditionUpdate[],
    counts: Partial<NonNullable<HorizontalPodAutoscaler["status"]>> = {},
  ): Promise<void> {
    const before = autoscaler.status ?? { desiredReplicas: 0 };
    const { generation: observedGeneration } = autoscaler.metadata;
    const observed = findings.map((one) => ({ ...one, observedGeneration }));
    const conditions = mergeConditions(before.conditions ?? [], observed, this.context.nowText());
    const wanted = { ...before, ...counts, conditions, observedGeneration };
    const change = { object: autoscaler, wanted };
    await writeStatus(this.context.client, HORIZONTAL_POD_AUTOSCALERS, change);
  }
}

const FOUND: ConditionUpdate = {
  type: "AbleToScale",
  status: "True",
  reason: "SucceededGetScale",
  message: "the HPA controller was able to get the target's current scale",
};
