/** The console's one format for times: an age, or the local time on a 24-hour clock. */
import { humanDuration } from "@sagong/api/meta";
import type { JSX } from "preact";
import { tick } from "../clock.ts";
import { nowMs } from "../past.ts";

export interface TimeProps {
  readonly atMs: number;
  /** `ago` (default): `5m ago` or `in 5m`. `age`: `5m`. `clock`: see `clockText`. */
  readonly form?: "ago" | "age" | "clock";
}

/** The tooltip has the full date and time. */
export function Time({ atMs, form = "ago" }: TimeProps): JSX.Element {
  if (!Number.isFinite(atMs)) return <time>{clockText(atMs)}</time>;
  return (
    <time title={`${dateText(atMs)} ${timeOfDayText(atMs)}`}>
      {form === "clock" ? clockText(atMs) : ageText(nowMs.value - atMs, form)}
    </time>
  );
}

/** `14:03:22` for today, otherwise `2026-03-01 14:03:22`. */
export function clockText(atMs: number): string {
  if (!Number.isFinite(atMs)) return "an unknown time"; // JSON turns NaN into null, which is 1970.
  const date = dateText(atMs);
  return date === dateText(tick.peek()) ? timeOfDayText(atMs) : `${date} ${timeOfDayText(atMs)}`;
}

/** `14:03:22`. For the axes of charts, the first five characters are enough. */
export function timeOfDayText(atMs: number): string {
  const at = new Date(atMs);
  return [at.getHours(), at.getMinutes(), at.getSeconds()].map(twoDigits).join(":");
}

/** `2026-03-01`. */
export function dateText(atMs: number): string {
  const at = new Date(atMs);
  return [at.getFullYear(), at.getMonth() + 1, at.getDate()].map(twoDigits).join("-");
}

/** A time this far ahead is still the present: the clocks of two machines differ. */
const CLOCK_SKEW_MS = 5_000;

function ageText(ageMs: number, form: "ago" | "age"): string {
  if (form === "ago" && ageMs < -CLOCK_SKEW_MS) return `in ${humanDuration(-ageMs)}`;
  const age = humanDuration(Math.max(0, ageMs));
  return form === "ago" ? `${age} ago` : age;
}

function twoDigits(value: number): string {
  return String(value).padStart(2, "0");
}
