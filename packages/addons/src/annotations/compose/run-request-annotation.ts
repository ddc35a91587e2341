/** The annotation that stops or restarts the main containers of a pod, as Docker's commands do. Pure. */
import type { Pod } from "@sagong/api/gen/core-v1";
import { restartPolicyOf } from "./restart-policy-annotation.ts";

/**
 * `STOP_REQUEST` stops the containers, and a `Resumption` may keep them stopped. Each other new value
 * starts or restarts them once.
 */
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

/**
 * A request to start an ended container again, in the order of `sagong.dev/wait-for`.
 *
 * - `hold`: the container stays stopped, while its dependencies are not yet asked to start.
 * - `wait`: the controller manager changes this to `start` when the dependencies have started.
 * - `start`: the node starts the container.
 */
export interface Resumption {
  readonly step: "hold" | "wait" | "start";
  readonly sinceMs: number;
}

const RESUMPTION = /^(hold|wait|start) (\d+) (\S+)$/;

/** The request names the ended container, so everyone sees when the next one has replaced it. */
export function resumeRequest(pod: Pod, { step, sinceMs }: Resumption): string {
  return `${step} ${Math.floor(sinceMs)} ${runOf(pod)}`;
}

/** Undefined unless the pod's status still shows the container that the request names. */
export function resumptionOf(pod: Pod): Resumption | undefined {
  const [, step, since, id] = RESUMPTION.exec(runRequestOf(pod) ?? "") ?? [];
  if (id === undefined || id !== runOf(pod)) return undefined;
  return { step: step as Resumption["step"], sinceMs: Number(since) }; // The pattern has these words.
}

/** Whether the node must keep the pod's containers stopped. */
export function keepsStopped(request: string | undefined): boolean {
  const [, step = "start"] = RESUMPTION.exec(request ?? "") ?? [];
  return request === STOP_REQUEST || step !== "start";
}

/** Identifies the latest run of the first container. Controllers do not keep the container's ID. */
function runOf({ status }: Pod): string {
  const { restartCount = 0, state, lastState } = status?.containerStatuses?.[0] ?? {};
  const { startedAt = "" } = state?.running ?? state?.terminated ?? lastState?.terminated ?? {};
  return `${restartCount}/${startedAt}`;
}
