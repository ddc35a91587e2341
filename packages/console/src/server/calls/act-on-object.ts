/** Performs an action on one object, with the same requests as kubectl. */
import { JOBS } from "@sagong/api";
import type { CronJob } from "@sagong/api/gen/batch-v1";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import { formatCount } from "@sagong/base";
import { jobOfCronJob, ObjectError, restartPatch } from "@sagong/client/objects";
import { actionsOfType } from "../../actions/offered-actions.ts";
import type { ActionRequest, ActionResult } from "../../protocol/actions.ts";
import type { ClusterAccess, LocatedObject } from "../cluster-access.ts";
import { evictPods } from "./evict-pods.ts";

/** Name in the managed fields of objects, and in their history. */
export const FIELD_MANAGER = "sagong-console";

/** A job's name becomes the value of a label. */
const MAX_JOB_NAME_LENGTH = 63;
const MAX_REPLICAS = 2 ** 31 - 1;

export async function actOnObject(
  request: ActionRequest,
  cluster: ClusterAccess,
): Promise<ActionResult> {
  const { action, type, name } = request;
  const located = await cluster.locate(request);
  checkAction(request);
  const { resource, key } = located;
  const { calls } = cluster.session;
  const patchSpec = (spec: object, subresource?: string): Promise<unknown> => {
    const options = { type: "merge", fieldManager: FIELD_MANAGER, subresource } as const;
    return calls.patch(resource, key, { ...options, patch: { spec } });
  };
  switch (action) {
    case "restart":
      return restart(located, cluster);
    case "scale": {
      const replicas = checkReplicas(request.replicas);
      await patchSpec({ replicas }, "scale");
      return { text: `is scaled to ${formatCount(replicas, "replica")}` };
    }
    case "run":
      return runCronJob(located, cluster);
    case "suspend":
      await patchSpec(type === "deployments.apps" ? { paused: true } : { suspend: true });
      return { text: "is suspended" };
    case "resume":
      await patchSpec(type === "deployments.apps" ? { paused: null } : { suspend: false });
      return { text: "is resumed" };
    case "cordon":
      await patchSpec({ unschedulable: true });
      return { text: "is cordoned" };
    case "uncordon":
      await patchSpec({ unschedulable: null });
      return { text: "accepts new pods" };
    case "drain": {
      await patchSpec({ unschedulable: true });
      const waiting = await evictPods(name, calls);
      if (waiting.length === 0) return { text: "is drained" };
      return { text: `is cordoned, and still has ${formatCount(waiting.length, "pod")}`, waiting };
    }
    case "delete":
    case "force":
      await calls.delete(resource, key, {
        // Without this policy, the pods of a job would stay.
        propagationPolicy: "Background",
        ...(action === "force" ? { gracePeriodSeconds: 0 } : {}),
      });
      return { text: "is deleted" };
  }
}

/** Throws `ObjectError` if the type does not offer the action. */
export function checkAction({ action, type }: Pick<ActionRequest, "action" | "type">): void {
  const offered = [...actionsOfType(type).filter((name) => name !== "edit"), "force"];
  if (offered.includes(action)) return;
  throw new ObjectError(`action is ${action}, expected one of ${offered.join(", ")} for ${type}`);
}

/** Throws `ObjectError` unless `replicas` is a valid number of replicas. */
export function checkReplicas(replicas: number | undefined): number {
  const isValid = replicas !== undefined && Number.isInteger(replicas);
  if (isValid && replicas >= 0 && replicas <= MAX_REPLICAS) return replicas;
  throw new ObjectError(`replicas is ${replicas}, expected a whole number of 0 or more`);
}

async function restart(
  { resource, key }: LocatedObject,
  { session: { calls, clock } }: ClusterAccess,
): Promise<ActionResult> {
  const { spec } = (await calls.get(resource, key)) as Deployment; // Other workloads lack `paused`.
  if (spec?.paused) throw new ObjectError("its rollouts are suspended: resume it first");
  const patch = restartPatch(new Date(clock.wallMs()).toISOString());
  await calls.patch(resource, key, { type: "merge", patch, fieldManager: FIELD_MANAGER });
  return { text: "is restarting" };
}

async function runCronJob(
  { resource, key }: LocatedObject,
  { session: { calls, clock } }: ClusterAccess,
): Promise<ActionResult> {
  const cronJob = (await calls.get(resource, key)) as CronJob; // Only cron jobs offer the action.
  const suffix = `-manual-${clock.wallMs().toString(36)}`;
  const start = key.name.slice(0, MAX_JOB_NAME_LENGTH - suffix.length).replace(/\.$/, "");
  const name = `${start}${suffix}`;
  const { namespace } = key;
  const job = jobOfCronJob(cronJob, name);
  const object = { ...job, metadata: { ...job.metadata, namespace } };
  await calls.create(JOBS, object, { fieldManager: FIELD_MANAGER });
  return { text: "has started the job", created: { type: "jobs.batch", namespace, name } };
}
