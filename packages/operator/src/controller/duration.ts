import { parseDurationMs } from "@sagong/base";
import type { Duration } from "./controller.ts";

/** Throws `TypeError` if the text is no duration, or a negative one. */
export function milliseconds(duration: Duration): number {
  const ms = parseDurationMs(duration);
  if (ms !== undefined && ms >= 0) return ms;
  throw new TypeError(`${JSON.stringify(duration)}: expected a duration such as 30s, 5m or 1h30m`);
}
