/** The health of a workload or a node over time, from the versions in its history. Pure. */
import type { KubeObject } from "@sagong/api";
import { recordOrEmpty } from "@sagong/base";
import { pressuresOf, stateOf } from "@sagong/insight/status";
import type { HealthPeriod } from "../protocol/timeline.ts";
import type { TimeView } from "./time-view.ts";

/** An object from a given time on. `object` is undefined while the object does not exist. */
export interface ObjectVersion {
  readonly fromMs: number;
  readonly object: KubeObject | undefined;
}

/** An object that makes no progress for this long is failing. */
const STALLED_MS = 180_000;

/** `versions`: oldest first. The first one may begin before `fromMs`. */
export function healthPeriods(
  versions: readonly ObjectVersion[],
  { fromMs, toMs }: TimeView,
): readonly HealthPeriod[] {
  return mergedPeriods(versions, toMs)
    .flatMap(splitStalled)
    .map((period) => ({ ...period, fromMs: Math.max(period.fromMs, fromMs) }))
    .filter((period) => period.toMs > period.fromMs);
}

function mergedPeriods(versions: readonly ObjectVersion[], endMs: number): readonly HealthPeriod[] {
  const periods: HealthPeriod[] = [];
  let wasReady = false;
  for (const [index, { fromMs, object }] of versions.entries()) {
    const state = object && stateOf(object);
    if (!object || !state) {
      wasReady = false;
      continue;
    }
    const { isReady, text } = readinessOf(object);
    // Having nothing ready is normal at a start, and an outage later.
    const isDown = !isReady && state !== "suspended";
    const isPaused =
      state === "progressing" && recordOrEmpty(recordOrEmpty(object)["spec"])["paused"] === true;
    const upState = isPaused ? "suspended" : state;
    const health = isDown ? (wasReady ? "failing" : "progressing") : upState;
    if (!isDown) wasReady = isReady;
    const toMs = Math.min(versions[index + 1]?.fromMs ?? endMs, endMs);
    const last = periods.at(-1);
    const isSame = last?.health === health && last.text === text && last.toMs === fromMs;
    if (isSame) periods[periods.length - 1] = { ...last, toMs };
    else if (toMs > fromMs) periods.push({ fromMs, toMs, health, text });
  }
  return periods;
}

function splitStalled(period: HealthPeriod): readonly HealthPeriod[] {
  const stalledMs = period.fromMs + STALLED_MS;
  if (period.health !== "progressing" || period.toMs <= stalledMs) return [period];
  return [
    { ...period, toMs: stalledMs },
    { ...period, fromMs: stalledMs, health: "failing" },
  ];
}

interface Readiness {
  /** Whether the node is ready, or at least one pod of the workload. */
  readonly isReady: boolean;
  readonly text: string;
}

function readinessOf(object: KubeObject): Readiness {
  const { spec, status } = recordOrEmpty(object);
  const {
    readyReplicas = 0,
    updatedReplicas = 0,
    numberReady,
    desiredNumberScheduled,
    conditions,
  } = recordOrEmpty(status);
  const { replicas = 1, unschedulable } = recordOrEmpty(spec);
  if (object.kind !== "Node") {
    const ready = Number(numberReady ?? readyReplicas);
    const wanted = Number(desiredNumberScheduled ?? replicas);
    const updated = Number(updatedReplicas);
    const isRollingOut = object.kind === "Deployment" && ready > 0 && updated < wanted;
    const rollout = isRollingOut ? `, ${updated} up to date` : "";
    return { isReady: ready > 0, text: `${ready} of ${wanted} pods ready${rollout}` };
  }
  const all = Array.isArray(conditions) ? conditions.map(recordOrEmpty) : [];
  const { status: ready, message } = all.find(({ type }) => type === "Ready") ?? {};
  if (ready !== "True") {
    const reason = typeof message === "string" ? message : "unknown reason";
    return { isReady: false, text: `not ready: ${reason}` };
  }
  const usual = unschedulable === true ? "cordoned" : "ready";
  return { isReady: true, text: pressuresOf(object).join(", ") || usual };
}
