/** Finds the highest ulimits that this agent may give a container. Higher ones would fail its start. */
import { readFileSync } from "node:fs";
import { ULIMIT_NAMES, UNLIMITED } from "@sagong/api/extensions";
import { findLowestOomScore, NEVER_KILLED } from "./lowest-oom-score.ts";

export function findHighestUlimits(): Readonly<Record<string, number>> {
  // The lowest score needs the same capability as a higher hard limit.
  if (findLowestOomScore() === NEVER_KILLED)
    return { nofile: Number(readFileSync("/proc/sys/fs/nr_open", "utf8")) };
  const rows = readFileSync("/proc/self/limits", "utf8").split("\n").slice(1);
  const entries = ULIMIT_NAMES.map((name, at) => {
    const hard = /\d+ +(\d+)/.exec(rows[at] ?? "")?.[1];
    return [name, Number(hard ?? UNLIMITED)] as const;
  });
  return Object.fromEntries(entries);
}
