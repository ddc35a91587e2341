// @ts-check
/**
 * Gives all processes of a test run an equal share of the CPU.
 *
 * In the root control group, Linux divides the CPU among sessions (sched(7), "The autogroup
 * feature"). Each detached process then gets as much as all workers and their other children
 * together, so one test can starve the clusters of all others. In any other group, each thread
 * counts. Under cgroup v2, systemd normally provides such a group.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";

const ROOT_GROUP = "/sys/fs/cgroup/cpu";

/** Moves a process out of the root group of cgroup v1. Needs root. @returns {void} */
export function shareCpuEqually(pid = process.pid) {
  if (process.getuid?.() !== 0 || !existsSync(`${ROOT_GROUP}/cpu.shares`)) return;
  if (!/:cpu(?:,cpuacct)?:\/$/m.test(readFileSync(`/proc/${pid}/cgroup`, "utf8"))) return;
  try {
    mkdirSync(`${ROOT_GROUP}/tests`, { recursive: true });
    writeFileSync(`${ROOT_GROUP}/tests/cgroup.procs`, String(pid));
  } catch (error) {
    console.error(`The tests may get unequal shares of the CPU: ${String(error)}`);
  }
}
