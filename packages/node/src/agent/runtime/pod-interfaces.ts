/** Network counters of a pod with its own network, read through one of its processes. */
import { readFileSync, readlinkSync } from "node:fs";
import { type InterfaceCounters, networkStats } from "./network-stats.js";

/** Undefined if the process shares the machine's network, has ended, or belongs to another user. */
export function podInterfaces(pid: number): readonly InterfaceCounters[] | undefined {
  try {
    if (readlinkSync(`/proc/${pid}/ns/net`) === readlinkSync("/proc/self/ns/net")) return undefined;
    return networkStats(readFileSync(`/proc/${pid}/net/dev`, "latin1"));
  } catch {
    // The process may end at any moment, and the system does not report the reason.
    return undefined;
  }
}
