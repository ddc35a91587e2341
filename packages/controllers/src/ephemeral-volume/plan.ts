/**
 * Plans the missing claims of a pod's ephemeral volumes (pkg/controller/volume/ephemeral). Pure.
 */
import type { Stored } from "@sagong/api";
import type { PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import { claimOwnerError, volumeClaimName } from "@sagong/api/types";
import { controllerRef, isBeingDeleted } from "@sagong/client/controller";

export type EphemeralPlan =
  | { readonly kind: "create"; readonly volume: string; readonly claim: PersistentVolumeClaim }
  /** A claim with the same name exists, but does not belong to the pod. */
  | { readonly kind: "taken"; readonly volume: string; readonly why: string };

export function planEphemeral(
  pod: Stored<Pod>,
  find: (name: string) => PersistentVolumeClaim | undefined,
): readonly EphemeralPlan[] {
  if (isBeingDeleted(pod)) return [];
  return (pod.spec?.volumes ?? []).flatMap((volume): readonly EphemeralPlan[] => {
    const template = volume.ephemeral?.volumeClaimTemplate;
    if (!template) return [];
    const name = volumeClaimName(pod, volume) ?? "";
    const there = find(name);
    if (there) {
      const why = claimOwnerError(there, pod);
      return why === undefined ? [] : [{ kind: "taken", volume: volume.name, why }];
    }
    const metadata = {
      name,
      namespace: pod.metadata.namespace,
      labels: template.metadata?.labels,
      annotations: template.metadata?.annotations,
      ownerReferences: [controllerRef(pod, { apiVersion: "v1", kind: "Pod" })],
    };
    return [{ kind: "create", volume: volume.name, claim: { metadata, spec: template.spec } }];
  });
}
