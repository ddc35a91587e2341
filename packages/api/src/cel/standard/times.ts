/** Times and durations in nanoseconds, with Go's text formats. */
import { parseDurationNs } from "@sagong/base";
import { isTimeZone } from "../../meta/time-zones.ts";
import { CelError, Duration, Timestamp } from "../language/values.ts";

export const SECOND = 1_000_000_000n;
const MILLISECOND = 1_000_000n;
const INT_END = 1n << 63n;

/** Valid times: the years 1 to 9999. */
export const FIRST_TIME: bigint = -62_135_596_800n * SECOND;
const LAST = 253_402_300_800n * SECOND - 1n;

export function toTimestamp(nanos: bigint): Timestamp | CelError {
  return nanos >= FIRST_TIME && nanos <= LAST
    ? new Timestamp(nanos)
    : new CelError("timestamp overflow");
}

export function toDuration(nanos: bigint): Duration | CelError {
  return nanos < INT_END && nanos >= -INT_END
    ? new Duration(nanos)
    : new CelError("duration overflow");
}

const TIME = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9})\d*)?(?:Z|([+-])(\d\d):(\d\d))$/i;

/** Parses a time in RFC 3339 format. */
export function parseTimestamp(text: string): Timestamp | CelError {
  const [, local = "", fraction = "", sign, hours = "0", minutes = "0"] = TIME.exec(text) ?? [];
  const ms = Date.parse(`${local.toUpperCase()}Z`);
  // `Date` accepts February 30, so the result is compared with the text.
  const isDate = !Number.isNaN(ms) && new Date(ms).toISOString().startsWith(local.toUpperCase());
  if (!isDate)
    return new CelError(`parsing time "${text}" as "2006-01-02T15:04:05Z07:00": cannot parse`);
  const offsetSeconds = BigInt((Number(hours) * 60 + Number(minutes)) * 60);
  const seconds = BigInt(ms / 1_000) + (sign === "-" ? offsetSeconds : -offsetSeconds);
  return toTimestamp(seconds * SECOND + BigInt(fraction.padEnd(9, "0")));
}

export function timestampText({ nanos }: Timestamp): string {
  const rest = ((nanos % SECOND) + SECOND) % SECOND;
  const whole = new Date(Number((nanos - rest) / MILLISECOND)).toISOString().slice(0, 19);
  return `${whole}${fractionText(rest)}Z`;
}

function fractionText(nanos: bigint): string {
  return nanos === 0n ? "" : `.${String(nanos).padStart(9, "0").replace(/0+$/, "")}`;
}

/** Parses a duration such as `1h30m` or `-1.5s`. */
export function parseDuration(text: string): Duration | CelError {
  const nanos = parseDurationNs(text);
  return nanos === undefined ? new CelError(`time: invalid duration "${text}"`) : toDuration(nanos);
}

/** The duration in seconds, for example `5400s`. */
export function durationText({ nanos }: Duration): string {
  const size = nanos < 0n ? -nanos : nanos;
  return `${nanos < 0n ? "-" : ""}${size / SECOND}${fractionText(size % SECOND)}s`;
}

/** Returns a `Date` whose UTC fields hold the local time in the zone. */
export function localDate({ nanos }: Timestamp, zone: string): Date | CelError {
  const rest = ((nanos % MILLISECOND) + MILLISECOND) % MILLISECOND;
  const ms = Number((nanos - rest) / MILLISECOND);
  if (zone === "" || zone === "UTC") return new Date(ms);
  if (!zone.includes(":")) return dateInZone(ms, zone);
  const [, sign, hours, minutes] = /^([+-]?)(\d\d):([0-5]\d)$/.exec(zone) ?? [];
  if (hours === undefined) return new CelError(`timezone offset out of range: ${zone}`);
  const offsetMs = (Number(hours) * 60 + Number(minutes)) * 60_000;
  return new Date(sign === "-" ? ms - offsetMs : ms + offsetMs);
}

function dateInZone(ms: number, timeZone: string): Date | CelError {
  if (!isTimeZone(timeZone)) return new CelError(`unknown time zone ${timeZone}`);
  const format = new Intl.DateTimeFormat("en-US", {
    timeZone,
    hourCycle: "h23",
    era: "short",
    year: "numeric",
    month: "numeric",
    day: "numeric",
    hour: "numeric",
    minute: "numeric",
    second: "numeric",
  });
  const parts = new Map(format.formatToParts(ms).map(({ type, value }) => [type, Number(value)]));
  const part = (type: Intl.DateTimeFormatPartTypes): number => parts.get(type) ?? 0;
  const local = new Date(ms);
  local.setUTCFullYear(part("year"), part("month") - 1, part("day"));
  local.setUTCHours(part("hour"), part("minute"), part("second"));
  return local;
}
