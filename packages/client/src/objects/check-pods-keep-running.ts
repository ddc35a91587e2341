/**
 * Checks whether the pods of a ready object keep running. Without a readiness probe, a container
 * counts as ready as soon as it runs, even if its program is about to fail. Therefore very young
 * pods are checked again after a moment.
 */
import { type KubeObject, PODS, qualifiedResource } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { isReady } from "@sagong/api/types";
import { delay } from "@sagong/base";
import type { Deadline } from "./deadline.ts";
import type { ServerResource } from "./discovery.ts";
import { objectPods } from "./object-pods.ts";
import type { ObjectSession } from "./object-session.ts";
import { judgeStatus } from "./readiness/judge-status.ts";
import { MOMENT_MAX_MS, SETTLED_MS } from "./readiness/stability-check.ts";

/** Node.js needs 40 ms to reach the first line of a program. */
const MOMENT_MIN_MS = 100;

/** Workloads that are ready if all their pods are. */
const WORKLOADS = [
  "deployments.apps",
  "statefulsets.apps",
  "daemonsets.apps",
  "replicasets.apps",
  "replicationcontrollers",
];

/**
 * Returns undefined if the pods keep running. Otherwise returns the reason, worded as the end of a
 * sentence. On a slow machine, a program takes longer to fail. The check therefore waits as long as
 * the object took to become ready (`waitedMs`), within limits.
 */
export async function findCrashReason(
  session: ObjectSession,
  { resource, object }: { readonly resource: ServerResource; readonly object: KubeObject },
  { waitedMs, limit }: { readonly waitedMs: number; readonly limit: Deadline },
): Promise<string | undefined> {
  const { clock } = session;
  const before = await podsToCheck(session, resource, object);
  const hasSettled = (pod: Pod): boolean => isSettled(pod, clock.wallMs());
  const first = judgeStatus({ resource, object, pods: before, hasSettled });
  if (first.kind === "ready") return undefined;
  const momentMs = Math.min(Math.max(waitedMs, MOMENT_MIN_MS), MOMENT_MAX_MS);
  await delay(clock, momentMs, limit.signal).catch((error: unknown) => {
    if (!limit.hasPassed()) throw error;
  });
  const runs = new Set(before.map(podRunId));
  const isUp = (pod: Pod): boolean => isReady(pod) && runs.has(podRunId(pod));
  const pods = await podsToCheck(session, resource, object);
  const { kind, pod: fallen } = judgeStatus({ resource, object, pods, hasSettled: isUp });
  if (pods.length > 0 && kind === "ready") return undefined;
  return `${fallen ? `pod ${fallen.metadata.name}` : "it"} was ready, and did not stay up`;
}

async function podsToCheck(
  session: ObjectSession,
  resource: ServerResource,
  object: KubeObject,
): Promise<readonly Pod[]> {
  const kind = qualifiedResource(resource);
  if (kind === "pods") {
    const { namespace, name } = object.metadata;
    const one = { namespace, fieldSelector: `metadata.name=${name}` };
    return (await session.calls.list(PODS, one)).items as readonly Pod[]; // The resource determines the type.
  }
  if (kind !== "services" && !WORKLOADS.includes(kind)) return [];
  const pods = (await objectPods(session, object)) ?? [];
  // Ignores pods that are being deleted, and evicted pods that were replaced.
  return pods.filter(
    ({ metadata, status }) =>
      metadata.deletionTimestamp === undefined &&
      status?.phase !== "Failed" &&
      status?.phase !== "Succeeded",
  );
}

/** Whether a probe has confirmed the pod, or it has run long enough. */
function isSettled(pod: Pod, nowMs: number): boolean {
  const { spec, status } = pod;
  return (
    isReady(pod) &&
    (spec?.containers ?? []).every(({ name, readinessProbe }) => {
      if (readinessProbe) return true;
      const { state } = status?.containerStatuses?.find((one) => one.name === name) ?? {};
      return nowMs - Date.parse(state?.running?.startedAt ?? "") >= SETTLED_MS;
    })
  );
}

/** Identifies a run of the pod. Changes with each restart of a container. */
function podRunId({ metadata, status }: Pod): string {
  const counts = (status?.containerStatuses ?? []).map(({ name, restartCount }) => [
    name,
    restartCount,
  ]);
  return JSON.stringify([metadata.uid, Object.fromEntries(counts)]);
}
