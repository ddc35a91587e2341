/** The fields of a pod that the DNS server keeps. Pure. */
import type { Stored } from "@sagong/api";
import type { Pod, PodSpec, PodStatus } from "@sagong/api/gen/core-v1";
import { hasEnded } from "@sagong/api/types";
import { refuseWrite, trimmed } from "@sagong/client/informer";

export function addressFieldsOf(pod: Stored<Pod>): Stored<Pod> {
  const { name, namespace, uid, resourceVersion } = pod.metadata;
  const { phase, podIPs, hostIP, hostIPs } = pod.status ?? {};
  const toJSON = refuseWrite;
  return {
    metadata: trimmed({ name, namespace, uid, resourceVersion, annotations: undefined, toJSON }),
    spec: trimmed<PodSpec>({ hostNetwork: pod.spec?.hostNetwork, toJSON }),
    status: trimmed<PodStatus>({ phase, podIPs, hostIP, hostIPs, toJSON }),
  };
}

/** A finished pod has no address, because another pod may have it now. */
export function hasAddress(pod: Pod, address: string | undefined): boolean {
  return !hasEnded(pod) && (pod.status?.podIPs ?? []).some(({ ip }) => ip === address);
}
