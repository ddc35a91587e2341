/** A session that reads the past state of the same server. Requires Sagong's API server. */
import { isApiError } from "@sagong/api";
import type { ApiCalls } from "./api-calls.ts";
import { ObjectError } from "./object-error.ts";
import type { ObjectSession } from "./object-session.ts";

/** A past moment as resolved by the server. */
export interface PastMoment {
  /** Store revision. */
  readonly revision: number;
  /** The time in RFC 3339 format. */
  readonly time: string;
}

/** Resolves a moment: `10m` ago, a time or a revision. Rejects with `ApiError` if it is invalid. */
export async function momentOf(calls: ApiCalls, when: string): Promise<PastMoment> {
  const path = `/sagong/at/${encodeURIComponent(when)}`;
  return (await explainIfUnsupported(calls.json({ method: "GET", path }))) as PastMoment; // The server's response format.
}

/** The revision of a moment. 0 if the history begins later. */
export async function revisionBefore(calls: ApiCalls, when: string): Promise<number> {
  try {
    return (await momentOf(calls, when)).revision;
  } catch (error) {
    if (isApiError(error, "Expired")) return 0;
    throw error;
  }
}

export async function openPastSession<S extends ObjectSession>(
  session: S,
  when: string,
): Promise<S> {
  const { revision, time } = await momentOf(session.calls, when);
  const { clock } = session;
  const ms = Date.parse(time);
  return {
    ...session,
    calls: session.calls.withPathPrefix(`/sagong/at/${revision}`),
    clock: {
      wallMs: () => ms,
      monotonicMs: () => clock.monotonicMs(),
      schedule: (...timer) => clock.schedule(...timer),
    },
  };
}

/**
 * Adds an explanation to the error from a non-Sagong API server, which does not know these paths.
 */
export async function explainIfUnsupported<T>(answer: Promise<T>): Promise<T> {
  try {
    return await answer;
  } catch (error) {
    const isUnknownPath = isApiError(error) && error.code === 404 && !error.details?.name;
    if (!isUnknownPath || !/not find|not found/.test(error.message)) throw error;
    throw new ObjectError(
      "this API server does not support that: expected Sagong's API server, this version or later",
    );
  }
}
