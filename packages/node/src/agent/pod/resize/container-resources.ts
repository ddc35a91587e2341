/**
 * The resources that a container currently has (KEP-1287). They are stored in its annotations and
 * updated after a resize. The comparison with the pod's spec shows whether a resize is needed, and
 * whether its resizePolicy requires a restart. Pure.
 */
import { equalTrees } from "@sagong/api/codec";
import type { Container, Pod, ResourceRequirements } from "@sagong/api/gen/core-v1";
import { toMilliUnits, toWholeUnits } from "@sagong/api/meta";
import type { ResourceList } from "@sagong/api/types";
import type { ContainerState } from "../../runtime/model/container-state.ts";

const RESOURCES_ANNOTATION = "sagong.dev/resources";
/** The limits of the whole pod, which also apply to containers without their own. */
const POD_LIMITS_ANNOTATION = "sagong.dev/pod-limits";

type Annotated = Pick<ContainerState, "annotations">;

/** Returns the entries for `ContainerConfig.annotations`. */
export function resourceAnnotations(
  pod: Pod,
  { resources = {} }: Container,
): Readonly<Record<string, string>> {
  return {
    [RESOURCES_ANNOTATION]: JSON.stringify(resources),
    [POD_LIMITS_ANNOTATION]: JSON.stringify(podLimitsOf(pod)),
  };
}

export function actualResources(
  { resources = {} }: Container,
  { annotations }: Annotated,
): ResourceRequirements {
  // Older agents wrote no annotation and resized nothing.
  const text = annotations[RESOURCES_ANNOTATION];
  // `resourceAnnotations` has written this JSON.
  return text === undefined ? resources : (JSON.parse(text) as ResourceRequirements);
}

/**
 * Returns the resources that the container should have. A missing container limit defaults to the
 * pod's limit.
 */
export function enforcedResources(pod: Pod, { resources = {} }: Container): ResourceRequirements {
  return withPodLimits(resources, podLimitsOf(pod));
}

/** Returns how the container can get its allocated resources. Undefined if it already has them. */
export function requiredResizeAction(
  pod: Pod,
  container: Container,
  state: Annotated,
): "update" | "restart" | undefined {
  const own = actualResources(container, state);
  const text = state.annotations[POD_LIMITS_ANNOTATION];
  // Written by `resourceAnnotations`, but not by older agents.
  const ofPod = text === undefined ? podLimitsOf(pod) : (JSON.parse(text) as ResourceList);
  const [actual, wanted] = [withPodLimits(own, ofPod), enforcedResources(pod, container)];
  const { resources = {}, resizePolicy = [] } = container;
  if (equalTrees(own, resources) && equalTrees(actual, wanted)) return undefined;
  const needsRestart = resizePolicy.some(
    ({ resourceName: name, restartPolicy }) =>
      restartPolicy === "RestartContainer" &&
      (["limits", "requests"] as const).some(
        (list) => actual[list]?.[name] !== wanted[list]?.[name],
      ),
  );
  return needsRestart ? "restart" : "update";
}

function podLimitsOf({ spec }: Pod): ResourceList {
  return spec?.resources?.limits ?? {};
}

function withPodLimits(
  { requests, limits = {} }: ResourceRequirements,
  { cpu, memory }: ResourceList,
): ResourceRequirements {
  return {
    requests,
    limits: {
      ...limits,
      ...(cpu !== undefined && toMilliUnits(limits["cpu"]) === 0 ? { cpu } : {}),
      ...(memory !== undefined && toWholeUnits(limits["memory"]) === 0 ? { memory } : {}),
    },
  };
}
