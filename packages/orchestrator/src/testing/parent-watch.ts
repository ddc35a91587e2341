/**
 * Checks whether the parent process still exists. Test runners run files in child processes. If the
 * runner is killed, a child exits when it has no more work, but a running cluster always has work.
 */
import { type Clock, hasCode, type Timer } from "@sagong/base";

export interface ParentWatchOptions {
  readonly clock: Clock;
  readonly isThere: () => boolean;
  /** Called once, when the parent is gone. */
  readonly onGone: () => void;
}

const LOOK_MS = 500;

export class ParentWatch {
  readonly #options: ParentWatchOptions;
  #timer: Timer | undefined;

  constructor(options: ParentWatchOptions) {
    this.#options = options;
    this.#scheduleCheck();
  }

  close(): void {
    this.#timer?.cancel();
  }

  #scheduleCheck(): void {
    const { clock, isThere, onGone } = this.#options;
    this.#timer = clock.schedule(LOOK_MS, () => {
      if (isThere()) this.#scheduleCheck();
      else onGone();
    });
  }
}

/**
 * Whether a test runner has started this process to run test files in it. Any other program may
 * outlive its parent. The workers of vitest, Jest and Mocha have a channel to their runner; programs
 * that a test starts inherit only the variables.
 */
export function isRunnerChild(
  env: Readonly<Record<string, string | undefined>>,
  hasChannel: boolean,
): boolean {
  const isSet = (name: string): boolean => env[name] !== undefined;
  if (isSet("NODE_TEST_CONTEXT")) return true;
  return hasChannel && ["VITEST", "JEST_WORKER_ID", "MOCHA_WORKER_ID"].some(isSet);
}

/**
 * Returns an `isThere` function for the current parent process. When a parent exits, another
 * process becomes the parent, so `process.ppid` changes. Jest gives tests a copy of `process` in
 * which `ppid` never changes, so the function also checks that the pid exists.
 */
export function createParentAliveCheck(): () => boolean {
  const parentId = process.ppid;
  return () => process.ppid === parentId && processExists(parentId);
}

function processExists(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return !hasCode(error, "ESRCH"); // EPERM: the process exists but belongs to another user.
  }
}
