/** Explains releases that were taken back. Their pods are gone, but their records have the reason. */
import { isApiError, SECRETS } from "@sagong/api";
import { RELEASE, type ReleaseSummary, releaseSummaryOf } from "@sagong/api/types";
import type { Answer } from "@sagong/insight/why";
import type { Session } from "../session/session.js";

/** After this time, only `sagong releases` shows a failure. */
const SHOWN_MS = 24 * 3_600_000;

/** One answer for each project whose newest release has failed. Default: all namespaces. */
export async function explainFailedReleases(
  { calls, clock }: Session,
  namespace: string | undefined,
): Promise<readonly Answer[]> {
  const { items } = await calls
    .list(SECRETS, { namespace, labelSelector: RELEASE })
    .catch((error: unknown) => {
      if (isApiError(error)) return { items: [] }; // Most users may not read Secrets.
      throw error;
    });
  const newest = new Map<string, ReleaseSummary>();
  for (const secret of items) {
    const [place = "", summary] = [secret.metadata.namespace, releaseSummaryOf(secret)];
    if (summary && summary.number > (newest.get(place)?.number ?? 0)) newest.set(place, summary);
  }
  return [...newest].flatMap(([place, { number, project, state, startedAt, failure }]) => {
    if (!failure || clock.wallMs() - Date.parse(startedAt) > SHOWN_MS) return [];
    const outcome = state === "failed" ? "was taken back" : "is not yet taken back";
    return {
      about: `release ${number} of ${project} -n ${place}`,
      isWell: false,
      text: `failed and ${outcome}: ${failure.reason}`,
      evidence: failure.details,
      help: ["remove the cause, then run sagong deploy again"],
    };
  });
}
