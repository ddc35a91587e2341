/** The annotation that stops or restarts the main containers of a pod, as Docker's commands do. Pure. */
import type { Pod } from "@sagong/api/gen/core-v1";
import { restartPolicyOf } from "./restart-policy-annotation.ts";

/** `STOP_REQUEST` stops the containers. Each other new value starts or restarts them once. */
export const RUN_REQUEST = "sagong.dev/run-request";
export const STOP_REQUEST = "stop";

/** Undefined if the pod has no request, or none of Docker's restart policies. */
export function runRequestOf(pod: Pod): string | undefined {
  return restartPolicyOf(pod) && pod.metadata.annotations?.[RUN_REQUEST];
}

/** Whether a user has asked to stop the pod's containers. They may still run. */
export function isStopRequested(pod: Pod): boolean {
  return runRequestOf(pod) === STOP_REQUEST;
}
