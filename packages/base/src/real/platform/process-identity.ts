/**
 * Identifies the process that a stored pid refers to. Pids are reused, so the start time is stored,
 * too. Two processes with the same pid never have the same start time.
 */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { hasCode } from "@sagong/base";
import { IS_LINUX } from "./platform.js";

export interface ProcessIdentity {
  readonly pid: number;
  /** Opaque: the kernel's start time of the process, and the boot that it belongs to. */
  readonly startTime: string;
}

/** The identity of a running process; undefined if it does not exist or is a zombie. */
export function identifyProcess(pid: number): ProcessIdentity | undefined {
  return IS_LINUX ? identifyByProc(pid) : identifyByPs(pid, FIXED_FORMAT);
}

export function isSameProcess({ pid, startTime }: ProcessIdentity): boolean {
  const found = identifyProcess(pid);
  if (!found || found.startTime === startTime) return found !== undefined;
  // Older versions stored the output of `ps` in the user's time zone and language.
  return !IS_LINUX && identifyByPs(pid, {})?.startTime === startTime;
}

/**
 * Sends a signal to a process, or to a process group if `pid` is negative. Returns false if the
 * target does not exist. Signal 0 only checks for existence.
 */
export function signalProcess(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    process.kill(pid, signal);
    return true;
  } catch (error) {
    // The process has ended in the meantime, which is the result that the caller wanted.
    if (hasCode(error, "ESRCH")) return false;
    // The process exists, but belongs to another user.
    if (signal === 0 && hasCode(error, "EPERM")) return true;
    throw error;
  }
}

/** proc(5): field 3 is the state, field 22 the start time in ticks since boot. */
function identifyByProc(pid: number): ProcessIdentity | undefined {
  let stat: string;
  try {
    stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  } catch {
    return undefined; // The process does not exist. This read has no other reason to fail.
  }
  // The command in parentheses may itself contain spaces and parentheses.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const [state, startTicks] = [fields[0], fields[19]];
  if (state === "Z" || state === "X" || startTicks === undefined) return undefined;
  return { pid, startTime: `${bootId()}/${startTicks}` };
}

function bootId(): string {
  return readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
}

/**
 * Makes the output of `ps` independent of the time zone and language. Both can change while a
 * process runs.
 */
const FIXED_FORMAT = { TZ: "UTC", LC_ALL: "C" } as const;

function identifyByPs(
  pid: number,
  format: Readonly<Record<string, string>>,
): ProcessIdentity | undefined {
  try {
    const startTime = execFileSync("ps", ["-o", "lstart=", "-p", String(pid)], {
      encoding: "utf8",
      env: { ...process.env, ...format },
    }).trim();
    return startTime === "" ? undefined : { pid, startTime };
  } catch {
    return undefined; // ps exits with 1 if the process does not exist.
  }
}
