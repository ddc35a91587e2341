/**
 * Keeps the pods of a service from an earlier version, which takes a restart for a stop. Its node
 * agent and proxy must die without cleaning up. If they died before the stop, their supervisor would
 * start them again. So they are frozen first, and killed when the supervisor tells them to stop.
 */
import { readdirSync, readFileSync } from "node:fs";
import { type Clock, hasCode, sleep } from "@sagong/base";
import { identifyProcess, isSameProcess, signalProcess } from "@sagong/base/real";
import { RESTART_VARIABLE } from "@sagong/base/terminal";
import { SERVICE } from "./systemd-unit.ts";

const POLL_MS = 50;
/** SIGTERM in the last four digits of a signal mask (proc(5)). */
const SIGTERM_BIT = 0x40_00;

export async function keepPodsDuring(
  restart: () => Promise<unknown>,
  mainPid: number,
  clock: Clock,
): Promise<void> {
  const environment = readKernelFile(`/proc/${mainPid}/environ`);
  if (environment === "" || environment.includes(RESTART_VARIABLE)) return void (await restart());
  const agents = findAgentsAndProxies(mainPid).flatMap((pid) => identifyProcess(pid) ?? []);
  // A worker and a machine with --single have the agent in their main process.
  if (agents.length === 0) signalProcess(mainPid, "SIGKILL");
  const ended = new AbortController();
  const kills = agents.map(async (agent) => {
    signalProcess(agent.pid, "SIGSTOP");
    while (!ended.signal.aborted && !isToldToStop(agent.pid))
      await sleep(clock, POLL_MS, ended.signal);
    if (isSameProcess(agent)) signalProcess(agent.pid, "SIGKILL");
  });
  await Promise.all([restart().finally(() => ended.abort()), ...kills]);
}

/** Whether an earlier version has made the pods' control groups (version 2) inside the unit's. */
export function hasPodsInsideUnit(): boolean {
  return (
    readKernelFile(`/sys/fs/cgroup/system.slice/${SERVICE}/cgroup.subtree_control`).trim() !== ""
  );
}

function findAgentsAndProxies(parent: number): readonly number[] {
  return readdirSync("/proc")
    .map(Number)
    .filter((pid) => readKernelFile(`/proc/${pid}/status`).includes(`\nPPid:\t${parent}\n`))
    .filter((pid) => {
      const words = readKernelFile(`/proc/${pid}/cmdline`).split("\0");
      return words.some((word) => /^--(shutdown-grace-period|cleanup-on-exit)/.test(word));
    });
}

function isToldToStop(pid: number): boolean {
  const [, pending = "0"] = /^ShdPnd:.*(\w{4})$/m.exec(readKernelFile(`/proc/${pid}/status`)) ?? [];
  return (Number.parseInt(pending, 16) & SIGTERM_BIT) !== 0;
}

/** Empty if the process or group does not exist. */
function readKernelFile(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if (hasCode(error, "ENOENT") || hasCode(error, "ESRCH")) return "";
    throw error;
  }
}
