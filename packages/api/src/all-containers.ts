import type { Container, Pod } from "./gen/core-v1.ts";

/** All containers of a pod in Kubernetes' order: init, main and ephemeral containers. */
export function allContainers({ spec }: Pick<Pod, "spec">): readonly Container[] {
  const { initContainers = [], containers = [], ephemeralContainers = [] } = spec ?? {};
  return [...initContainers, ...containers, ...ephemeralContainers];
}
