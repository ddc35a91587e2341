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
