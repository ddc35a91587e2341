import { startDeadline } from "../objects/deadline.ts";
import { CommandError } from "./errors.ts";
import type { Session } from "./open-session.ts";

/**
 * Runs `work` with a signal. After `ms`, aborts the signal and rejects with `message()`. An `ms` of
 * 0 means no timeout.
 */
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
