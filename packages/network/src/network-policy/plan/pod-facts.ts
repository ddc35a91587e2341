/** The parts of a pod that matter for network policies. */
import type { Pod } from "@sagong/api/gen/core-v1";
import type { Labels } from "@sagong/api/selectors";
import { hasEnded } from "@sagong/api/types";
import type { Protocol } from "./traffic-rules.ts";

export interface PodNetworkInfo {
  /** Key of the pod: `namespace/name`. */
  readonly key: string;
  readonly namespace: string;
  readonly labels: Labels;
  readonly node: string | undefined;
  readonly createdAt: string;
  readonly addresses: readonly string[];
  readonly namedPorts: readonly NamedPort[];
}

export interface NamedPort {
  readonly name: string;
  readonly protocol: Protocol;
  readonly port: number;
}

/**
 * Returns undefined for a pod without its own network. Pods in the host network count as their
 * machine. The address of a finished pod may already belong to another one.
 */
export function podNetworkInfoOf(pod: Pod): PodNetworkInfo | undefined {
  const { metadata, spec, status } = pod;
  if (hasEnded(pod) || usesHostNetwork(pod)) return undefined;
  const addresses = (status?.podIPs ?? []).map(({ ip }) => ip);
  if (addresses.length === 0) return undefined;
  const sidecars = (spec?.initContainers ?? []).filter(
    ({ restartPolicy }) => restartPolicy === "Always",
  );
  return {
    key: `${metadata.namespace}/${metadata.name}`,
    namespace: metadata.namespace ?? "",
    labels: metadata.labels,
    node: spec?.nodeName,
    createdAt: metadata.creationTimestamp ?? "",
    addresses,
    namedPorts: [...(spec?.containers ?? []), ...sidecars].flatMap(({ ports = [] }) =>
      ports.flatMap(({ name, containerPort, protocol = "TCP" }) =>
        // The API server accepts no other protocols.
        name ? [{ name, protocol: protocol as Protocol, port: containerPort }] : [],
      ),
    ),
  };
}

/**
 * Whether the pod uses its node's network. This is the case if the pod requests the host network,
 * or if the node gives its pods only loopback addresses.
 */
export function usesHostNetwork({ spec, status }: Pod): boolean {
  if (spec?.hostNetwork === true) return true;
  return (status?.podIPs ?? []).some(({ ip }) => ip.startsWith("127.") || ip === "::1");
}
