import { anySignal } from "@sagong/base";
import type { Session } from "./open-session.js";

/** The same session, whose requests and waits also end with this signal. */
export function withSignal(session: Session, more: AbortSignal): Session {
  const signal = anySignal([session.signal, more]);
  return {
    ...session,
    signal,
    io: { ...session.io, signal },
    calls: session.calls.withSignal(more),
  };
}
