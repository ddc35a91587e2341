import type { EventDetails } from "@sagong/api/extensions";
import type { Container, ObjectReference, Pod } from "@sagong/api/gen/core-v1";

/** An event about a pod or one of its containers. */
export interface PodEvent {
  readonly container?: Pick<Container, "name"> | undefined;
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly message: string;
  readonly details?: EventDetails | undefined;
  /** Time at which the reported state began, if that was before the event. */
  readonly sinceMs?: number | undefined;
}

export type PodEventSink = (event: PodEvent) => void;

/**
 * Returns the object that an event refers to. `kubectl get events -o wide` shows the container as
 * its subobject.
 */
export function podReference(
  { metadata, spec }: Pod,
  container?: Pick<Container, "name">,
): ObjectReference {
  const { name, namespace, uid, resourceVersion } = metadata;
  const pod = { apiVersion: "v1", kind: "Pod", name, namespace, uid, resourceVersion };
  if (!container) return pod;
  const list =
    (["initContainers", "ephemeralContainers"] as const).find((one) =>
      spec?.[one]?.some(({ name }) => name === container.name),
    ) ?? "containers";
  return { ...pod, fieldPath: `spec.${list}{${container.name}}` };
}
