import { parseDurationMs } from "@sagong/base";

const DAY_MS = 86_400_000;

/**
 * Parses a number of days (`7d`) or a Go duration into milliseconds. Go durations have no days.
 * Undefined if the text is neither.
 */
export function parsePeriodMs(text: string): number | undefined {
  const [, days] = /^(\d+(?:\.\d+)?)d$/.exec(text) ?? [];
  return days === undefined ? parseDurationMs(text) : Number(days) * DAY_MS;
}

/** Parses a time such as `2026-12-20T10:00:00Z` into milliseconds since 1970. Undefined if it is invalid. */
export function parseTimestampMs(text: string): number | undefined {
  // The time zone is required. Without it, the moment would depend on the machine.
  if (!/^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)$/.test(text)) return undefined;
  const timeMs = Date.parse(text);
  return Number.isNaN(timeMs) ? undefined : timeMs;
}

export function timestampText(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
