/**
 * Restrictions for volumes that only one pod can use at a time: claims with the access mode
 * ReadWriteOncePod, and disks that cannot be attached twice (kube-scheduler's VolumeRestrictions).
 */
import type { Pod, Volume } from "@sagong/api/gen/core-v1";
import type { ClusterView } from "../framework/cluster-view.ts";
import type { FilterPlugin, Refusal } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import { claimsOf } from "./volume-binding/volume-binding.ts";

const DISK_TAKEN: Refusal = { reasons: ["node(s) had no available disk"], resolvable: true };
const CLAIM_TAKEN: Refusal = {
  reasons: [
    "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod",
  ],
  resolvable: true,
};

export const volumeRestrictions: FilterPlugin = {
  name: "VolumeRestrictions",
  helpedBy: ["node-added", "pod-removed", "storage-changed"],
  filter: ({ pod }, cluster) => {
    const disks = (pod.spec?.volumes ?? []).flatMap(diskOf);
    const exclusive = claimsOf(pod, cluster.storage).filter(({ spec }) =>
      spec?.accessModes?.includes("ReadWriteOncePod"),
    );
    const names = new Set(exclusive.map(({ metadata }) => metadata.name));
    const uses = (pods: Iterable<PodInfo>): number => countUses(pods, pod, names);
    const all = names.size === 0 ? 0 : countUsesInCluster(cluster, uses);
    if (disks.length === 0 && all === 0) return undefined;
    return (node, change) => {
      if (disks.length > 0 && hasConflict(node.pods(), disks)) return DISK_TAKEN;
      const others = all + (change ? uses(change.come) - uses(change.gone) : 0);
      return others > 0 ? CLAIM_TAKEN : undefined;
    };
  },
};

function countUsesInCluster(
  cluster: ClusterView,
  uses: (pods: Iterable<PodInfo>) => number,
): number {
  let count = 0;
  for (const node of cluster.nodes()) count += uses(node.pods());
  return count;
}

function countUses(pods: Iterable<PodInfo>, { metadata }: Pod, names: ReadonlySet<string>): number {
  let count = 0;
  for (const { namespace, pod } of pods) {
    if (namespace !== (metadata.namespace ?? "")) continue;
    for (const { persistentVolumeClaim: source } of pod.spec?.volumes ?? [])
      if (source && names.has(source.claimName)) count++;
  }
  return count;
}

interface Disk {
  /**
   * The disk's names. Two volumes that share a name are the same disk. A Ceph image has one name
   * per monitor.
   */
  readonly names: readonly string[];
  /** Whether pods that only read can share the disk. */
  readonly isShared: boolean;
}

function diskOf({ gcePersistentDisk, awsElasticBlockStore, iscsi, rbd }: Volume): readonly Disk[] {
  const disk = (names: readonly string[], readOnly: boolean | undefined): readonly Disk[] => [
    { names, isShared: readOnly === true },
  ];
  if (gcePersistentDisk)
    return disk([`gce/${gcePersistentDisk.pdName}`], gcePersistentDisk.readOnly);
  if (awsElasticBlockStore) return disk([`ebs/${awsElasticBlockStore.volumeID}`], false);
  if (iscsi) return disk([`iscsi/${iscsi.iqn}`], iscsi.readOnly);
  if (!rbd) return [];
  const { monitors, pool = "rbd", image, readOnly } = rbd;
  return disk(
    monitors.map((monitor) => JSON.stringify(["rbd", monitor, pool, image])),
    readOnly,
  );
}

function hasConflict(pods: Iterable<PodInfo>, disks: readonly Disk[]): boolean {
  for (const { pod } of pods) {
    for (const other of (pod.spec?.volumes ?? []).flatMap(diskOf)) {
      const conflicts = ({ names, isShared }: Disk): boolean =>
        !(isShared && other.isShared) && names.some((name) => other.names.includes(name));
      if (disks.some(conflicts)) return true;
    }
  }
  return false;
}
