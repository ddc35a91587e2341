/** Parses `--auto-compaction-mode` and `--auto-compaction-retention` like etcd, with etcd's error messages. */
import { parseDurationMs } from "@sagong/base";

export type AutoCompaction =
  | { readonly mode: "periodic"; readonly periodMs: number }
  | { readonly mode: "revision"; readonly revisions: number };

const HOUR_MS = 3_600_000;
/** Minimum compaction period. Checks run ten times per period. */
const PERIOD_MS_MIN = 10;

/** `policy` is undefined if the retention is 0, which disables compaction. */
export function parseAutoCompaction(
  mode: string,
  retention: string,
): { readonly policy: AutoCompaction | undefined } | { readonly error: string } {
  if (mode !== "periodic" && mode !== "revision") {
    return { error: `unknown auto-compaction-mode "${mode}"` };
  }
  const count = /^\+?\d+$/.test(retention) ? Number(retention) : undefined;
  const periodMs = count === undefined ? parseDurationMs(retention) : count * HOUR_MS;
  if (periodMs === undefined) {
    return { error: `error parsing CompactionRetention: time: ${durationErrorText(retention)}` };
  }
  if (periodMs === 0) return { policy: undefined };
  if (mode === "revision") {
    // etcd would interpret the nanoseconds of the duration as a number of revisions, and would
    // never compact.
    if (count !== undefined) return { policy: { mode, revisions: count } };
    const expected = "a number of revisions with --auto-compaction-mode=revision";
    return { error: `--auto-compaction-retention is "${retention}", expected ${expected}` };
  }
  if (periodMs >= PERIOD_MS_MIN) return { policy: { mode, periodMs } };
  return {
    error: `--auto-compaction-retention is "${retention}", expected hours, or a duration of at least ${PERIOD_MS_MIN}ms`,
  };
}

/** Returns the error of Go's `time.ParseDuration`. */
function durationErrorText(text: string): string {
  const [, unit] = /^[+-]?(?:\d+\.?\d*|\.\d+)([^\d.]*)/.exec(text) ?? [];
  if (unit === undefined) return `invalid duration "${text}"`;
  if (unit === "") return `missing unit in duration "${text}"`;
  return `unknown unit "${unit}" in duration "${text}"`;
}
