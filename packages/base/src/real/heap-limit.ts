import { getHeapStatistics } from "node:v8";

/**
 * V8's limit includes the young generation, which by default takes at most a tenth of the limit.
 */
const OLD_SHARE = 0.9;
const MEBIBYTE = 1024 * 1024;
const OLD_SPACE_FLAG = /--max[-_]old[-_]space[-_]size=(\d+)/g;

/** V8 aborts this process when its long-lived objects reach this size. */
export function heapLimitBytes(
  flags: string = [process.env["NODE_OPTIONS"], ...process.execArgv].join(" "),
  totalBytes: number = getHeapStatistics().heap_size_limit,
): number {
  const mebibytes = Number([...flags.matchAll(OLD_SPACE_FLAG)].at(-1)?.[1] ?? 0);
  return mebibytes > 0 ? Math.min(mebibytes * MEBIBYTE, totalBytes) : OLD_SHARE * totalBytes;
}
