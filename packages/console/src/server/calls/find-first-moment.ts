/** Finds the earliest moment that the console can show. */
import { HISTORY_START, isApiError } from "@sagong/api";
import { type ApiCalls, momentOf } from "@sagong/client/objects";
import type { PastMoment } from "../../protocol/timeline.ts";
import type { ClusterAccess } from "../cluster-access.ts";

/** Longest time to go back. The API server keeps a day by default. */
const MAX_MS = 24 * 60 * 60_000;

/** Rejects with `ObjectError` if the API server is not Sagong's. */
export function findFirstMoment(
  _input: object,
  { session: { calls, clock } }: ClusterAccess,
): Promise<PastMoment> {
  return momentOrEarliest(calls, clock.wallMs() - MAX_MS);
}

/**
 * Resolves a time to a moment. Returns the earliest moment if the history begins after that time.
 */
async function momentOrEarliest(calls: ApiCalls, atMs: number): Promise<PastMoment> {
  const at = (ms: number): Promise<PastMoment> => momentOf(calls, new Date(ms).toISOString());
  try {
    return await at(atMs);
  } catch (error) {
    const causes = isApiError(error) ? error.details?.causes : undefined;
    const firstMs = Date.parse(
      causes?.find(({ reason }) => reason === HISTORY_START)?.message ?? "",
    );
    if (Number.isNaN(firstMs)) throw error;
    return at(firstMs + 1_000); // The time has only whole seconds.
  }
}
