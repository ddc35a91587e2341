/** Says how long ago something happened, without "0s ago". Pure. */
import { humanDuration } from "@sagong/api/meta";

/** `5m ago`, or `just now` for less than a second. */
export function agoText(ms: number): string {
  return ms < 1_000 ? "just now" : `${humanDuration(ms)} ago`;
}

/** `5m before that`, or `just before that` for less than a second. */
export function beforeText(ms: number): string {
  return ms < 1_000 ? "just before that" : `${humanDuration(ms)} before that`;
}
