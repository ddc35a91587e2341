/** The fields of a pod that the DNS server keeps. Pure. */
import type { Stored } from "@sagong/api";
import { NAMES } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";

/** A pod with the annotation `sagong.dev/names` stays whole, because its records need more. */
export function addressFieldsOf(pod: Stored<Pod>): Stored<Pod> {
  if (pod.metadata.annotations?.[NAMES] !== undefined) return pod;
  const { name, namespace, uid, resourceVersion, creationTimestamp } = pod.metadata;
  const { phase, podIPs, hostIP, hostIPs } = pod.status ?? {};
  return {
    metadata: { name, namespace, uid, resourceVersion, creationTimestamp },
    spec: pod.spec?.hostNetwork ? { hostNetwork: true, containers: [] } : undefined,
    status: { phase, podIPs, hostIP, hostIPs },
  };
}
