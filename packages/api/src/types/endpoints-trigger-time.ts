/**
 * This annotation records when the change behind a slice's current endpoints happened. Programs
 * that apply slices measure their delay from that time (Kubernetes' objective for network
 * programming latency; pkg/endpointslice/trigger_time_tracker.go). Pure.
 */
import { equalTrees } from "../codec/json-tree.ts";
import type { Pod, Service } from "../gen/core-v1.ts";
import type { Endpoint, EndpointSlice } from "../gen/discovery-v1.ts";

export const TRIGGER_TIME = "endpoints.kubernetes.io/last-change-trigger-time";

/** Adds the time if the endpoints differ from those of `old`. Otherwise returns the slice as it is. */
export function withTriggerTime(
  slice: EndpointSlice,
  old: EndpointSlice | undefined,
  { service, pods }: { readonly service: Service; readonly pods: readonly Pod[] },
): EndpointSlice {
  if (old && equalTrees(old.endpoints, slice.endpoints)) return slice;
  const { [TRIGGER_TIME]: _before, ...others } = old?.metadata.annotations ?? {};
  const { creationTimestamp = "" } = service.metadata;
  const isChanged = servingChangeDetector(old);
  const times = slice.endpoints
    .filter(isChanged)
    .flatMap(({ targetRef }) => readySince(pods.find((pod) => pod.metadata.uid === targetRef?.uid)))
    // If the pod is older than the service, the service's creation is the triggering change.
    .map((time) => (time > creationTimestamp ? time : creationTimestamp));
  const [first = old ? "" : creationTimestamp] = times.toSorted();
  const annotations = first === "" ? others : { ...others, [TRIGGER_TIME]: first };
  return { ...slice, metadata: { ...slice.metadata, annotations } };
}

/**
 * Only endpoints whose `serving` has changed count. A pod that is being deleted and still serves is
 * not a change.
 */
function servingChangeDetector(old: EndpointSlice | undefined): (endpoint: Endpoint) => boolean {
  const before = new Map((old?.endpoints ?? []).map((one) => [one.targetRef?.uid, one]));
  return ({ targetRef, conditions }) =>
    before.get(targetRef?.uid)?.conditions?.serving !== conditions?.serving;
}

/** The time at which the pod became ready, in the API's format, which can be sorted as text. */
function readySince(pod: Pod | undefined): readonly string[] {
  const ready = pod?.status?.conditions?.find(({ type }) => type === "Ready");
  return ready?.lastTransitionTime === undefined ? [] : [ready.lastTransitionTime];
}
