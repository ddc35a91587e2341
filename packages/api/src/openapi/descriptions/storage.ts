/** Texts of `kubectl explain` for volumes and claims. */
import type { TypeSentences } from "./sentences.ts";

export const STORAGE: TypeSentences = {
  "core.v1.PersistentVolumeClaim": {
    "": "A request for storage that is kept when pods are deleted. The cluster finds or creates a volume for it.",
    spec: "The requested storage. Most fields cannot be changed.",
    status: "The volume's current state.",
  },
  "core.v1.PersistentVolumeClaimSpec": {
    accessModes:
      "ReadWriteOnce: one node can write. ReadOnlyMany: many nodes can read. ReadWriteMany: many nodes can write. ReadWriteOncePod: one pod can write.",
    dataSource: "Claim or snapshot whose data is copied to the new volume.",
    resources:
      "Requested size, as requests.storage. It can be increased if the storage class allows this.",
    selector: "Labels that the volume must have.",
    storageClassName:
      'Storage class, which creates the volume. Default: the default class. "": only existing volumes without a class.',
    volumeMode: "Filesystem or Block. Default: Filesystem.",
    volumeName: "Name of the bound volume. Set it to request a specific volume.",
  },
  "core.v1.PersistentVolume": {
    "": "Storage that can be bound to a claim.",
    spec: "Location and size of the storage.",
    status: "Whether the volume is bound to a claim.",
  },
  "core.v1.PersistentVolumeSpec": {
    accessModes: "Ways in which nodes can mount the volume.",
    capacity: "Size, as storage.",
    claimRef: "The claim to which the volume is bound.",
    hostPath: "Folder of the node. Only for tests.",
    local: "Folder or disk of the nodes that nodeAffinity selects.",
    nfs: "Folder of an NFS server.",
    nodeAffinity: "Nodes that can use the volume.",
    persistentVolumeReclaimPolicy: "What happens when the claim is deleted: Retain or Delete.",
    storageClassName: "Storage class. Claims of this class can use the volume.",
  },
  "storagemigration.v1.StorageVersionMigration": {
    "": "Stores all objects of a resource again, in the current version and with the current key.",
  },
  "storage.v1.StorageClass": {
    "": "A class of storage. It creates volumes for claims.",
    allowVolumeExpansion: "Whether the size of claims can be increased.",
    parameters: "Parameters for the provisioner.",
    provisioner: "Driver that creates the volumes.",
    reclaimPolicy:
      "What happens to a volume when its claim is deleted: Delete or Retain. Default: Delete.",
    volumeBindingMode:
      "Immediate: create the volume with the claim. WaitForFirstConsumer: create it when a pod needs it, near the pod's node. Default: Immediate.",
  },
  "snapshot.v1.VolumeSnapshot": {
    "": "A copy of a volume at one point in time. New claims can start with its data.",
    spec: "Source and class of the snapshot.",
    status: "Whether the snapshot is ready to use.",
  },
  "snapshot.v1.VolumeSnapshotSpec": {
    source: "Claim whose volume is copied, or an existing VolumeSnapshotContent.",
    volumeSnapshotClassName: "Snapshot class. Default: the default class of the driver.",
  },
  "snapshot.v1.VolumeSnapshotClass": {
    "": "A class of snapshots, with the driver that creates them.",
    deletionPolicy: "What happens to the data when the snapshot is deleted: Delete or Retain.",
    driver: "Driver that creates the snapshots.",
    parameters: "Parameters for the driver.",
  },
  "snapshot.v1.VolumeSnapshotContent": {
    "": "A snapshot in the storage system.",
    spec: "Location of the data, and the VolumeSnapshot to which it belongs.",
    status: "State of the snapshot, as reported by the driver.",
  },
  "storage.v1.CSIDriver": {
    "": "A storage driver and its features.",
  },
  "storage.v1.CSINode": {
    "": "The storage drivers on a node.",
  },
  "storage.v1.CSIStorageCapacity": {
    "": "Free space that a storage driver has in one place.",
  },
  "storage.v1.VolumeAttachment": {
    "": "Attaches a volume to a node.",
  },
  "storage.v1.VolumeAttributesClass": {
    "": "Settings of volumes that can be changed while the volumes are in use.",
  },
};
