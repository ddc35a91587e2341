/**
 * Identifies the process that a stored pid refers to, and sends signals. Pids are reused, so the
 * start time is stored, too. Two processes with the same pid never have the same start time. It
 * comes from /proc, or else from `ps`. A system with neither can only tell whether a pid is in use.
 * Windows has its own way (process-pipe.ts).
 */
import { type ChildProcess, spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { hasCode } from "@sagong/base";
import { envWithToolPath } from "../find-executable.ts";
import { tryReadText } from "../try-read-text.ts";
import { IS_LINUX, IS_MACOS, IS_WINDOWS } from "./platform.ts";
import { hasPipe, openOwnPipe, sendStopRequest } from "./process-pipe.ts";

export interface ProcessIdentity {
  readonly pid: number;
  /** Opaque: the kernel's start time of the process, and the boot that it belongs to. */
  readonly startTime: string;
}

const UNKNOWN_START = "unknown";
/** Saves a call of `ps` each time that this process reads its own lock. */
let ownIdentity: ProcessIdentity | undefined;

/**
 * The identity of a running process; undefined if it does not exist or is a zombie. On Windows, a
 * process can identify only itself.
 */
export function identifyProcess(pid: number): ProcessIdentity | undefined {
  if (IS_WINDOWS) return pid === process.pid ? { pid, startTime: openOwnPipe() } : undefined;
  if (hasProc()) return identifyByProc(pid);
  if (pid !== process.pid) return identifyByPs(pid, FIXED_FORMAT);
  return (ownIdentity ??= identifyByPs(pid, FIXED_FORMAT));
}

export function isSameProcess({ pid, startTime }: ProcessIdentity): boolean {
  if (IS_WINDOWS) return hasPipe(pid, startTime);
  const found = identifyProcess(pid);
  if (!found) return false;
  if ([startTime, UNKNOWN_START].includes(found.startTime) || startTime === UNKNOWN_START)
    return true;
  // Older versions stored the output of `ps` in the user's time zone and language.
  return !IS_LINUX && identifyByPs(pid, {})?.startTime === startTime;
}

/**
 * Asks a process to stop in order, as SIGTERM does. Returns false if the request has not arrived.
 * The caller repeats it while the process exists.
 */
export function requestStop({ pid, startTime }: ProcessIdentity): boolean {
  return IS_WINDOWS ? sendStopRequest(pid, startTime) : signalProcess(pid, "SIGTERM");
}

/**
 * Asks a child to stop in order. A signal would kill it on Windows, so its input is closed instead,
 * which stops a supervised `sagong`. A child without an input is killed there.
 */
export function requestChildStop(child: ChildProcess): void {
  if (IS_WINDOWS && child.stdin) child.stdin.destroy();
  else child.kill("SIGTERM");
}

/**
 * Sends a signal to a process, or to a process group if `pid` is negative. Returns false if the
 * target does not exist. Signal 0 only checks for existence. Windows has no groups, so only their
 * leader gets the signal.
 */
export function signalProcess(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    process.kill(IS_WINDOWS ? Math.abs(pid) : pid, signal);
    return true;
  } catch (error) {
    // The process has ended in the meantime, which is the result that the caller wanted.
    if (hasCode(error, "ESRCH")) return false;
    // macOS gives this answer for a group that has only zombies.
    if (IS_MACOS && pid < 0 && hasCode(error, "EPERM")) return false;
    // The process exists, but belongs to another user.
    if (signal === 0 && hasCode(error, "EPERM")) return true;
    throw error;
  }
}

const BOOT_ID = "/proc/sys/kernel/random/boot_id";
let isProcMounted: boolean | undefined;

function hasProc(): boolean {
  return (isProcMounted ??= IS_LINUX && existsSync(BOOT_ID));
}

/** proc(5): field 3 is the state, field 22 the start time in ticks since boot. */
function identifyByProc(pid: number): ProcessIdentity | undefined {
  const stat = tryReadText(`/proc/${pid}/stat`);
  if (stat === undefined) return undefined; // The process does not exist. This read has no other reason to fail.
  // The command in parentheses may itself contain spaces and parentheses.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const [state, startTicks] = [fields[0], fields[19]];
  if (state === "Z" || state === "X" || startTicks === undefined) return undefined;
  return { pid, startTime: `${readFileSync(BOOT_ID, "utf8").trim()}/${startTicks}` };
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
  if (pid <= 0 || !Number.isInteger(pid) || !signalProcess(pid, 0)) return undefined;
  const { stdout } = spawnSync("ps", ["-o", "stat=", "-o", "lstart=", "-p", String(pid)], {
    encoding: "utf8",
    env: { ...envWithToolPath(), ...format },
  });
  // Without a working `ps` there is no output. Then the pid must be enough.
  const [, state, startTime] = /^\s*(\S+)\s+(.*\S)/.exec(stdout ?? "") ?? [];
  if (startTime === undefined)
    return signalProcess(pid, 0) ? { pid, startTime: UNKNOWN_START } : undefined;
  return state?.startsWith("Z") ? undefined : { pid, startTime };
}
