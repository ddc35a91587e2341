/** The latest lines of several logs, in the order of their times. Pure. */
import type { LogLine, LogsRequest } from "../protocol/logs.ts";

export const MAX_LINES = 10_000;

/** Merges the new lines into the existing ones, and drops the oldest lines. */
export function addLines(lines: readonly LogLine[], added: readonly LogLine[]): readonly LogLine[] {
  if (added.length === 0) return lines;
  const all = [...lines, ...added];
  const isInOrder = all.every((line, index) => index === 0 || timeOf(all, index - 1) <= line.time);
  const sorted = isInOrder
    ? all
    : all.sort((a, b) => (a.time < b.time ? -1 : a.time > b.time ? 1 : 0));
  return sorted.slice(-MAX_LINES);
}

export function positionsOf(lines: readonly LogLine[]): LogsRequest["after"] {
  return Object.fromEntries(lines.map(({ pod, container, time }) => [`${pod}/${container}`, time]));
}

function timeOf(lines: readonly LogLine[], index: number): string {
  return lines[index]?.time ?? "";
}
