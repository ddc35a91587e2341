/**
 * Schedules pods on nodes where the volumes of their claims are accessible or can be created
 * (kube-scheduler's VolumeBinding).
 */
import type { Stored } from "@sagong/api";
import type { Node, PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import {
  classNameOf,
  findVolume,
  hasLostClaim,
  hasProvisioner,
  classAllowsNode,
  isAccessibleFromNode,
  LOCAL_PROVISIONER,
  NODES_WITHOUT_ROOM,
  claimOwnerError,
  SELECTED_NODE,
  volumeClaimName,
  volumeClaimNames,
  waitsForConsumer,
} from "@sagong/api/types";
import type { ClusterView, StorageView } from "../../framework/cluster-view.ts";
import type { FilterPlugin, Refusal } from "../../framework/plugin.ts";

const refusal = (reason: string): Refusal => ({ reasons: [reason], resolvable: false });

const OUT_OF_REACH = refusal("node(s) didn't match PersistentVolume's node affinity");
const VOLUME_GONE = refusal(
  "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)",
);
const NO_ROOM = refusal("node(s) did not have enough free storage");
const FILES_ELSEWHERE = refusal("node(s) lack the files that the claim had before a restore");
const NOTHING_TO_BIND = refusal("node(s) didn't find available persistent volumes to bind");

export const volumeBinding: FilterPlugin = {
  name: "VolumeBinding",
  helpedBy: ["node-added", "node-labels", "node-removed", "storage-changed"],
  sign: ({ namespace, pod }) => JSON.stringify([namespace, volumeClaimNames(pod)]),
  helps: ({ namespace, pod }, { claim }) =>
    !claim ||
    (claim.metadata.namespace === namespace && volumeClaimNames(pod).includes(claim.metadata.name)),
  rejects: ({ pod }, { storage }) => {
    for (const volume of pod.spec?.volumes ?? []) {
      const name = volumeClaimName(pod, volume);
      if (name === undefined) continue;
      const claim = storage.claim(pod.metadata.namespace, name);
      if (!claim)
        return volume.ephemeral
          ? `waiting for ephemeral volume controller to create the persistentvolumeclaim "${name}"`
          : `persistentvolumeclaim "${name}" not found`;
      const why = volume.ephemeral && claimOwnerError(claim, pod);
      if (why) return why;
      if (claim.status?.phase === "Lost")
        return `persistentvolumeclaim "${name}" bound to non-existent persistentvolume "${claim.spec?.volumeName}"`;
      if (claim.metadata.deletionTimestamp !== undefined)
        return `persistentvolumeclaim "${name}" is being deleted`;
      if (!isBound(claim) && !waitsForConsumer(storage.storageClass(classNameOf(claim))))
        return "pod has unbound immediate PersistentVolumeClaims";
    }
    return undefined;
  },
  filter: ({ pod }, cluster) => {
    const claims = claimsOf(pod, cluster.storage);
    if (claims.length === 0) return undefined;
    // On any other node, the claim would start empty.
    const lost = claims.filter(
      (claim) =>
        !isBound(claim) &&
        isProvisionedByNode(claim, cluster.storage) &&
        cluster.nodes().some(({ node }) => hasLostClaim(node, claim.metadata)),
    );
    return ({ node }) => {
      if (lost.some((claim) => !hasLostClaim(node, claim.metadata))) return FILES_ELSEWHERE;
      for (const claim of claims) {
        const why = isBound(claim)
          ? checkBoundClaim(claim, { node, storage: cluster.storage })
          : checkUnboundClaim(claim, { node, cluster });
        if (why) return why;
      }
      return undefined;
    };
  },
};

/** The pod's claims that have no volume yet. */
export function unboundClaims(pod: Pod, storage: StorageView): readonly PersistentVolumeClaim[] {
  return claimsOf(pod, storage).filter((claim) => !isBound(claim));
}

/** Whether the node creates the claim's volume when it starts the pod. */
export function isProvisionedByNode(claim: PersistentVolumeClaim, storage: StorageView): boolean {
  return storage.storageClass(classNameOf(claim))?.provisioner === LOCAL_PROVISIONER;
}

/** The pod's claims that exist. */
export function claimsOf(pod: Pod, storage: StorageView): readonly Stored<PersistentVolumeClaim>[] {
  return volumeClaimNames(pod).flatMap((name) => storage.claim(pod.metadata.namespace, name) ?? []);
}

function isBound({ spec, status }: PersistentVolumeClaim): boolean {
  return Boolean(spec?.volumeName) && status?.phase === "Bound";
}

function checkBoundClaim(
  { spec }: PersistentVolumeClaim,
  { node, storage }: { readonly node: Node; readonly storage: StorageView },
): Refusal | undefined {
  const volume = storage.volume(spec?.volumeName ?? "");
  if (!volume) return VOLUME_GONE;
  return isAccessibleFromNode(volume, node) ? undefined : OUT_OF_REACH;
}

function checkUnboundClaim(
  claim: PersistentVolumeClaim,
  { node, cluster }: { readonly node: Stored<Node>; readonly cluster: ClusterView },
): Refusal | undefined {
  const { storage } = cluster;
  if (findVolume(claim, storage.volumes(), node)) return undefined;
  const storageClass = storage.storageClass(classNameOf(claim));
  if (!hasProvisioner(storageClass) || !classAllowsNode(storageClass, node)) return NOTHING_TO_BIND;
  const full = claim.metadata.annotations?.[NODES_WITHOUT_ROOM] ?? "";
  if (full.split(",").includes(node.metadata.name)) return NO_ROOM;
  // The claim may already be assigned to the node of another pod. The assignment does not count if
  // that node is gone.
  const selected = claim.metadata.annotations?.[SELECTED_NODE];
  const isElsewhere = selected !== undefined && selected !== node.metadata.name;
  return isElsewhere && cluster.node(selected) ? NOTHING_TO_BIND : undefined;
}
