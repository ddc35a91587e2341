/** Chooses the container of a pod for `logs`, `exec` and `cp` if the user names none. Pure. */
import type { Pod } from "@sagong/api/gen/core-v1";

/** Annotation of a pod with the name of its default container. */
export const DEFAULT_CONTAINER = "kubectl.kubernetes.io/default-container";

/** The annotated container, or else the first one. Undefined for a pod without containers. */
export function defaultContainer({ metadata, spec = { containers: [] } }: Pod): string | undefined {
  const annotated = metadata.annotations?.[DEFAULT_CONTAINER];
  const { containers, initContainers = [], ephemeralContainers = [] } = spec;
  const known = [...initContainers, ...containers, ...ephemeralContainers];
  return known.some(({ name }) => name === annotated) ? annotated : containers[0]?.name;
}
