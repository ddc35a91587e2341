/** Converts the CPU and memory limits of a container into values of control groups. Pure. */
import type { ResourceLimits } from "../model/resource-limits.ts";

/** A file of a group, and the value to write. */
export type GroupFile = readonly [file: string, text: string];

/** The kubelet's default for --cpu-cfs-quota-period. */
export const PERIOD_MICROS = 100_000;
/** Range of cpu.shares. */
const [SHARES_MIN, SHARES_MAX] = [2, 262_144];

/** The files and values for cgroup v1, in the order in which they must be written. */
export const limitsOfVersion1 = ({
  cpuShares = SHARES_MIN,
  cpuMilli,
  memoryBytes = -1,
}: ResourceLimits): readonly GroupFile[] => [
  ["cpu.shares", String(clampShares(cpuShares))],
  ["cpu.cfs_period_us", String(PERIOD_MICROS)],
  ["cpu.cfs_quota_us", String(cpuMilli === undefined ? -1 : quotaMicros(cpuMilli))],
  // The limit with swap must never be below the limit without swap. Remove the limit with swap
  // first.
  ["memory.memsw.limit_in_bytes", "-1"],
  ["memory.limit_in_bytes", String(memoryBytes)],
  ["memory.memsw.limit_in_bytes", String(memoryBytes)],
];

/** The files and values for cgroup v2. */
export const limitsOfVersion2 = ({
  cpuShares = SHARES_MIN,
  cpuMilli,
  memoryBytes,
}: ResourceLimits): readonly GroupFile[] => [
  ["cpu.weight", String(weightOf(clampShares(cpuShares)))],
  ["cpu.max", `${cpuMilli === undefined ? "max" : quotaMicros(cpuMilli)} ${PERIOD_MICROS}`],
  ["memory.max", String(memoryBytes ?? "max")],
  ["memory.swap.max", memoryBytes === undefined ? "max" : "0"],
];

/** The kernel accepts no quota below one millisecond. */
function quotaMicros(milli: number): number {
  return Math.max(1_000, Math.ceil((milli * PERIOD_MICROS) / 1_000));
}

function clampShares(shares: number): number {
  return Math.min(Math.max(Math.round(shares), SHARES_MIN), SHARES_MAX);
}

/** Converts 2 to 262144 shares into weights from 1 to 10000 (KEP-2254). */
function weightOf(shares: number): number {
  return 1 + Math.floor(((shares - SHARES_MIN) * 9_999) / (SHARES_MAX - SHARES_MIN));
}
