/** Summarizes pods and the objects that create them. Pure. */
import type { DaemonSet, Deployment, ReplicaSet, StatefulSet } from "@sagong/api/gen/apps-v1";
import type { CronJob, Job } from "@sagong/api/gen/batch-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { cronTimes } from "@sagong/api/meta";
import { REVISION_ANNOTATION } from "@sagong/api/types";
import type { SummaryText } from "../protocol/summary.ts";
import { imagesOf, summarizePodSpec } from "./summarize-pod-spec.ts";
import { code, factsOf, type KindSummary, link, tableOf, time } from "./summary-parts.ts";

export function summarizePod(pod: Pod): KindSummary {
  const { spec, status } = pod;
  const statuses = status?.containerStatuses ?? [];
  return {
    facts: factsOf({
      Ready: `${statuses.filter(({ ready }) => ready).length} of ${spec?.containers?.length}`,
      Restarts: statuses.reduce((sum, { restartCount }) => sum + restartCount, 0),
      Node: link("nodes", spec?.nodeName),
      Address: status?.podIPs?.map(({ ip }) => code(ip)),
      "Service account": link("serviceaccounts", spec?.serviceAccountName, pod),
      "Quality of service": status?.qosClass,
    }),
    sections: summarizePodSpec(pod, spec, status),
  };
}

export function summarizeDeployment(deployment: Deployment): KindSummary {
  const { metadata, spec, status } = deployment;
  return {
    facts: factsOf({
      Ready: `${status?.readyReplicas ?? 0} of ${spec?.replicas ?? 1}`,
      "Up to date": status?.updatedReplicas ?? 0,
      Image: imagesOf(spec?.template?.spec),
      Revision: metadata.annotations?.[REVISION_ANNOTATION],
      Rollouts: spec?.paused ? { text: "Suspended", state: "suspended" } : spec?.strategy?.type,
    }),
    sections: summarizePodSpec(deployment, spec?.template?.spec),
  };
}

export function summarizeReplicaSet(set: ReplicaSet): KindSummary {
  const { metadata, spec, status } = set;
  return {
    facts: factsOf({
      Ready: `${status?.readyReplicas ?? 0} of ${spec?.replicas ?? 1}`,
      Image: imagesOf(spec?.template?.spec),
      Revision: metadata.annotations?.[REVISION_ANNOTATION],
    }),
    sections: summarizePodSpec(set, spec?.template?.spec),
  };
}

export function summarizeStatefulSet(set: StatefulSet): KindSummary {
  const { spec, status } = set;
  const claims = (spec?.volumeClaimTemplates ?? []).map(({ metadata, spec: claim }) => [
    metadata.name,
    claim?.resources?.requests?.["storage"],
    link("storageclasses.storage.k8s.io", claim?.storageClassName),
    code(
      spec?.template?.spec?.containers
        ?.flatMap(({ volumeMounts = [] }) => volumeMounts)
        .find(({ name }) => name === metadata.name)?.mountPath,
    ),
  ]);
  return {
    facts: factsOf({
      Ready: `${status?.readyReplicas ?? 0} of ${spec?.replicas ?? 1}`,
      "Up to date": status?.updatedReplicas ?? 0,
      Image: imagesOf(spec?.template?.spec),
      Service: link("services", spec?.serviceName, set),
      Rollouts: spec?.updateStrategy?.type,
    }),
    sections: [
      ...summarizePodSpec(set, spec?.template?.spec),
      ...tableOf("Claims of each pod", ["Name", "Size", "Class", "Mounted at"], claims),
    ],
  };
}

export function summarizeDaemonSet(set: DaemonSet): KindSummary {
  const { spec, status } = set;
  return {
    facts: factsOf({
      Ready: `${status?.numberReady ?? 0} of ${status?.desiredNumberScheduled ?? 0}`,
      "Up to date": status?.updatedNumberScheduled ?? 0,
      Image: imagesOf(spec?.template?.spec),
      Rollouts: spec?.updateStrategy?.type,
    }),
    sections: summarizePodSpec(set, spec?.template?.spec),
  };
}

export function summarizeJob(job: Job): KindSummary {
  const { spec, status } = job;
  return {
    facts: factsOf({
      Completed: `${status?.succeeded ?? 0} of ${spec?.completions ?? 1}`,
      Running: status?.active,
      Failed: status?.failed,
      Image: imagesOf(spec?.template?.spec),
      Started: time(status?.startTime),
      Finished: time(status?.completionTime),
    }),
    sections: summarizePodSpec(job, spec?.template?.spec),
  };
}

export function summarizeCronJob(cronJob: CronJob, nowMs: number): KindSummary {
  const { spec, status } = cronJob;
  return {
    facts: factsOf({
      Schedule: [code(spec?.schedule), spec?.timeZone],
      "Next run": nextRun(cronJob, nowMs),
      "Last run": time(status?.lastScheduleTime) ?? "never",
      "Last success": time(status?.lastSuccessfulTime),
      Running: status?.active?.map(({ name }) => link("jobs.batch", name, cronJob)),
      Concurrency: spec?.concurrencyPolicy,
    }),
    sections: summarizePodSpec(cronJob, spec?.jobTemplate?.spec?.template?.spec),
  };
}

/** Without a time zone in the spec, this assumes that the controller manager runs in UTC. */
function nextRun({ spec }: CronJob, nowMs: number): SummaryText {
  if (!spec || spec.suspend) return { text: "Suspended", state: "suspended" };
  const atMs = cronTimes(spec.schedule, spec.timeZone).nextMs(nowMs);
  return atMs === undefined ? "never" : { text: "", atMs };
}
