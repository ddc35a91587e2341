/**
 * File names and formats for both versions of Linux control groups. Version 1 has one folder per
 * controller (Documentation/admin-guide/cgroup-v1). Version 2 has one folder for all controllers
 * (cgroup-v2.rst). Pure.
 */
import type { ResourceLimits } from "../model/resource-limits.ts";
import {
  type GroupFile,
  limitsOfVersion1,
  limitsOfVersion2,
  PERIOD_MICROS,
} from "./cgroup-limits.ts";

export interface CgroupVersion {
  /** Returns a group's files and their values, in the order in which to write them. */
  limits(limits: ResourceLimits): readonly GroupFile[];
  /** Values that a new group already has. */
  readonly initial: Readonly<Record<string, string>>;
  /** Values to write before a group can contain other groups. */
  readonly parent: readonly GroupFile[];
  /**
   * File that contains 1 if an out-of-memory kill ends all processes of the group. Undefined if
   * this cannot be configured.
   */
  readonly oomGroup?: string;
  /** Files that do not exist without swap or in older kernels. */
  readonly optional: readonly string[];
  readonly memoryUsed: string;
  /** File with `name value` lines. */
  readonly memoryStatistics: string;
  /**
   * Name of the line for inactive cached files. They can be freed at any time, so they do not count
   * as working set.
   */
  readonly inactiveFiles: string;
  /** Names of the lines for anonymous memory and for all cached files. */
  readonly residentMemory: string;
  readonly cachedFiles: string;
  /** File with a line `oom_kill N`. */
  readonly memoryEvents: string;
  readonly cpuFile: string;
  /** Parses the content of `cpuFile` and returns seconds of processor time. */
  cpuSeconds(text: string): number;
  /** Name and unit of the `cpu.stat` line that reports how long processes were throttled. */
  readonly throttledTime: { readonly name: string; readonly perSecond: number };
}

const VERSION_1: CgroupVersion = {
  limits: limitsOfVersion1,
  initial: {
    "cpu.cfs_period_us": String(PERIOD_MICROS),
    "cpu.cfs_quota_us": "-1",
    "memory.limit_in_bytes": "-1",
    "memory.memsw.limit_in_bytes": "-1",
  },
  parent: [],
  optional: ["memory.memsw.limit_in_bytes"],
  memoryUsed: "memory.usage_in_bytes",
  memoryStatistics: "memory.stat",
  inactiveFiles: "total_inactive_file",
  residentMemory: "total_rss",
  cachedFiles: "total_cache",
  memoryEvents: "memory.oom_control",
  cpuFile: "cpuacct.usage",
  cpuSeconds: (text) => Number(text) / 1e9,
  throttledTime: { name: "throttled_time", perSecond: 1e9 },
};

const VERSION_2: CgroupVersion = {
  limits: limitsOfVersion2,
  initial: {
    "cpu.max": `max ${PERIOD_MICROS}`,
    "memory.max": "max",
    "memory.swap.max": "max",
  },
  parent: [["cgroup.subtree_control", "+cpu +memory"]],
  oomGroup: "memory.oom.group",
  optional: ["memory.swap.max", "memory.oom.group"],
  memoryUsed: "memory.current",
  memoryStatistics: "memory.stat",
  inactiveFiles: "inactive_file",
  residentMemory: "anon",
  cachedFiles: "file",
  memoryEvents: "memory.events",
  cpuFile: "cpu.stat",
  cpuSeconds: (text) => Number(/^usage_usec (\d+)$/m.exec(text)?.[1] ?? 0) / 1e6,
  throttledTime: { name: "throttled_usec", perSecond: 1e6 },
};

export const CGROUP_VERSIONS: Readonly<Record<1 | 2, CgroupVersion>> = {
  1: VERSION_1,
  2: VERSION_2,
};
