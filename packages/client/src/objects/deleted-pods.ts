/** Finds deleted pods in the history. Their nodes keep the last lines of their logs. */
import { isApiError, type KubeObject, type ObjectKey, PODS, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ApiCalls } from "./api-calls.ts";
import { ObjectError } from "./object-error.ts";
import { deletionsOf, historyOf } from "./object-history.ts";
import { objectPods, podSelector } from "./object-pods.ts";
import type { ObjectSession } from "./object-session.ts";

/** A pod at a past moment, with a client that reads its logs of that moment. */
export interface PastPod {
  readonly pod: Stored<Pod>;
  readonly calls: ApiCalls;
}

export interface DeletedPod {
  /** Time of the request to delete it. NaN if it is unknown. */
  readonly deletedAtMs: number;
  /** The pod just before that request. */
  readonly before: PastPod;
  /** The pod just before it was gone. */
  readonly last: PastPod;
}

/** Enough changes for the end of a pod, and for the start of a successor with the same name. */
const MAX_CHANGES = 50;
const MAX_DELETIONS = 100;
/** Number of a workload's deleted pods whose histories are read. */
const MAX_PODS = 5;

/**
 * Finds the last pod of this name that was deleted before the session's time. Undefined if there is
 * none, or if the API server has no history.
 */
export async function findDeletedPod(
  session: ObjectSession,
  key: ObjectKey,
): Promise<DeletedPod | undefined> {
  const calls = session.calls.withPathPrefix("");
  const history = await ifKnown(historyOf(calls, PODS, key, { limit: MAX_CHANGES }));
  const changes = history?.changes.filter((change) => hasHappened(session, change)) ?? [];
  const objectBefore = (index: number): KubeObject | undefined =>
    index === 0 ? history?.first : changes[index - 1]?.object;
  const end = changes.findLastIndex(({ object }) => object === undefined);
  if (end < 0) return undefined;
  let request = end;
  while (request > 0 && objectBefore(request)?.metadata.deletionTimestamp !== undefined) request--;
  const podBefore = (index: number): PastPod => ({
    pod: objectBefore(index) as Stored<Pod>, // Only an existing pod can be deleted.
    calls: calls.withPathPrefix(`/sagong/at/${(changes[index]?.revision ?? 0) - 1}`),
  });
  const deletedAtMs = Date.parse(changes[request]?.time ?? "");
  return { deletedAtMs, before: podBefore(request), last: podBefore(end) };
}

/** Finds the latest few deleted pods of a workload, the latest first. */
export async function findDeletedPodsOf(
  session: ObjectSession,
  workload: KubeObject,
): Promise<readonly DeletedPod[]> {
  const { namespace, creationTimestamp = "" } = workload.metadata;
  const labelSelector = podSelector(workload);
  if (labelSelector === undefined) return [];
  const query = { namespace, labelSelector, limit: MAX_DELETIONS };
  const deletions = await ifKnown(deletionsOf(session.calls.withPathPrefix(""), PODS, query));
  if (!deletions) return [];
  const names = deletions.filter((one) => hasHappened(session, one)).map(({ name }) => name);
  // The pods of a StatefulSet have the names of their predecessors. A rollout begins with the last.
  const successors = workload.kind === "StatefulSet" ? await objectPods(session, workload) : [];
  const reused = (successors ?? [])
    .toSorted((a, b) => createdAtMs(b) - createdAtMs(a))
    .map(({ metadata }) => metadata.name);
  const found = await Promise.all(
    [...new Set([...names.slice(0, MAX_PODS), ...reused.slice(0, MAX_PODS)])].map((name) =>
      findDeletedPod(session, { namespace, name }),
    ),
  );
  return found
    .flatMap((one) => one ?? [])
    .filter(({ before }) => createdAtMs(before.pod) >= Date.parse(creationTimestamp))
    .toSorted((a, b) => b.deletedAtMs - a.deletedAtMs);
}

/** Whether a change is part of what the session shows. */
function hasHappened(
  { calls }: ObjectSession,
  { revision }: { readonly revision: number },
): boolean {
  return revision <= (calls.pastRevision ?? Number.POSITIVE_INFINITY);
}

function createdAtMs({ metadata }: KubeObject): number {
  return Date.parse(metadata.creationTimestamp ?? "");
}

/** Undefined if the API server has no such history, or does not show it to this user. */
async function ifKnown<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof ObjectError || isApiError(error, "NotFound", "Forbidden"))
      return undefined;
    throw error;
  }
}
