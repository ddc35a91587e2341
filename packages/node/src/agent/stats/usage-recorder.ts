/**
 * Keeps an hour of the usage of the machine and of each pod, also of pods that have ended. A pod
 * needs 2 kB and its labels. Pure.
 */
import type { Pod, ResourceRequirements } from "@sagong/api/gen/core-v1";
import { parseLabelSelector } from "@sagong/api/selectors";
import {
  addHistories,
  type ResourceHistory,
  USAGE_STEP_MS,
  USAGE_STEPS,
  type UsageHistory,
} from "@sagong/client/agent";
import { amountsOf, podRequests } from "@sagong/scheduler/framework";
import { UsageRing } from "./usage-ring.ts";

export interface Measurement {
  /** Thousandths of a CPU. Undefined if there was no earlier sample to compare with. */
  readonly cpu: number | undefined;
  readonly memory: number;
}

export interface MachineMeasurement extends Measurement {
  readonly disk: number | undefined;
  readonly capacity: Amounts;
}

export interface PodSelection {
  readonly namespace: string;
  readonly uid?: string | undefined;
  readonly labelSelector?: string | undefined;
  /** Older pods are left out. They belong to an earlier namespace of the same name. */
  readonly createdSinceMs?: number | undefined;
}

type Amounts = Readonly<Partial<Record<string, number>>>;

interface PodRecord {
  readonly namespace: string;
  readonly createdAtMs: number;
  readonly labels: Pod["metadata"]["labels"];
  readonly requests: Amounts;
  readonly limits: Amounts;
  readonly rings: Readonly<Record<"cpu" | "memory", UsageRing>>;
  readonly lastStep: number;
}

/** Above this number, the pods that ended first are forgotten. */
const MAX_PODS = 2_000;

export class UsageRecorder {
  readonly #machine = { cpu: new UsageRing(), memory: new UsageRing(), disk: new UsageRing() };
  readonly #requested = { cpu: new UsageRing(), memory: new UsageRing() };
  #capacity: Amounts = {};
  /** Keyed by uid, in the order of their last samples. */
  readonly #pods = new Map<string, PodRecord>();
  #lastStep = Number.NEGATIVE_INFINITY;

  record(atMs: number, machine: MachineMeasurement, pods: ReadonlyMap<Pod, Measurement>): void {
    const step = stepOf(atMs);
    // Timers are late by some milliseconds, so now and then a step gets no sample of its own.
    const skipped = step === this.#lastStep + 2 ? 1 : 0;
    this.#lastStep = step;
    this.#capacity = machine.capacity;
    this.#machine.disk.set(step, machine.disk, skipped);
    const running = [...pods].map(([pod, used]) => ({ used, ...this.#updatePod(pod, step) }));
    for (const name of ["cpu", "memory"] as const) {
      this.#machine[name].set(step, machine[name], skipped);
      const requested = running.reduce((sum, { requests }) => sum + (requests[name] ?? 0), 0);
      this.#requested[name].set(step, requested || undefined, skipped);
      for (const { rings, used } of running) rings[name].set(step, used[name], skipped);
    }
    for (const [uid, { lastStep }] of this.#pods) {
      if (this.#pods.size <= MAX_PODS && lastStep > step - USAGE_STEPS) break;
      this.#pods.delete(uid);
    }
  }

  ofMachine(endMs: number): UsageHistory {
    const end = stepOf(endMs);
    const read = (name: "cpu" | "memory" | "disk"): ResourceHistory => {
      const used = this.#machine[name].read(end, true);
      const requested = name === "disk" ? [] : this.#requested[name].read(end, true);
      return { used, requested, limit: used.map(whereMeasured(this.#capacity[name])) };
    };
    return { ...timesOf(end), cpu: read("cpu"), memory: read("memory"), disk: read("disk") };
  }

  /** Returns the sum of the selected pods, or undefined if there are none. */
  ofPods(endMs: number, selection: PodSelection): UsageHistory | undefined {
    const { namespace, uid, labelSelector = "", createdSinceMs = 0 } = selection;
    const matches = parseLabelSelector(labelSelector);
    const selected = [...this.#pods].filter(
      ([own, pod]) =>
        pod.namespace === namespace &&
        (uid === undefined || own === uid) &&
        pod.createdAtMs >= createdSinceMs &&
        matches(pod.labels),
    );
    return addHistories(selected.map(([, pod]) => this.#historyOf(pod, stepOf(endMs))));
  }

  #historyOf({ rings, requests, limits, lastStep }: PodRecord, end: number): UsageHistory {
    const read = (name: "cpu" | "memory"): ResourceHistory => {
      const used = rings[name].read(end, lastStep === this.#lastStep);
      const requested = used.map(whereMeasured(requests[name]));
      return { used, requested, limit: used.map(whereMeasured(limits[name])) };
    };
    return { ...timesOf(end), cpu: read("cpu"), memory: read("memory") };
  }

  #updatePod(pod: Pod, lastStep: number): PodRecord {
    const { uid = "", namespace = "", labels, creationTimestamp = "" } = pod.metadata;
    const record = {
      namespace,
      createdAtMs: Date.parse(creationTimestamp) || 0,
      labels,
      requests: podRequests(pod),
      limits: { cpu: limitOf(pod, "cpu"), memory: limitOf(pod, "memory") },
      rings: this.#pods.get(uid)?.rings ?? { cpu: new UsageRing(), memory: new UsageRing() },
      lastStep,
    };
    this.#pods.delete(uid);
    this.#pods.set(uid, record);
    return record;
  }
}

/** Undefined if the pod has no limit of its own, and one of its containers has none. */
function limitOf({ spec }: Pod, name: string): number | undefined {
  const read = (resources: ResourceRequirements | undefined): number | undefined =>
    amountsOf(resources?.limits)[name];
  const sidecars = spec?.initContainers?.filter(({ restartPolicy }) => restartPolicy === "Always");
  const limits = [...(spec?.containers ?? []), ...(sidecars ?? [])].map(
    ({ resources }) => read(resources) ?? 0,
  );
  const sum = limits.includes(0) ? undefined : limits.reduce((total, one) => total + one, 0);
  return read(spec?.resources) ?? sum;
}

function whereMeasured(amount: number | undefined): (used: number | null) => number | null {
  return (used) => (used === null || !amount ? null : amount);
}

function stepOf(ms: number): number {
  return Math.floor(ms / USAGE_STEP_MS);
}

function timesOf(endStep: number): Pick<UsageHistory, "endMs" | "stepMs"> {
  return { endMs: endStep * USAGE_STEP_MS, stepMs: USAGE_STEP_MS };
}
