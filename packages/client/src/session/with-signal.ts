import type { Session } from "./open-session.ts";

/** The same session, whose requests and waits also end with this signal. */
export function withSignal(session: Session, more: AbortSignal): Session {
  const signal = AbortSignal.any([session.signal, more]);
  return {
    ...session,
    signal,
    io: { ...session.io, signal },
    calls: session.calls.withSignal(more),
  };
}
