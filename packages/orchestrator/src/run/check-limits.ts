/** Checks the limits of memory and open files before a start. Below them, components die without a useful message. */
import { openFilesMax } from "@sagong/base/real";
import { readMachineLimits, readProcBytes } from "@sagong/node/runtime";
import { ClusterError } from "../layout/options.ts";

export interface StartLimits {
  readonly memoryBytes: number;
  readonly swapBytes: number;
  readonly openFiles: number;
}

const MEBIBYTE = 1024 * 1024;
/**
 * A little less than the anonymous memory of a new cluster: 98 MiB in one process, and otherwise
 * 285 MiB with one member and 332 MiB with three.
 */
const MEMORY_MIN_MEBIBYTES = { single: 96, base: 224, member: 32 } as const;
/** The busiest process of an idle cluster has about 70 files open. */
const OPEN_FILES_MIN = 96;

/** Throws a `ClusterError` that names the limit and how to raise it. */
export function checkLimits(
  { isSingle, members }: { readonly isSingle: boolean; readonly members: number },
  { memoryBytes, swapBytes, openFiles }: StartLimits = readStartLimits(),
): void {
  if (openFiles < OPEN_FILES_MIN) {
    throw new ClusterError(
      `Cannot start the cluster: a process may have only ${openFiles} open files, expected at least ${OPEN_FILES_MIN}; raise the hard limit as root (ulimit -n 4096), or for a container (--ulimit nofile=4096)`,
    );
  }
  const { single, base, member } = MEMORY_MIN_MEBIBYTES;
  const needed = isSingle ? single : base + members * member;
  if (memoryBytes + swapBytes >= needed * MEBIBYTE) return;
  const or = isSingle ? "" : ", or start with --single";
  throw new ClusterError(
    `Cannot start the cluster: this machine or container has ${Math.floor(memoryBytes / MEBIBYTE)} MiB of memory, expected at least ${needed} MiB; raise the limit${or}`,
  );
}

function readStartLimits(): StartLimits {
  return {
    memoryBytes: readMachineLimits().memoryBytes,
    swapBytes: readProcBytes("meminfo", "SwapTotal") ?? 0,
    openFiles: openFilesMax() ?? Infinity,
  };
}
