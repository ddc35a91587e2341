/**
 * Plans the nodes to which a storage driver's volume must be attached
 * (pkg/controller/volume/attachdetach). Pure.
 */
import type { Node, PersistentVolume, Pod } from "@sagong/api/gen/core-v1";
import type { VolumeAttachment } from "@sagong/api/gen/storage-v1";
import { isBeingDeleted } from "@sagong/client/controller";

export interface AttachObservation {
  readonly volume: PersistentVolume;
  /** The volume's name in a node's status. */
  readonly uniqueName: string;
  /** Pods that use the volume, are assigned to a node and have not ended. */
  readonly pods: readonly Pod[];
  readonly attachments: readonly VolumeAttachment[];
  readonly findNode: (name: string) => Node | undefined;
}

export type AttachAction =
  | { readonly kind: "attach"; readonly nodeName: string }
  | { readonly kind: "detach"; readonly attachment: VolumeAttachment }
  /** The pod must wait: the volume is attached to another node, and only one node may have it. */
  | { readonly kind: "wait"; readonly pod: Pod; readonly message: string };

const OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";

export function planAttachments(observation: AttachObservation): readonly AttachAction[] {
  const { volume, pods, attachments } = observation;
  const wanted = new Set(pods.map(({ spec }) => spec?.nodeName ?? ""));
  const detach = attachments
    .filter(
      (one) =>
        !wanted.has(one.spec.nodeName) && !isBeingDeleted(one) && canDetach(observation, one),
    )
    .map((attachment): AttachAction => ({ kind: "detach", attachment }));
  const missing = [...wanted].filter(
    (nodeName) => !attachments.some((one) => one.spec.nodeName === nodeName),
  );
  const modes = volume.spec?.accessModes ?? [];
  const isExclusive = modes.length > 0 && modes.every((mode) => mode.startsWith("ReadWriteOnce"));
  if (!isExclusive)
    return [...detach, ...missing.map((nodeName) => ({ kind: "attach" as const, nodeName }))];
  // One node at a time: the next node gets the volume after the previous attachment is gone.
  const [next, ...others] = missing;
  if (next === undefined) return detach;
  if (attachments.length === 0)
    return [{ kind: "attach", nodeName: next }, ...multiAttachWarnings(others)];
  return [...detach, ...multiAttachWarnings(missing)];

  function multiAttachWarnings(nodes: readonly string[]): readonly AttachAction[] {
    const message = `Multi-Attach error for volume "${volume.metadata.name}" Volume is already exclusively attached to one node and can't be attached to another`;
    return pods
      .filter(({ spec }) => nodes.includes(spec?.nodeName ?? ""))
      .map((pod) => ({ kind: "wait", pod, message }));
  }
}

/**
 * Whether the volume can be detached: nothing is mounted on the node any more, or the node is
 * marked as out of service.
 */
function canDetach(
  { uniqueName, findNode }: AttachObservation,
  { spec }: VolumeAttachment,
): boolean {
  const node = findNode(spec.nodeName);
  const isOff = node?.spec?.taints?.some(({ key }) => key === OUT_OF_SERVICE) ?? true;
  return isOff || !(node?.status?.volumesInUse ?? []).includes(uniqueName);
}
