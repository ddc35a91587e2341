/**
 * The claims behind a pod's volumes: existing claims that the pod refers to, and claims that are
 * created for the pod and deleted with it (KEP-1698, k8s.io/component-helpers/storage/ephemeral).
 * Pure.
 */
import type { PersistentVolumeClaim, Pod, Volume } from "../gen/core-v1.ts";

/** The name of the volume's claim. Undefined for volumes without a claim. */
export function volumeClaimName(
  { metadata }: Pod,
  { name, persistentVolumeClaim, ephemeral }: Volume,
): string | undefined {
  return ephemeral ? `${metadata.name}-${name}` : persistentVolumeClaim?.claimName;
}

/** The names of all claims, in the order of the volumes. */
export function volumeClaimNames(pod: Pod): readonly string[] {
  return (pod.spec?.volumes ?? []).flatMap((volume) => volumeClaimName(pod, volume) ?? []);
}

/**
 * Returns an error text if the claim belongs to another owner, so that the pod cannot use it for
 * its ephemeral volume. Otherwise returns undefined.
 */
export function claimOwnerError(claim: PersistentVolumeClaim, pod: Pod): string | undefined {
  const owner = claim.metadata.ownerReferences?.find(({ controller }) => controller === true);
  if (owner !== undefined && owner.uid === pod.metadata.uid) return undefined;
  const [claimName, podName] = [claim, pod].map(
    ({ metadata: { namespace, name } }) => `${namespace}/${name}`,
  );
  return `PVC ${claimName} was not created for pod ${podName} (pod is not owner)`;
}
