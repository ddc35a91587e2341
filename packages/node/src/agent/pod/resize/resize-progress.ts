/** Finds out whether a pod runs with the resources that the node has allocated to it. Pure. */
import { allContainers } from "@sagong/api";
import { willRestart } from "../plan-pod-actions.ts";
import { attemptsOf, type PodObservation } from "../pod-observation.ts";
import { requiredResizeAction } from "./container-resources.ts";
import { podLimitsMatch } from "./resource-limits.ts";

/** A container that has ended for good keeps its old resources, and does not delay the resize. */
export function isResizeInProgress(observation: PodObservation): boolean {
  const { pod, sandbox } = observation;
  if (sandbox?.limits && !podLimitsMatch(sandbox.limits, pod)) return true;
  return allContainers(pod).some((container) => {
    const { current } = attemptsOf(observation, container.name);
    if (!current || !requiredResizeAction(pod, container, current)) return false;
    return current.phase !== "exited" || willRestart(observation, container, current);
  });
}
