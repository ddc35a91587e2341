import { testKinds } from "./kind-cases.ts";

const GROUP = "/apis/snapshot.storage.k8s.io/v1";

testKinds([
  {
    path: `${GROUP}/volumesnapshotclasses`,
    object: { driver: "disks.example.com", deletionPolicy: "Delete", parameters: { kind: "fast" } },
    row: ["disks.example.com", "Delete"],
    refused: [
      [{ driver: "" }, "driver: Required value"],
      [
        { deletionPolicy: "Recycle" },
        'deletionPolicy: Unsupported value: "Recycle": supported values: "Delete", "Retain"',
      ],
    ],
  },
  {
    path: `${GROUP}/namespaces/default/volumesnapshots`,
    object: {
      spec: { source: { persistentVolumeClaimName: "data" }, volumeSnapshotClassName: "fast" },
    },
    row: [null, "data", null, null, "fast", null, null],
    refused: [
      [
        { spec: { source: { volumeSnapshotContentName: "old" } } },
        "exactly one of volumeSnapshotContentName and persistentVolumeClaimName must be set",
      ],
      [
        { spec: { volumeSnapshotClassName: "" } },
        "volumeSnapshotClassName must not be the empty string when set",
      ],
    ],
    fixed: [
      [
        { spec: { source: { persistentVolumeClaimName: "other" } } },
        "persistentVolumeClaimName is immutable",
      ],
    ],
    status: { readyToUse: true, restoreSize: "1Gi", creationTime: "2026-01-01T00:00:00Z" },
  },
  {
    path: `${GROUP}/volumesnapshotcontents`,
    object: {
      spec: {
        driver: "disks.example.com",
        deletionPolicy: "Retain",
        source: { snapshotHandle: "snap-1" },
        sourceVolumeMode: "Filesystem",
        volumeSnapshotRef: { namespace: "default", name: "old" },
      },
    },
    row: [null, null, "Retain", "disks.example.com", null, "old", "default"],
    refused: [
      [
        { spec: { source: { volumeHandle: "vol-1" } } },
        "exactly one of volumeHandle and snapshotHandle must be set",
      ],
      [
        { spec: { volumeSnapshotRef: { namespace: null } } },
        "both spec.volumeSnapshotRef.name and spec.volumeSnapshotRef.namespace must be set",
      ],
    ],
    fixed: [
      [{ spec: { source: { snapshotHandle: null } } }, "snapshotHandle is required once set"],
      [{ spec: { sourceVolumeMode: "Block" } }, "sourceVolumeMode is immutable"],
    ],
    // `creationTime` is in nanoseconds since 1970.
    status: { readyToUse: false, restoreSize: 1024, creationTime: 1_766_291_234_500_000_000 },
  },
]);
