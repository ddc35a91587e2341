/**
 * Prints a reminder if a test file does not end because it has not stopped its cluster or store.
 * `node --test` waits silently for such a file. vitest and jest report it themselves.
 */
import type { Clock, Timer } from "@sagong/base";
import { backgroundClock } from "@sagong/base/real";

export interface StopReminderOptions {
  /** A clock whose timers do not keep the process alive. */
  readonly clock: Clock;
  /** For example `startCluster()`. */
  readonly startedBy: string;
  /** Number of bytes on standard output. It grows with each finished test. */
  readonly outputBytes: () => number;
  readonly say: (text: string) => void;
}

/** Time without a finished test after which the reminder is printed. */
const IDLE_MS = 10_000;
const CHECK_MS = 1_000;

export class StopReminder {
  readonly #options: StopReminderOptions;
  #timer: Timer;

  constructor(options: StopReminderOptions) {
    this.#options = options;
    this.#timer = this.#scheduleCheck({ bytes: options.outputBytes(), idleMs: 0 });
  }

  close(): void {
    this.#timer.cancel();
  }

  #scheduleCheck(last: { readonly bytes: number; readonly idleMs: number }): Timer {
    const { clock, startedBy, outputBytes, say } = this.#options;
    return clock.schedule(CHECK_MS, () => {
      const bytes = outputBytes();
      const idleMs = bytes === last.bytes ? last.idleMs + CHECK_MS : 0;
      if (idleMs < IDLE_MS) this.#timer = this.#scheduleCheck({ bytes, idleMs });
      else {
        say(
          `No test has finished for ${IDLE_MS / 1_000} s. If this file has no more tests, it does not end because what ${startedBy} returned still runs: call its stop() in after().`,
        );
      }
    });
  }
}

export interface StopReminderContext {
  readonly env: { readonly [name: string]: string | undefined };
  readonly say: (text: string) => void;
}

/** Returns undefined unless `node --test` started this process and is waiting for it to exit. */
export function stopReminder(
  startedBy: string,
  { env, say }: StopReminderContext,
): StopReminder | undefined {
  if (env["NODE_TEST_CONTEXT"] === undefined) return undefined;
  // The runner reads a pipe, so standard output is a socket.
  const { stdout } = process;
  const outputBytes = (): number => stdout.bytesWritten;
  return new StopReminder({ clock: backgroundClock(), startedBy, outputBytes, say });
}
