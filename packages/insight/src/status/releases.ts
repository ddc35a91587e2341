/** The releases of `sagong deploy`. The pods of a failed release are gone, but its record has the reason. */
import { type ReleaseSummary, releaseSummaryOf } from "@sagong/addons/annotations";
import { isApiError, SECRETS } from "@sagong/api";
import { RELEASE } from "@sagong/api/extensions";
import type { ObjectSession } from "@sagong/client/objects";
import type { Answer } from "../why/answer.ts";

export interface ProjectRelease extends ReleaseSummary {
  readonly namespace: string;
  /** By the cluster's clock. */
  readonly createdAt: string;
  /** Revision of the record's last write, which ends a finished release. */
  readonly revision: number;
}

/** After this time, only `sagong releases` shows a failure. */
const SHOWN_MS = 24 * 3_600_000;

/** Newest first. Default: all namespaces. Empty if the user may not read Secrets, as most may not. */
export async function readReleases(
  { calls }: ObjectSession,
  namespace: string | undefined,
): Promise<readonly ProjectRelease[]> {
  try {
    const { items } = await calls.list(SECRETS, { namespace, labelSelector: RELEASE });
    return items
      .flatMap((secret) => {
        const summary = releaseSummaryOf(secret);
        const { namespace: own = "", creationTimestamp: createdAt = "" } = secret.metadata;
        const revision = Number(secret.metadata.resourceVersion);
        return summary ? { ...summary, namespace: own, createdAt, revision } : [];
      })
      .toSorted((a, b) => b.number - a.number);
  } catch (error) {
    if (isApiError(error)) return [];
    throw error;
  }
}

/** One answer for each project whose newest release has failed. */
export function explainFailedReleases(
  releases: readonly ProjectRelease[],
  nowMs: number,
): readonly Answer[] {
  const newest = new Map(releases.toReversed().map((one) => [one.namespace, one]));
  return [...newest.values()].flatMap(({ namespace, number, project, state, ...rest }) => {
    const { startedAt, failure } = rest;
    if (!failure || nowMs - Date.parse(startedAt) > SHOWN_MS) return [];
    const outcome = state === "failed" ? "was taken back" : "is not yet taken back";
    return {
      about: `release ${number} of ${project} -n ${namespace}`,
      isWell: false,
      text: `failed and ${outcome}: ${failure.reason}`,
      evidence: failure.details,
      help: ["remove the cause, then run sagong deploy again"],
    };
  });
}
