/**
 * Computes when a cron job is due, in the local time of the job's zone. Follows robfig/cron, which
 * Kubernetes uses. If a time is skipped when clocks go forward in spring, the job does not run for
 * that time. A time that occurs twice in autumn counts twice.
 *
 * Libraries for Node behave differently. For example, croner refuses `5/15` and `@every`, makes up
 * for the missing hour in spring, and counts once in autumn.
 */
import { parseDurationMs } from "@sagong/base";
import { type CronSchedule, parseCronSchedule, timeZonePrefixOf } from "./cron-schedule.ts";

export interface CronTimes {
  /** The next time after `afterMs`. Undefined if there is none within five years, for example for February 30. */
  readonly nextMs: (afterMs: number) => number | undefined;
  /** Returns the last scheduled time that is later than `afterMs` and no later than `untilMs`. */
  readonly lastMs: (afterMs: number, untilMs: number) => number | undefined;
}

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const DAY_MS = 86_400_000;
const HORIZON_MS = 5 * 366 * DAY_MS;

/**
 * Parses a schedule. A zone at its beginning (`TZ=Europe/Berlin `, in old schedules) overrides
 * `timeZone`. Throws `CronError`.
 */
export function cronTimes(text: string, timeZone = "UTC"): CronTimes {
  const parsed = parseCronSchedule(text);
  if (parsed.type === "every") return intervalTimes(parsed.interval);
  const zone = timeZonePrefixOf(text) ?? timeZone;
  const nextMs: CronTimes["nextMs"] = (afterMs) =>
    nextMatchingMinute(parsed.schedule, zone, afterMs);
  return { nextMs, lastMs: (afterMs, untilMs) => findLastScheduledTime(nextMs, afterMs, untilMs) };
}

/** An interval in whole seconds, at least one. */
function intervalTimes(interval: string): CronTimes {
  const seconds = Math.floor((parseDurationMs(interval) ?? 0) / 1_000);
  const intervalMs = Math.max(1, seconds) * 1_000;
  return {
    nextMs: (afterMs) => afterMs + intervalMs,
    lastMs: (afterMs, untilMs) => {
      const count = Math.floor((untilMs - afterMs) / intervalMs);
      return count > 0 ? afterMs + count * intervalMs : undefined;
    },
  };
}

/**
 * Searches backwards in growing steps. This computes few scheduled times, even if the range covers
 * years.
 */
function findLastScheduledTime(
  nextMs: CronTimes["nextMs"],
  afterMs: number,
  untilMs: number,
): number | undefined {
  for (let spanMs = HOUR_MS; ; spanMs *= 4) {
    const fromMs = Math.max(afterMs, untilMs - spanMs);
    let last: number | undefined;
    for (let at = nextMs(fromMs); at !== undefined && at <= untilMs; at = nextMs(at)) last = at;
    if (last !== undefined || fromMs === afterMs) return last;
  }
}

function nextMatchingMinute(
  schedule: CronSchedule,
  zone: string,
  afterMs: number,
): number | undefined {
  const offsetMs = offsetOf(zone);
  let atMs = (Math.floor(afterMs / MINUTE_MS) + 1) * MINUTE_MS;
  while (atMs <= afterMs + HORIZON_MS) {
    const local = new Date(atMs + offsetMs(atMs));
    if (!matchesDay(schedule, local)) atMs = nextMidnight(atMs, offsetMs);
    else if (!schedule.hours.has(local.getUTCHours()))
      atMs += HOUR_MS - (local.getTime() % HOUR_MS);
    else if (!schedule.minutes.has(local.getUTCMinutes())) atMs += MINUTE_MS;
    else return atMs;
  }
  return undefined;
}

function matchesDay(schedule: CronSchedule, local: Date): boolean {
  if (!schedule.months.has(local.getUTCMonth() + 1)) return false;
  const ofMonth = schedule.daysOfMonth.has(local.getUTCDate());
  const ofWeek = schedule.daysOfWeek.has(local.getUTCDay());
  const isBoth = schedule.anyDayOfMonth || schedule.anyDayOfWeek;
  return isBoth ? ofMonth && ofWeek : ofMonth || ofWeek;
}

/**
 * Returns the next midnight. On a day when clocks are set back, the result can be shortly before
 * midnight.
 */
function nextMidnight(atMs: number, offsetMs: (atMs: number) => number): number {
  const beforeMs = offsetMs(atMs);
  const nextMs = atMs + DAY_MS - ((atMs + beforeMs) % DAY_MS);
  const leapMs = offsetMs(nextMs) - beforeMs;
  // If clocks were set forward in between, midnight comes earlier. The exception is a jump that
  // skips midnight itself.
  const isEarlier = leapMs > 0 && offsetMs(nextMs - leapMs) === offsetMs(nextMs);
  return isEarlier ? nextMs - leapMs : nextMs;
}

const OFFSET = /GMT(?:([+-])(\d\d):(\d\d))?/;
const FORMATS = new Map<string, Intl.DateTimeFormat>();

/** The zone's offset from UTC, as a function of the time. */
function offsetOf(zone: string): (atMs: number) => number {
  if (zone === "UTC") return () => 0;
  const format = FORMATS.getOrInsertComputed(
    zone,
    () => new Intl.DateTimeFormat("en", { timeZone: zone, timeZoneName: "longOffset" }),
  );
  return (atMs) => {
    const [, sign, hours = "0", minutes = "0"] = OFFSET.exec(format.format(atMs)) ?? [];
    return (sign === "-" ? -1 : 1) * (Number(hours) * HOUR_MS + Number(minutes) * MINUTE_MS);
  };
}

/** A time in RFC 3339 format with the zone's offset: `2026-07-01T03:00:00+02:00`. */
export function zonedTimeText(atMs: number, timeZone = "UTC"): string {
  const offsetMs = offsetOf(timeZone)(atMs);
  const text = new Date(atMs + offsetMs).toISOString().slice(0, 19);
  if (offsetMs === 0) return `${text}Z`;
  const distance = new Date(Math.abs(offsetMs)).toISOString().slice(11, 16);
  return `${text}${offsetMs < 0 ? "-" : "+"}${distance}`;
}
