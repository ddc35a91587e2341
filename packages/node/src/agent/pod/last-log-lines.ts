import { closeSync, existsSync, fstatSync, openSync, readSync } from "node:fs";
import { parseCriLine } from "../logs/log-query.ts";

/** The kubelet's limits for a termination message that is taken from the log. */
const LINES_MAX = 80;
const BYTES_MAX = 2 * 1024;
/**
 * Number of bytes to read from the log. Covers the limits above, plus the time and stream on each
 * line.
 */
const READ_BYTES = 16 * 1024;

/** Returns the last log lines of a container, from both streams. */
export function lastLogLines(path: string): string {
  if (!existsSync(path)) return "";
  const records = readFileTail(path, READ_BYTES)
    .split("\n")
    .slice(-LINES_MAX - 1);
  const text = records
    .map(parseCriLine)
    .map((line) => (line ? line.text + (line.partial ? "" : "\n") : ""))
    .join("");
  return Buffer.from(text).subarray(-BYTES_MAX).toString("utf8");
}

/** Reads at most `bytesMax` bytes from the end of a file. */
export function readFileTail(path: string, bytesMax: number): string {
  const file = openSync(path, "r");
  try {
    const { size } = fstatSync(file);
    const buffer = Buffer.alloc(Math.min(size, bytesMax));
    const count = readSync(file, buffer, 0, buffer.length, size - buffer.length);
    return buffer.subarray(0, count).toString("utf8");
  } finally {
    closeSync(file);
  }
}
