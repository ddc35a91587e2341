/** Common indexes for `Informer.index`. */
import { keyText, type KubeObject } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { SERVICE_LABEL } from "@sagong/api/kinds";
import { hasEnded, volumeClaimNames } from "@sagong/api/types";
import type { IndexDefinition } from "../informer/object-index.ts";
import { controllerOf } from "./owner-reference.ts";

export const BY_NAMESPACE: IndexDefinition<KubeObject> = {
  keysOf: ({ metadata }) => [metadata.namespace ?? ""],
};

/** Objects by the UID of their controller. Objects without a controller are under `orphansKey`. */
export const BY_CONTROLLER: IndexDefinition<KubeObject> = {
  keysOf: (object) => [controllerOf(object)?.uid ?? orphansKey(object.metadata.namespace)],
};

export function orphansKey(namespace: string | undefined): string {
  return `orphans/${namespace ?? ""}`;
}

export const BY_NODE: IndexDefinition<Pod> = {
  keysOf: ({ spec }) => (spec?.nodeName ? [spec.nodeName] : []),
};

/** Endpoint slices by the `namespace/name` of their service. */
export const BY_SERVICE: IndexDefinition<EndpointSlice> = {
  keysOf: (slice) => [serviceKeyOf(slice)],
};

export function serviceKeyOf({ metadata: { namespace, labels } }: EndpointSlice): string {
  return `${namespace}/${labels?.[SERVICE_LABEL]}`;
}

/** Objects by each of their labels, per namespace. `labelKey` builds the key. */
export const BY_LABEL: IndexDefinition<KubeObject> = {
  keysOf: ({ metadata }) =>
    Object.entries(metadata.labels ?? {}).map((label) => labelKey(metadata.namespace, label)),
};

export function labelKey(
  namespace: string | undefined,
  [name, value]: readonly [name: string, value: string],
): string {
  return `${namespace ?? ""}/${name}=${value}`;
}

/** Unfinished pods that are assigned to a node, by the claims that they mount. */
export const BY_CLAIM: IndexDefinition<Pod> = {
  keysOf: (pod) => (pod.spec?.nodeName && !hasEnded(pod) ? claimKeys(pod) : []),
};

export function claimKeys(pod: Pod | undefined): readonly string[] {
  if (!pod) return [];
  const { namespace } = pod.metadata;
  return volumeClaimNames(pod).map((name) => keyText({ namespace, name }));
}
