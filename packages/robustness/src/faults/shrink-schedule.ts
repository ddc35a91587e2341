/**
 * Reduces a failing run's schedule. Removes faults by delta debugging (Zeller and Hildebrandt 2002,
 * ddmin), and then halves the remaining durations. Each attempt is a new run. Any failure counts,
 * even if it differs from the original failure.
 */
import { assert } from "@sagong/base";
import type { ScheduledFault } from "./fault.ts";

export type Schedule = readonly ScheduledFault[];

export interface ShrinkLimits {
  /** Maximum number of runs. */
  readonly attemptsMax: number;
  /** Minimum duration of a fault. */
  readonly durationMsMin?: number;
}

export interface ShrinkResult {
  readonly schedule: Schedule;
  readonly attempts: number;
  /** Whether the schedule is minimal: removing any single fault makes the run pass. */
  readonly isMinimal: boolean;
}

const DURATION_MS_MIN = 100;

/** Assumes that the whole schedule fails. */
export async function shrinkSchedule(
  schedule: Schedule,
  stillFails: (schedule: Schedule) => Promise<boolean>,
  limits: ShrinkLimits,
): Promise<ShrinkResult> {
  assert(limits.attemptsMax > 0, "shrinking takes attempts");
  let attempts = 0;
  const fails = async (candidate: Schedule): Promise<boolean> => {
    if (attempts >= limits.attemptsMax) return false;
    attempts++;
    return await stillFails(candidate);
  };
  const fewer = await removeFaults(schedule, fails);
  const isMinimal = attempts < limits.attemptsMax;
  const shorter = await shortenFaults(fewer, fails, limits.durationMsMin ?? DURATION_MS_MIN);
  return { schedule: shorter, attempts, isMinimal };
}

/** Removes parts, large ones first, until no single fault can be removed. */
async function removeFaults(
  whole: Schedule,
  fails: (schedule: Schedule) => Promise<boolean>,
): Promise<Schedule> {
  if (whole.length > 0 && (await fails([]))) return [];
  let present = whole;
  let parts = 2;
  while (present.length > 1) {
    const size = Math.ceil(present.length / parts);
    const smaller = await findFailingSubset(present, size, fails);
    if (smaller) {
      present = smaller;
      parts = Math.max(2, parts - 1);
    } else if (size === 1) return present;
    else parts = Math.min(present.length, 2 * parts);
  }
  return present;
}

/**
 * Returns the first subset that fails. Each subset is either a single part or everything except one
 * part.
 */
async function findFailingSubset(
  present: Schedule,
  size: number,
  fails: (schedule: Schedule) => Promise<boolean>,
): Promise<Schedule | undefined> {
  for (let at = 0; at < present.length; at += size) {
    const part = present.slice(at, at + size);
    if (part.length < present.length - part.length && (await fails(part))) return part;
    const rest = [...present.slice(0, at), ...present.slice(at + size)];
    if (await fails(rest)) return rest;
  }
  return undefined;
}

async function shortenFaults(
  schedule: Schedule,
  fails: (schedule: Schedule) => Promise<boolean>,
  durationMsMin: number,
): Promise<Schedule> {
  let present = schedule;
  for (const [i, { durationMs }] of schedule.entries()) {
    for (let ms = Math.floor(durationMs / 2); ms >= durationMsMin; ms = Math.floor(ms / 2)) {
      const shorter = present.map((fault, j) => (j === i ? { ...fault, durationMs: ms } : fault));
      if (!(await fails(shorter))) break;
      present = shorter;
    }
  }
  return present;
}
