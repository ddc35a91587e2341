import {
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES as VOLUMES,
  VOLUME_SNAPSHOT_CLASSES as CLASSES,
  VOLUME_SNAPSHOT_CONTENTS as CONTENTS,
  VOLUME_SNAPSHOTS as SNAPSHOTS,
} from "@sagong/api";
import type { VolumeSnapshot, VolumeSnapshotContent } from "@sagong/api/gen/snapshot-v1";
import { CLAIM_AS_SOURCE, CONTENT_PROTECTION, DEFAULT_CLASS } from "@sagong/api/types";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { VolumeSnapshotController } from "./reconciler.ts";

const DRIVER = "disks.example.com";
const DATA = { namespace: "default", name: "data" };
const SNAP = { namespace: "default", name: "snap" };
const STATUS = { type: "merge", subresource: "status" } as const;
const NANOS = Date.parse("2026-01-02T03:04:05Z") * 1e6;

let cluster: ControllerCluster;
beforeEach(async () => {
  cluster = await openControllerCluster({
    controllers: (context, events) => [new VolumeSnapshotController(context, events)],
  });
  const accessModes = ["ReadWriteOnce"];
  const claim = await cluster.client.create(CLAIMS, {
    metadata: DATA,
    spec: { accessModes, volumeName: "v", resources: { requests: { storage: "1Gi" } } },
  });
  await cluster.client.create(VOLUMES, {
    metadata: { name: "v" },
    spec: {
      accessModes,
      capacity: { storage: "1Gi" },
      claimRef: { ...DATA, uid: claim.metadata.uid },
      csi: { driver: DRIVER, volumeHandle: "h" },
    },
  });
  await cluster.client.patch(CLAIMS, DATA, { status: { phase: "Bound" } }, STATUS);
});
afterEach(() => cluster.close());

async function addClass(deletionPolicy = "Delete"): Promise<void> {
  await cluster.client.create(CLASSES, {
    metadata: { name: "fast", annotations: { [DEFAULT_CLASS]: "true" } },
    driver: DRIVER,
    deletionPolicy,
    parameters: {
      "csi.storage.k8s.io/snapshotter-secret-name": "disks",
      "csi.storage.k8s.io/snapshotter-secret-namespace": "${volumesnapshot.namespace}",
    },
  });
}

async function createSnapshot(source: VolumeSnapshot["spec"]["source"]): Promise<void> {
  await cluster.client.create(SNAPSHOTS, { metadata: SNAP, spec: { source } });
  await cluster.elapse(1_000);
}

const snapshot = () => cluster.client.get(SNAPSHOTS, SNAP);
const contents = async (): Promise<readonly VolumeSnapshotContent[]> =>
  (await cluster.client.list(CONTENTS)).items;

/** Writes the status of the content, as the driver's sidecar does. */
async function writeContentStatus(status: VolumeSnapshotContent["status"]): Promise<void> {
  const [content] = await contents();
  const { name = "" } = content?.metadata ?? {};
  await cluster.client.patch(CONTENTS, { name }, { status }, STATUS);
  await cluster.elapse(1_000);
}

/**
 * Removes the content's finalizer, as the driver's sidecar does after the storage has deleted the
 * snapshot.
 */
async function removeContentFinalizer(): Promise<void> {
  const [content] = await contents();
  const { name = "", deletionTimestamp, annotations } = content?.metadata ?? {};
  expect(deletionTimestamp).toBeDefined();
  expect(annotations).toHaveProperty([
    "snapshot.storage.kubernetes.io/volumesnapshot-being-deleted",
  ]);
  await cluster.client.patch(CONTENTS, { name }, { metadata: { finalizers: [] } }, STATUS);
  await cluster.elapse(1_000);
}

