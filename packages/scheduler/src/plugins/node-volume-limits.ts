/**
 * Respects the maximum number of volumes that a node's CSI drivers can attach (kube-scheduler's
 * NodeVolumeLimits). In-tree volumes that were migrated to a driver do not count as the driver's
 * volumes.
 */
import type { PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import type { CSINode } from "@sagong/api/gen/storage-v1";
import { classNameOf, volumeClaimNames } from "@sagong/api/types";
import type { StorageView } from "../framework/cluster-view.ts";
import type { FilterPlugin, Refusal } from "../framework/plugin.ts";

const FULL: Refusal = { reasons: ["node(s) exceed max volume count"], resolvable: true };

/**
 * Each volume's driver name. The key combines the driver and the volume handle. A volume that
 * several pods share is attached only once.
 */
type AttachedVolumes = ReadonlyMap<string, string>;

export const nodeVolumeLimits: FilterPlugin = {
  name: "NodeVolumeLimits",
  helpedBy: ["node-added", "pod-removed", "storage-changed"],
  filter: ({ pod }, { storage }) => {
    const wanted = volumesOf(pod, storage);
    if (wanted.size === 0) return undefined;
    const required = [...wanted.values()].filter(
      (driver) => storage.csiDriver(driver)?.spec.preventPodSchedulingIfMissing,
    );
    return (node) => {
      const nodeName = node.node.metadata.name;
      const csiNode = storage.csiNode(nodeName);
      const missing = required.find(
        (driver) => !csiNode?.spec.drivers?.some(({ name }) => name === driver),
      );
      if (missing)
        return {
          reasons: [`${missing} CSI driver is not installed on the node`],
          resolvable: false,
        };
      const limits = limitsOf(csiNode);
      if (![...wanted.values()].some((driver) => limits.has(driver))) return undefined;
      const there = new Map(storage.attachments(nodeName));
      for (const one of node.pods())
        for (const [volume, driver] of volumesOf(one.pod, storage)) there.set(volume, driver);
      const all = new Map([...there, ...wanted]);
      for (const driver of new Set(wanted.values())) {
        const [count, before] = [countOf(all, driver), countOf(there, driver)];
        // Volumes that are already attached need no additional capacity.
        if (count > before && count > (limits.get(driver) ?? count)) return FULL;
      }
      return undefined;
    };
  },
};

function limitsOf(node: CSINode | undefined): ReadonlyMap<string, number> {
  return new Map(
    (node?.spec.drivers ?? []).flatMap(({ name, allocatable }) =>
      allocatable?.count === undefined ? [] : [[name, allocatable.count] as const],
    ),
  );
}

function countOf(volumes: AttachedVolumes, driver: string): number {
  let count = 0;
  for (const one of volumes.values()) if (one === driver) count++;
  return count;
}

function volumesOf(pod: Pod, storage: StorageView): AttachedVolumes {
  const found = new Map<string, string>();
  for (const claimName of volumeClaimNames(pod)) {
    const claim = storage.claim(pod.metadata.namespace, claimName);
    const volume = claim && volumeOf(claim, storage);
    if (volume) found.set(`${volume.driver}/${volume.handle}`, volume.driver);
  }
  return found;
}

/**
 * The driver and handle of a claim's volume. An unbound claim will get a volume from the
 * provisioner of its class. The handle is not known yet, so the claim's name is used.
 */
function volumeOf(
  claim: PersistentVolumeClaim,
  storage: StorageView,
): { readonly driver: string; readonly handle: string } | undefined {
  const volume = storage.volume(claim.spec?.volumeName ?? "");
  if (volume) {
    const { csi } = volume.spec ?? {};
    return csi && { driver: csi.driver, handle: csi.volumeHandle };
  }
  const { provisioner } = storage.storageClass(classNameOf(claim)) ?? {};
  const { namespace, name } = claim.metadata;
  return provisioner === undefined
    ? undefined
    : { driver: provisioner, handle: `claim ${namespace}/${name}` };
}
