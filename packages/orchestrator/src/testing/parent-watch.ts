/**
 * Checks whether the process that started ours still exists. Test runners run files in child
 * processes. If the runner is killed, a child ends when it has no more work, but a running cluster
 * always has work.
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
    this.#lookLater();
  }

  close(): void {
    this.#timer?.cancel();
  }

  #lookLater(): void {
    const { clock, isThere, onGone } = this.#options;
    this.#timer = clock.schedule(LOOK_MS, () => {
      if (isThere()) this.#lookLater();
      else onGone();
    });
  }
}

/**
 * Returns an `isThere` function for the current parent process. When a parent ends, another process
 * becomes the parent, so `process.ppid` changes. In the copy of `process` that jest gives to tests,
 * however, it never changes; therefore the pid is also looked up.
 */
export function parentLookup(): () => boolean {
  const parentId = process.ppid;
  return () => process.ppid === parentId && exists(parentId);
}

function exists(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return !hasCode(error, "ESRCH"); // EPERM: the process exists but belongs to another user.
  }
}