describe("VolumeSnapshotController", () => {
  it("creates a VolumeSnapshotContent with the default class, and reports the driver's status", async () => {
    await addClass();
    await createSnapshot({ persistentVolumeClaimName: "data" });
    const { metadata, spec } = await snapshot();
    expect(spec.volumeSnapshotClassName).toBe("fast");
    const [content] = await contents();
    expect(content?.metadata).toMatchObject({
      name: `snapcontent-${metadata.uid}`,
      annotations: {
        "snapshot.storage.kubernetes.io/deletion-secret-name": "disks",
        "snapshot.storage.kubernetes.io/deletion-secret-namespace": "default",
      },
      finalizers: [CONTENT_PROTECTION],
    });
    expect(content?.spec).toMatchObject({
      driver: DRIVER,
      deletionPolicy: "Delete",
      source: { volumeHandle: "h" },
      volumeSnapshotRef: { ...SNAP, uid: metadata.uid },
    });
    expect(content?.status).toBeUndefined();
    const claim = await cluster.client.get(CLAIMS, DATA);
    expect(claim.metadata.finalizers).toContain(CLAIM_AS_SOURCE);
    await writeContentStatus({ readyToUse: false, error: { message: "the storage is full" } });
    expect((await snapshot()).status).toMatchObject({
      readyToUse: false,
      error: { message: "the storage is full" },
    });
    await writeContentStatus({
      readyToUse: true,
      restoreSize: 2 ** 30,
      creationTime: NANOS,
      error: undefined,
    });
    await cluster.client.patch(
      CONTENTS,
      { name: content?.metadata.name ?? "" },
      { status: { error: null } },
      STATUS,
    );
    await cluster.elapse(1_000);
    expect((await snapshot()).status).toEqual({
      boundVolumeSnapshotContentName: content?.metadata.name,
      readyToUse: true,
      restoreSize: "1Gi",
      creationTime: "2026-01-02T03:04:05Z",
    });
    const free = await cluster.client.get(CLAIMS, DATA);
    expect(free.metadata.finalizers ?? []).not.toContain(CLAIM_AS_SOURCE);
    expect(await cluster.events()).toEqual([
      "CreatingSnapshot: Waiting for a snapshot default/snap to be created by the CSI driver.",
      "SnapshotCreated: Snapshot default/snap was successfully created by the CSI driver.",
      "SnapshotReady: Snapshot default/snap is ready to use.",
    ]);
  });

  it("reports a missing dependency, and continues when it exists", async () => {
    await createSnapshot({ persistentVolumeClaimName: "data" });
    expect((await snapshot()).status?.error?.message).toBe(
      "Failed to set default snapshot class with error cannot find default snapshot class",
    );
    await addClass();
    await cluster.elapse(1_000);
    const { status } = await snapshot();
    expect(status).toMatchObject({ readyToUse: false });
    expect(status?.error).toBeUndefined();
    expect(await contents()).toHaveLength(1);
  });

  it("keeps a terminating snapshot until its content is deleted and no claim is restoring from it", async () => {
    await addClass();
    await createSnapshot({ persistentVolumeClaimName: "data" });
    await writeContentStatus({ readyToUse: true, creationTime: NANOS, snapshotHandle: "s" });
    const copy = { namespace: "default", name: "copy" };
    await cluster.client.create(CLAIMS, {
      metadata: copy,
      spec: {
        accessModes: ["ReadWriteOnce"],
        resources: { requests: { storage: "1Gi" } },
        dataSource: { apiGroup: SNAPSHOTS.group, kind: "VolumeSnapshot", name: "snap" },
      },
    });
    await cluster.client.delete(SNAPSHOTS, SNAP);
    await cluster.elapse(1_000);
    expect((await contents())[0]?.metadata.deletionTimestamp).toBeUndefined();
    await cluster.client.patch(CLAIMS, copy, { status: { phase: "Bound" } }, STATUS);
    await cluster.elapse(1_000);
    await snapshot();
    await removeContentFinalizer();
    expect((await cluster.client.list(SNAPSHOTS)).items).toEqual([]);
    expect(await cluster.events()).toContain(
      "SnapshotDeletePending: Snapshot is being used to restore a PVC",
    );
  });

  it("keeps the content if its deletion policy is Retain", async () => {
    await addClass("Retain");
    await createSnapshot({ persistentVolumeClaimName: "data" });
    await writeContentStatus({ readyToUse: true, creationTime: NANOS, snapshotHandle: "s" });
    await cluster.client.delete(SNAPSHOTS, SNAP);
    await cluster.elapse(1_000);
    expect((await cluster.client.list(SNAPSHOTS)).items).toEqual([]);
    expect((await contents())[0]?.metadata.deletionTimestamp).toBeUndefined();
  });

  it("binds a snapshot to the content that it names", async () => {
    await createSnapshot({ volumeSnapshotContentName: "old" });
    expect((await snapshot()).status?.error?.message).toBe("VolumeSnapshotContent is missing");
    await cluster.client.create(CONTENTS, {
      metadata: { name: "old" },
      spec: {
        driver: DRIVER,
        deletionPolicy: "Retain",
        source: { snapshotHandle: "s" },
        volumeSnapshotRef: SNAP,
      },
    });
    await cluster.elapse(1_000);
    await writeContentStatus({ readyToUse: true, snapshotHandle: "s", creationTime: NANOS });
    const { metadata, status } = await snapshot();
    expect(status).toMatchObject({ boundVolumeSnapshotContentName: "old", readyToUse: true });
    expect(status?.error).toBeUndefined();
    expect((await contents())[0]?.spec.volumeSnapshotRef.uid).toBe(metadata.uid);
  });
});
