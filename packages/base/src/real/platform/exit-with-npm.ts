/**
 * Ends a program together with the npm that started it. npm and npx run a program in a shell. The
 * shell does not forward signals, and survives if npm is killed. So the program itself must check
 * whether its parents are still running.
 */
import { execFileSync } from "node:child_process";
import { IS_WINDOWS } from "./platform.ts";
import { signalProcess } from "./process-identity.ts";

const LOOK_MS = 500;

/**
 * Calls `onEnd` once npm or the intermediate shell has ended. Does not keep the process running.
 */
export function exitWithNpm(onEnd: () => void): void {
  const { ppid } = process;
  const npm = IS_WINDOWS ? ppid : findNpmPid(ppid);
  const timer = setInterval(() => {
    if (process.ppid === ppid && signalProcess(npm, 0)) return;
    clearInterval(timer);
    onEnd();
  }, LOOK_MS);
  timer.unref();
}

/**
 * Finds npm's process id. npm is normally the shell's parent. Some shells replace themselves with
 * the program, and then npm is the direct parent.
 */
function findNpmPid(parent: number): number {
  try {
    const words = ["-o", "ppid=,comm=", "-p", String(parent)];
    const said = execFileSync("ps", words, { encoding: "utf8", stdio: "pipe" });
    const [, above] = /^\s*(\d+)\s+(?:.*\/)?-?\w*sh\s*$/.exec(said) ?? [];
    return above === undefined ? parent : Number(above);
  } catch {
    return parent; // There is no ps, or the parent has ended. The first check will tell.
  }
}
