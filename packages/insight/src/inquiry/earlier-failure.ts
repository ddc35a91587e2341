/** Adds the last lines of a failed pod to its workload's answer, after the pod was deleted. */
import { ifFound, ignoreApiError, JOBS, type KubeObject } from "@sagong/api";
import type { Job } from "@sagong/api/gen/batch-v1";
import { humanDuration } from "@sagong/api/meta";
import { errorCauseLines } from "@sagong/base";
import { findDeletedPodsOf, type ObjectSession } from "@sagong/client/objects";
import type { Answer } from "../why/answer.ts";
import { findFailure } from "../why/workloads/deleted-pod-failure.ts";
import { readLog } from "./read-log.ts";

const WORKLOADS = new Set(["Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "Job"]);

/** An answer that already quotes logs or events stays as it is: it tells about the present. */
export async function withEarlierFailure(
  session: ObjectSession,
  object: KubeObject,
  answer: Answer,
): Promise<Answer> {
  if (hasEvidence(answer)) return answer;
  if (object.kind === "CronJob") return withFailureOfLastJob(session, object, answer);
  if (!WORKLOADS.has(object.kind ?? "")) return answer;
  const failure = await explainLastFailure(session, object);
  return failure ? { ...answer, causes: [...(answer.causes ?? []), failure] } : answer;
}

async function withFailureOfLastJob(
  session: ObjectSession,
  { metadata: { namespace } }: KubeObject,
  answer: Answer,
): Promise<Answer> {
  const [first, ...others] = answer.causes ?? [];
  const [kind, name = ""] = first?.about.split("/") ?? [];
  if (!first || kind !== "job") return answer;
  const job = await ifFound(session.calls.get(JOBS, { namespace, name }));
  if (!job) return answer;
  return { ...answer, causes: [await withEarlierFailure(session, job, first), ...others] };
}

async function explainLastFailure(
  session: ObjectSession,
  workload: KubeObject,
): Promise<Answer | undefined> {
  for (const { before, deletedAtMs } of await findDeletedPodsOf(session, workload)) {
    const failure = findFailure(before.pod, deletedAtMs);
    if (!failure) continue;
    const { namespace = "", name: pod } = before.pod.metadata;
    const { container, run, text } = failure;
    const lines = await ignoreApiError(
      readLog(before.calls, { namespace, pod, container, runs: [run] }),
    );
    const agoMs = Math.max(0, session.clock.wallMs() - deletedAtMs);
    const when = Number.isNaN(agoMs) ? "" : ` ${humanDuration(agoMs)} ago`;
    return {
      about: `pod/${pod}`,
      // Other workloads have replaced the pod, so it is no cause of their present state.
      isWell: !isFailedJob(workload),
      text: `had failed before it was deleted${when}: container ${container} ${text}${lines ? "" : "; its log cannot be read"}`,
      evidence: errorCauseLines(lines ?? []),
    };
  }
  return undefined;
}

function isFailedJob(workload: KubeObject): boolean {
  const { conditions = [] } = workload.kind === "Job" ? ((workload as Job).status ?? {}) : {}; // The kind determines the type.
  return conditions.some(({ type, status }) => type === "Failed" && status === "True");
}

export function hasEvidence({ evidence = [], causes = [] }: Answer): boolean {
  return evidence.length > 0 || causes.some(hasEvidence);
}
