import { startDeadline } from "@sagong/client/objects";
import { CommandError } from "./errors.js";
import type { Session } from "./session.js";

/** Runs `work` with a signal that is aborted after `ms` (0: never), and then rejects with `message()`. */
export async function withTimeout(
  { clock, signal }: Pick<Session, "clock" | "signal">,
  { ms, message }: { readonly ms: number; readonly message: () => string },
  work: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const limit = startDeadline(clock, { ms, signal });
  try {
    await work(limit.signal);
  } catch (error) {
    throw limit.hasPassed() ? new CommandError(message()) : error;
  } finally {
    limit.cancel();
  }
}
