/**
 * The memory and the processors that this process and its children can use. In a container, the
 * machine's figures are too high. A limit may be on the process's control group or on any group
 * above it, and Node reads only the first.
 */
import { existsSync, readFileSync } from "node:fs";
import { availableParallelism, cpus, totalmem } from "node:os";
import { dirname, join } from "node:path";
import { ifExistsSync } from "@sagong/base";
import { readProc } from "../proc-files.ts";
import { type CgroupFacts, ownCgroupFolders, readCgroupFacts } from "./find-cgroups.ts";

export interface MachineLimits {
  readonly memoryBytes: number;
  /** May be a fraction. */
  readonly cpus: number;
  /** Folder of the control group that limits the memory. Undefined if none does. */
  readonly memoryGroup: string | undefined;
  readonly cpuGroup: string | undefined;
}

export function readMachineLimits(
  facts: CgroupFacts | undefined = readCgroupFacts(),
  machine: Pick<MachineLimits, "cpus" | "memoryBytes"> = {
    cpus: countProcessors(),
    memoryBytes: totalmem(),
  },
): MachineLimits {
  const groups = ownCgroupFolders(facts).flatMap(withParentGroups);
  const [memoryBytes, memoryGroup] = findLowest(groups, readMemoryLimit, machine.memoryBytes);
  const [processors, cpuGroup] = findLowest(groups, readCpuLimit, machine.cpus);
  return { memoryBytes, cpus: processors, memoryGroup, cpuGroup };
}

function findLowest(
  groups: readonly string[],
  readLimit: (group: string) => number,
  ofMachine: number,
): readonly [limit: number, group: string | undefined] {
  let lowest: readonly [number, string | undefined] = [ofMachine, undefined];
  for (const group of groups) {
    const limit = readLimit(group);
    // Without a limit, the value is NaN, negative or huge.
    if (limit > 0 && limit < lowest[0]) lowest = [limit, group];
  }
  return lowest;
}

function readMemoryLimit(group: string): number {
  // In version 1, the statistics include the limits of groups that a container cannot see.
  const inherited = /^hierarchical_memory_limit (\d+)$/m.exec(read(group, "memory.stat"))?.[1];
  const own = read(group, "memory.max") || read(group, "memory.limit_in_bytes");
  return Number(isGroup(dirname(group)) ? own : (inherited ?? own));
}

function readCpuLimit(group: string): number {
  const version1 = `${read(group, "cpu.cfs_quota_us")} ${read(group, "cpu.cfs_period_us")}`;
  const [quota, period] = (read(group, "cpu.max") || version1).split(" ");
  return Number(quota) / Number(period);
}

function withParentGroups(group: string): readonly string[] {
  const parent = dirname(group);
  return isGroup(parent) ? [group, ...withParentGroups(parent)] : [group];
}

function isGroup(folder: string): boolean {
  return existsSync(join(folder, "cgroup.procs"));
}

function read(group: string, file: string): string {
  return ifExistsSync(() => readFileSync(join(group, file), "latin1").trim()) ?? "";
}

/** `availableParallelism()` rounds a limit of 1.5 processors down to 1. */
function countProcessors(): number {
  const mask = /^Cpus_allowed:\s*([\da-f,]+)$/m.exec(readProc("self/status"))?.[1];
  if (mask === undefined) return availableParallelism();
  const allowed = BigInt(`0x${mask.replaceAll(",", "")}`)
    .toString(2)
    .replaceAll("0", "").length;
  return Math.min(allowed, cpus().length || allowed);
}
