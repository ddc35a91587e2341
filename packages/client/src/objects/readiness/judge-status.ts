/** Judges a workload by its status, and by whether its pods have stayed up. Pure. */
import { type KubeObject, qualifiedResource } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { readinessOf, type ReadinessResource } from "./status-readiness.ts";

export interface Observation {
  readonly resource: ReadinessResource;
  readonly object: KubeObject;
  /** The object's pods that have its current settings. */
  readonly pods: readonly Pod[];
  /** Whether a running pod has stayed up long enough to be trusted. */
  readonly hasSettled: (pod: Pod) => boolean;
}

export interface StatusVerdict {
  readonly kind: "ready" | "waiting" | "failed";
  readonly cause:
    | { readonly kind: "up" | "done" | "unsettled" }
    | { readonly kind: "status"; readonly why: string };
  /** The pod that shows the cause. */
  readonly pod?: Pod;
}

export function judgeStatus({ resource, object, pods, hasSettled }: Observation): StatusVerdict {
  const status = readinessOf(resource, object);
  if (status.state !== "ready")
    return { kind: status.state, cause: { kind: "status", why: status.why } };
  const type = qualifiedResource(resource);
  if (type === "jobs.batch") return { kind: "ready", cause: { kind: "done" } };
  const pod = pods.find((one) => !hasSettled(one));
  // A Service needs only one working pod.
  if (!pod || (type === "services" && pods.some(hasSettled)))
    return { kind: "ready", cause: { kind: "up" } };
  return { kind: "waiting", cause: { kind: "unsettled" }, pod };
}
