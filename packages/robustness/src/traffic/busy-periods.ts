/**
 * The periods in which a run's clients are busy: bursts, separated by quiet periods. In quiet
 * periods only time-driven things happen (lease expiry, keepalives, elections, idle watches). A
 * real cluster is quiet for hours, and simulating that takes hardly any CPU time. Operations
 * determine the cost of a run, so they are concentrated around the faults.
 *
 * The periods are planned before the run, so that faults can be planned to match.
 */
import { type Random, randomFraction } from "@sagong/base";
import { randomBetween } from "./random-choices.ts";

/** A period in true time. `toMs` is not included. */
export interface BusyTime {
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * A burst lasts two to ten times as long as an election. That is enough for a fault to begin, be
 * noticed and end.
 */
const BURST_MS: readonly [number, number] = [3_000, 10_000];
/** Clients are busy for this time, or for `BUSY_SHARE` of the run if that is longer. */
const BUSY_MS = 24_000;
const BUSY_SHARE = 0.1;
/** Minimum length of a quiet period. Client leases expire within this time. */
const QUIET_MS_MIN = 2_000;

export class BusyPeriods {
  readonly times: readonly BusyTime[];

  /** Periods must be ordered and must not overlap. */
  constructor(times: readonly BusyTime[]) {
    this.times = times;
  }

  /**
   * Remaining time of the current quiet period, or 0 if clients are busy. After the last burst they
   * are always busy, until the run is stopped.
   */
  quietMs(nowMs: number): number {
    const next = this.times.find(({ toMs }) => nowMs < toMs);
    return next === undefined ? 0 : Math.max(0, next.fromMs - nowMs);
  }
}

/** Plans bursts from the beginning to the end of a phase. The rest of it is quiet. */
export function planBusyPeriods(
  random: Random,
  { fromMs, untilMs }: { readonly fromMs: number; readonly untilMs: number },
): BusyPeriods {
  const phaseMs = Math.max(0, untilMs - fromMs);
  const lengths = burstLengths(random, Math.max(BUSY_SHARE * phaseMs, Math.min(BUSY_MS, phaseMs)));
  const quietMs = phaseMs - sum(lengths);
  if (quietMs < QUIET_MS_MIN || lengths.length < 2)
    return new BusyPeriods([{ fromMs, toMs: untilMs }]);
  // Exponentially distributed lengths: some periods last seconds, others minutes.
  const weights = lengths.slice(1).map(() => -Math.log(1 - randomFraction(random)));
  const perWeight = quietMs / Math.max(sum(weights), Number.MIN_VALUE);
  let atMs = fromMs;
  const times = lengths.map((lengthMs, i) => {
    if (i > 0) atMs += (weights[i - 1] ?? 0) * perWeight;
    const time = { fromMs: atMs, toMs: atMs + lengthMs };
    atMs = time.toMs;
    return time;
  });
  return new BusyPeriods(times);
}

function burstLengths(random: Random, busyMs: number): number[] {
  const lengths: number[] = [];
  for (let leftMs = busyMs; leftMs > 0; leftMs -= lengths.at(-1) ?? leftMs) {
    lengths.push(Math.min(leftMs, randomBetween(random, BURST_MS)));
  }
  return lengths;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
