/**
 * Parses the schedules of cron jobs: five fields, or shortcuts such as `@daily`. Meaning and error
 * messages are those of robfig/cron's ParseStandard, which Kubernetes uses.
 */

import { parseDurationMs } from "@sagong/base";

export interface CronSchedule {
  /** The matching values of each field. */
  readonly minutes: ReadonlySet<number>;
  readonly hours: ReadonlySet<number>;
  readonly daysOfMonth: ReadonlySet<number>;
  readonly months: ReadonlySet<number>;
  readonly daysOfWeek: ReadonlySet<number>;
  /**
   * If the day of the month or the day of the week is `*`, a day must match both fields. Otherwise
   * it must match at least one.
   */
  readonly anyDayOfMonth: boolean;
  readonly anyDayOfWeek: boolean;
}

export type ParsedSchedule =
  | { readonly type: "fields"; readonly schedule: CronSchedule }
  /** `@every 1h30m`. The interval stays as it was written. */
  | { readonly type: "every"; readonly interval: string };

interface Bounds {
  readonly min: number;
  readonly max: number;
  /** Names of the values, starting at `min`. */
  readonly names?: readonly string[];
}

const MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec".split(" ");
const DAYS = "sun mon tue wed thu fri sat".split(" ");
const FIELDS = [
  { min: 0, max: 59 },
  { min: 0, max: 23 },
  { min: 1, max: 31 },
  { min: 1, max: 12, names: MONTHS },
  { min: 0, max: 6, names: DAYS },
] as const satisfies readonly Bounds[];

const DESCRIPTORS: ReadonlyMap<string, string> = new Map([
  ["@yearly", "0 0 1 1 *"],
  ["@annually", "0 0 1 1 *"],
  ["@monthly", "0 0 1 * *"],
  ["@weekly", "0 0 * * 0"],
  ["@daily", "0 0 * * *"],
  ["@midnight", "0 0 * * *"],
  ["@hourly", "0 * * * *"],
]);

const EVERY = "@every ";
const TIME_ZONE = /^(?:CRON_)?TZ=(\S*)\s+/;

/** Parses a schedule. Throws `CronError`. */
export function parseCronSchedule(text: string): ParsedSchedule {
  if (text === "") throw new CronError("empty spec string");
  const spec = text.replace(TIME_ZONE, "").trim();
  if (spec.startsWith("@")) return parseDescriptor(spec);
  return { type: "fields", schedule: parseFields(spec) };
}

/** The time zone from the prefix `TZ=` or `CRON_TZ=`, which old schedules may have. */
export function timeZonePrefixOf(text: string): string | undefined {
  return TIME_ZONE.exec(text)?.[1];
}

export class CronError extends Error {
  override readonly name: string = "CronError";
}

function parseDescriptor(spec: string): ParsedSchedule {
  const fields = DESCRIPTORS.get(spec);
  if (fields !== undefined) return { type: "fields", schedule: parseFields(fields) };
  if (!spec.startsWith(EVERY)) throw new CronError(`unrecognized descriptor: ${spec}`);
  const interval = spec.slice(EVERY.length);
  if (parseDurationMs(interval) !== undefined) return { type: "every", interval };
  const why = `time: invalid duration ${JSON.stringify(interval)}`;
  throw new CronError(`failed to parse duration ${spec}: ${why}`);
}

function parseFields(spec: string): CronSchedule {
  const fields = spec.split(/\s+/).filter((field) => field !== "");
  const [minute, hour, dayOfMonth, month, dayOfWeek] = fields;
  if (
    fields.length !== FIELDS.length ||
    minute === undefined ||
    hour === undefined ||
    dayOfMonth === undefined ||
    month === undefined ||
    dayOfWeek === undefined
  ) {
    const found = `${fields.length}: [${fields.join(" ")}]`;
    throw new CronError(`expected exactly ${FIELDS.length} fields, found ${found}`);
  }
  return {
    minutes: valuesOf(minute, FIELDS[0]),
    hours: valuesOf(hour, FIELDS[1]),
    daysOfMonth: valuesOf(dayOfMonth, FIELDS[2]),
    months: valuesOf(month, FIELDS[3]),
    daysOfWeek: valuesOf(dayOfWeek, FIELDS[4]),
    anyDayOfMonth: isWildcardField(dayOfMonth),
    anyDayOfWeek: isWildcardField(dayOfWeek),
  };
}

/** Whether the field matches every value: `*` without a step. */
function isWildcardField(field: string): boolean {
  return field.split(",").some((part) => /^[*?](?:\/1)?$/.test(part));
}

function valuesOf(field: string, bounds: Bounds): ReadonlySet<number> {
  const values = new Set<number>();
  for (const part of field.split(",")) {
    if (part === "") continue;
    const { start, end, step } = rangeOf(part, bounds);
    for (let value = start; value <= end; value += step) values.add(value);
  }
  return values;
}

interface Range {
  readonly start: number;
  readonly end: number;
  readonly step: number;
}

/** Parses `5`, `1-5`, `*` or `mon`, each with an optional `/step`. */
function rangeOf(part: string, bounds: Bounds): Range {
  const [range = "", stepText, ...moreSteps] = part.split("/");
  const [low = "", high, ...moreEnds] = range.split("-");
  const isAll = low === "*" || low === "?";
  if (!isAll && moreEnds.length > 0) throw new CronError(`too many hyphens: ${part}`);
  const start = isAll ? bounds.min : numberOf(low, bounds);
  let end = isAll ? bounds.max : high === undefined ? start : numberOf(high, bounds);
  if (moreSteps.length > 0) throw new CronError(`too many slashes: ${part}`);
  const step = stepText === undefined ? 1 : numberOf(stepText, { min: 0, max: 0 });
  // `5/15` means from 5 to the maximum.
  if (stepText !== undefined && high === undefined) end = bounds.max;
  if (start < bounds.min)
    throw new CronError(`beginning of range (${start}) below minimum (${bounds.min}): ${part}`);
  if (end > bounds.max)
    throw new CronError(`end of range (${end}) above maximum (${bounds.max}): ${part}`);
  if (start > end)
    throw new CronError(`beginning of range (${start}) beyond end of range (${end}): ${part}`);
  if (step === 0) throw new CronError(`step of range should be a positive number: ${part}`);
  return { start, end, step };
}

function numberOf(text: string, { min, names = [] }: Bounds): number {
  const named = names.indexOf(text.toLowerCase());
  if (named >= 0) return named + min;
  if (!/^[+-]?\d+$/.test(text)) {
    const why = `strconv.Atoi: parsing ${JSON.stringify(text)}: invalid syntax`;
    throw new CronError(`failed to parse int from ${text}: ${why}`);
  }
  const value = Number(text);
  if (value < 0) throw new CronError(`negative number (${value}) not allowed: ${text}`);
  return value;
}
