/** Reads and writes schedules in files: a JSON array of faults, which is checked before anything is applied. */
import { findCoveredFault } from "./all-faults.ts";
import type { ScheduledFault } from "./fault.ts";
import type { Schedule } from "./shrink-schedule.ts";

/** Formats one fault per line, so that the file can be edited. */
export function formatSchedule(schedule: Schedule): string {
  const lines = schedule.map((fault) => `  ${JSON.stringify(fault)}`);
  return lines.length === 0 ? "[]\n" : `[\n${lines.join(",\n")}\n]\n`;
}

/** Throws if `text` is not a schedule, or contains an unknown fault. */
export function readSchedule(text: string): ScheduledFault[] {
  const value: unknown = JSON.parse(text);
  if (!Array.isArray(value))
    throw new Error("Cannot read a schedule: it is not an array of faults");
  return value.map((item: unknown, i) => {
    if (!isScheduledFault(item)) {
      throw new Error(
        `Cannot read fault ${i + 1} of a schedule: expected fault, atMs, durationMs and parameters`,
      );
    }
    findCoveredFault(item.fault);
    return item;
  });
}

function isScheduledFault(value: unknown): value is ScheduledFault {
  if (typeof value !== "object" || value === null) return false;
  const { fault, atMs, durationMs, parameters } = { ...value } as Record<string, unknown>; // Spreading any value gives an object.
  return (
    typeof fault === "string" &&
    typeof atMs === "number" &&
    typeof durationMs === "number" &&
    typeof parameters === "object" &&
    parameters !== null
  );
}
