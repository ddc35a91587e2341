/**
 * Plans the faults of a run, with their times and parameters: random plain data that can be
 * printed, written to a file, replayed and reduced.
 *
 * A run has only a few kinds of faults, which strike often (swarm testing, Groce et al. 2012). Some
 * runs have all kinds.
 *
 * Most faults strike while clients are busy, or shortly before: without requests there are no wrong
 * answers. The others strike a quiet cluster, and the next burst meets their results.
 *
 * The plan is fair (F3 in minority-limit.ts). Its last fault ends with the safety phase, so that the
 * liveness phase has none.
 */
import type { Random } from "@sagong/base";
import type { BusyTime } from "../traffic/busy-periods.ts";
import {
  randomPauseMs,
  randomBetween,
  randomChance,
  oneOf,
  shuffle,
} from "../traffic/random-choices.ts";
import { chooseFaults } from "./all-faults.ts";
import type { CoveredFault, PlanContext, ScheduledFault } from "./fault.ts";
import { chooseDamageable } from "./minority-limit.ts";

export interface ScheduleOptions {
  readonly members: number;
  /** End of the safety phase. */
  readonly untilMs: number;
  /** Earliest time for a fault. Faults before the first election reveal little. */
  readonly fromMs?: number;
  /** Periods in which clients are busy, in order. Default: always. */
  readonly busy?: readonly BusyTime[];
  /** Names of faults or of groups. Default: all. */
  readonly faults?: readonly string[] | undefined;
}

const FROM_MS = 3_000;
/**
 * Mean times between two faults. With the shortest time, a run can hardly recover. With the longest
 * time, a run is mostly quiet.
 */
const PAUSES_MS = [1_500, 3_000, 6_000, 12_000] as const;
/** A fault may begin this long before a burst, and is then in progress when the burst begins. */
const LEAD_MS = 2_000;
/** The share of faults that strike at any time. */
const ANY_TIME_SHARE = 0.1;
const KINDS: readonly [number, number] = [2, 7];
const ALL_KINDS_SHARE = 0.15;
const FAULTS_MAX = 500;

export function planSchedule(random: Random, options: ScheduleOptions): ScheduledFault[] {
  const { members, untilMs, fromMs = FROM_MS, faults } = options;
  const whole = { fromMs, toMs: untilMs };
  const windows = windowsOf(options.busy ?? [whole], whole);
  const setting = { members, damageable: chooseDamageable(random, members) };
  const kinds = chooseKinds(random, filterPossibleFaults(chooseFaults(faults), setting));
  const meanMs = oneOf(random, PAUSES_MS);
  const schedule: ScheduledFault[] = [];
  let behindMs = 0;
  while (kinds.length > 0 && schedule.length < FAULTS_MAX) {
    behindMs += Math.round(randomPauseMs(random, meanMs));
    const busyAtMs = timeAt(windows, behindMs);
    if (busyAtMs === undefined) break;
    const atMs = randomChance(random, ANY_TIME_SHARE)
      ? randomBetween(random, [fromMs, untilMs - 1])
      : busyAtMs;
    const kind = oneOf(random, kinds);
    const { durationMs, parameters } = kind.plan(random, setting);
    const planned = { fault: kind.name, atMs, durationMs, parameters };
    schedule.push({ ...planned, durationMs: Math.min(durationMs, untilMs - atMs) });
  }
  return schedule.toSorted((a, b) => a.atMs - b.atMs);
}

/** Returns the bursts, each extended by its lead time and clipped to the whole period. */
function windowsOf(busy: readonly BusyTime[], whole: BusyTime): BusyTime[] {
  const windows: BusyTime[] = [];
  for (const { fromMs, toMs } of busy) {
    const earliestMs = windows.at(-1)?.toMs ?? whole.fromMs;
    const window = {
      fromMs: Math.ceil(Math.max(earliestMs, fromMs - LEAD_MS)),
      toMs: Math.floor(Math.min(whole.toMs, toMs)),
    };
    if (window.fromMs < window.toMs) windows.push(window);
  }
  return windows;
}

/**
 * Converts a position in the concatenated windows to a time. Returns undefined beyond the last
 * window.
 */
function timeAt(windows: readonly BusyTime[], behindMs: number): number | undefined {
  let leftMs = behindMs;
  for (const { fromMs, toMs } of windows) {
    if (leftMs < toMs - fromMs) return fromMs + leftMs;
    leftMs -= toMs - fromMs;
  }
  return undefined;
}

function filterPossibleFaults(
  faults: readonly CoveredFault[],
  { members, damageable: some }: PlanContext,
): CoveredFault[] {
  return faults.filter(
    ({ membersMin = 1, damages }) => members >= membersMin && (!damages || some.length > 0),
  );
}

function chooseKinds(random: Random, faults: readonly CoveredFault[]): readonly CoveredFault[] {
  if (randomChance(random, ALL_KINDS_SHARE)) return faults;
  return shuffle(random, faults).slice(0, randomBetween(random, KINDS));
}
