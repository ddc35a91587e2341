/**
 * Finds the lowest `oom_score_adj` that this agent may give a container. The OCI runtime fails to
 * start a container with a lower one.
 */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";

const PATH = "/proc/self/oom_score_adj";
export const NEVER_KILLED = -1_000;
const TRIAL_MS_MAX = 5_000;

let known: number | undefined;

/**
 * A score below the agent's own needs CAP_SYS_RESOURCE outside of any user namespace. A trial in a
 * shell shows this more reliably than the agent's list of capabilities.
 */
export function findLowestOomScore(): number {
  if (known !== undefined) return known;
  const options = { stdio: "ignore", timeout: TRIAL_MS_MAX } as const;
  const { status } = spawnSync("/bin/sh", ["-c", `echo ${NEVER_KILLED} >${PATH}`], options);
  known = status === 0 ? NEVER_KILLED : Number(readFileSync(PATH, "utf8"));
  return known;
}
