/**
 * Tracks a node's resource pressure over time, as the kubelet does (eviction_manager.go). A
 * condition stays set for a while after it was last observed, so that pods do not come and go with
 * a flapping condition. Pure.
 */
import type { Signal, Signals } from "../stats/signals.ts";
import type { NodePressure } from "./node-pressure.ts";
import { thresholdAmountOf, type AmountOrShare, type Threshold } from "./thresholds.ts";

export interface PressureState {
  /** Maps each threshold to the time since which it has been crossed without interruption. */
  readonly since: ReadonlyMap<Threshold, number>;
  /** Maps each condition to the time when it was last observed. */
  readonly seen: ReadonlyMap<keyof NodePressure, number>;
}

export const AT_START: PressureState = { since: new Map(), seen: new Map() };

export interface PressureEvaluation {
  readonly state: PressureState;
  readonly pressure: NodePressure;
  /** The threshold for which a pod should be evicted now. Memory comes first. */
  readonly starved: Threshold | undefined;
}

const CONDITION_OF: Readonly<Record<Signal, keyof NodePressure>> = {
  "memory.available": "memory",
  "nodefs.available": "disk",
  "nodefs.inodesFree": "disk",
  "pid.available": "pid",
};

export interface PressureInput {
  readonly thresholds: readonly Threshold[];
  readonly signals: Signals;
  readonly nowMs: number;
  readonly transitionMs: number;
  /** Extra amount that must be free beyond a crossed threshold before the pressure ends. */
  readonly reclaim?: ReadonlyMap<Signal, AmountOrShare> | undefined;
}

export function evaluatePressure(before: PressureState, input: PressureInput): PressureEvaluation {
  const { thresholds, signals, nowMs, transitionMs, reclaim } = input;
  const passed = thresholds.filter((threshold) => {
    const amount = signals[threshold.signal];
    if (amount === undefined) return false;
    const more = before.since.has(threshold) ? reclaim?.get(threshold.signal) : undefined;
    return (
      amount.available <
      thresholdAmountOf(threshold, amount) + (more ? thresholdAmountOf(more, amount) : 0)
    );
  });
  const since = new Map(passed.map((one) => [one, before.since.get(one) ?? nowMs]));
  const seen = new Map(before.seen);
  for (const { signal } of passed) seen.set(CONDITION_OF[signal], nowMs);
  const holds = (condition: keyof NodePressure): boolean =>
    nowMs - (seen.get(condition) ?? Number.NEGATIVE_INFINITY) < transitionMs ||
    passed.some(({ signal }) => CONDITION_OF[signal] === condition);
  const due = passed.filter((one) => nowMs - (since.get(one) ?? nowMs) >= one.graceMs);
  return {
    state: { since, seen },
    pressure: { memory: holds("memory"), disk: holds("disk"), pid: holds("pid") },
    starved: due.find(({ signal }) => signal === "memory.available") ?? due[0],
  };
}

/**
 * Lets the disk's condition end as soon as there is space again. While no pod is evicted, the
 * condition cannot make pods come and go, and would only delay the next release.
 */
export function withoutDiskTransition({ since, seen }: PressureState): PressureState {
  return { since, seen: new Map([...seen].filter(([condition]) => condition !== "disk")) };
}
