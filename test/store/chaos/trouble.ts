/**
 * Decides whether a fault excuses the end of a member. Pure: times and messages are parameters.
 *
 * T1 the member's own last message excuses its end, not the time. The message must name the cause
 * of the trouble, and only faults have such causes (no disk of a run fails by itself).
 * T2 the member must have stopped itself with its regular exit code. No trouble excuses an uncaught
 * exception or a signal (a crash in native code). The only exception is an out-of-memory kill that
 * the kernel has counted, because the process cannot report it.
 * T3 a trouble lasts from its beginning to its heal. For processes that were running during it, it
 * lasts `CLOSING_MS` longer. A process that started after the heal has not met it.
 */

/** Much longer than a member needs to close after its last write, for busy machines. */
export const CLOSING_MS = 30_000;

type DiskCause = "its disk is full" | "its disk fails" | "its disk has lied";

export type Cause = DiskCause | "its memory is short";

/**
 * Texts that a message must contain, by cause. They come from libuv, LevelDB and the store itself.
 */
const NAMED_BY: Readonly<Record<DiskCause, RegExp>> = {
  "its disk is full": /\bENOSPC\b|No space left on device/,
  "its disk fails": /\bEIO\b|Input\/output error/,
  "its disk has lied": /restore this member from its peers/,
};

export interface InjectedFault {
  readonly cause: Cause;
  /** Time of the heal; undefined before it. */
  healedMs: number | undefined;
}

/** The end of one process. */
export interface MemberExit {
  /** Exit code or name of the signal. */
  readonly how: number | string;
  /** End of the process' output. */
  readonly output: string;
  readonly launchedMs: number;
  readonly endedMs: number;
  /** Whether the kernel has killed the process because of a lack of memory. */
  readonly isOutOfMemory: boolean;
}

/** The trouble that may have caused the end; undefined if there is none. */
export function findCausingFault(
  end: MemberExit,
  troubles: readonly InjectedFault[],
): InjectedFault | undefined {
  const sentence = lastLogMessage(end.output) ?? "";
  return troubles.find(({ cause, healedMs = Infinity }) => {
    const hasMetIt = end.launchedMs <= healedMs && end.endedMs <= healedMs + CLOSING_MS;
    if (!hasMetIt) return false;
    if (cause === "its memory is short") return end.how === "SIGKILL" && end.isOutOfMemory;
    return end.how === EXIT_STOPPED_ITSELF && NAMED_BY[cause].test(sentence);
  });
}

/**
 * Exit code of `sagong store` if it cannot start or stops itself
 * (packages/cli/src/commands/store.ts).
 */
const EXIT_STOPPED_ITSELF = 1;
const SENTENCE_BEGINS = "sagong store: ";

/** The member's last message, which contains the reason for its end. */
export function lastLogMessage(output: string): string | undefined {
  return output
    .trimEnd()
    .split("\n")
    .findLast((line) => line.startsWith(SENTENCE_BEGINS));
}
