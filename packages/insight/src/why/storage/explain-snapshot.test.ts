import {
  apiVersionOf,
  type KubeObject,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES as VOLUMES,
  type Resource,
  STORAGE_CLASSES,
  VOLUME_SNAPSHOT_CLASSES as CLASSES,
  VOLUME_SNAPSHOT_CONTENTS as CONTENTS,
  VOLUME_SNAPSHOTS as SNAPSHOTS,
} from "@sagong/api";
import { describe, expect, it } from "vitest";
import { explainFirstObject } from "../testing/why-of.ts";

const DRIVER = "disks.example.com";

function object(resource: Resource, name: string, parts: object = {}): KubeObject {
  const place = resource.namespaced ? { namespace: "default" } : {};
  const { metadata = {}, ...rest } = parts as { metadata?: object };
  return {
    apiVersion: apiVersionOf(resource),
    kind: resource.kind,
    metadata: { name, uid: `uid-of-${name}`, ...place, ...metadata },
    ...rest,
  } as KubeObject;
}

const GONE = { deletionTimestamp: "2026-01-01T00:05:00Z" };
const CLAIM = object(CLAIMS, "data", {
  spec: { volumeName: "v", storageClassName: "disks" },
  status: { phase: "Bound" },
});
const VOLUME = object(VOLUMES, "v", { spec: { csi: { driver: DRIVER, volumeHandle: "h" } } });
const CLASS = object(CLASSES, "snaps", { driver: DRIVER, deletionPolicy: "Delete" });
const snapshot = (spec: object = {}, more: object = {}) =>
  object(SNAPSHOTS, "s", {
    spec: {
      source: { persistentVolumeClaimName: "data" },
      volumeSnapshotClassName: "snaps",
      ...spec,
    },
    ...more,
  });
const READY = { readyToUse: true, boundVolumeSnapshotContentName: "c", restoreSize: "2Gi" };

describe("explainSnapshot()", () => {
  const why = (...objects: readonly KubeObject[]) => explainFirstObject(SNAPSHOTS, { objects });
  const waiting = object(CLAIMS, "data", { status: { phase: "Pending" } });
  const local = object(VOLUMES, "v", { spec: { local: { path: "/v" } } });
  const unnamed = { volumeSnapshotClassName: undefined };

  it.each([
    [
      "its claim does not exist",
      [snapshot()],
      "cannot be taken: persistentvolumeclaim/data does not exist",
    ],
    [
      "its claim is pending",
      [snapshot(), waiting],
      "waits until persistentvolumeclaim/data has a volume",
    ],
    [
      "no driver manages the volume",
      [snapshot(unnamed), CLAIM, local],
      "cannot be taken: the volume of persistentvolumeclaim/data does not belong to a storage driver (CSI)",
    ],
    [
      "its class does not exist",
      [snapshot(), CLAIM, VOLUME],
      "cannot be taken: volumesnapshotclass/snaps does not exist",
    ],
    [
      "there is no default class",
      [snapshot(unnamed, { status: { error: { message: "no" } } }), CLAIM, VOLUME, CLASS],
      "cannot be taken: it has no class, and there is no default class",
    ],
    [
      "its content does not exist",
      [snapshot({ source: { volumeSnapshotContentName: "old" } }), CLASS],
      "is not ready: volumesnapshotcontent/old does not exist",
    ],
  ])("explains a snapshot if %s", (_, objects, text) => {
    const answer = why(...objects);
    expect(answer).toMatchObject({ isWell: false, text });
    expect(answer.field).toBeDefined();
  });

  it("names the responsible driver, with its error", () => {
    const content = object(CONTENTS, "c", { spec: { driver: DRIVER } });
    const status = { boundVolumeSnapshotContentName: "c", error: { message: "disk is full" } };
    expect(why(snapshot({}, { status }), CLAIM, VOLUME, CLASS, content)).toMatchObject({
      text: `waits for ${DRIVER} to take it`,
      evidence: ["disk is full"],
    });
  });

  it("finds no problem with a ready snapshot, and names the claims that block a snapshot's deletion", () => {
    expect(why(snapshot({}, { status: READY }))).toMatchObject({
      isWell: true,
      text: "is ready, with 2Gi",
    });
    const finalizers = ["snapshot.storage.kubernetes.io/volumesnapshot-as-source-protection"];
    const gone = snapshot({}, { metadata: { ...GONE, finalizers }, status: READY });
    expect(why(gone).text).toContain("when no claim is being created from the snapshot");
    const dataSource = { kind: SNAPSHOTS.kind, apiGroup: SNAPSHOTS.group, name: "s" };
    const copy = object(CLAIMS, "copy", { spec: { dataSource }, status: { phase: "Pending" } });
    expect(why(gone, copy).text).toBe(
      "was deleted, and will be removed when persistentvolumeclaim/copy has its volume",
    );
  });
});

describe("explainClaim() of a claim with a data source", () => {
  const storageClass = (provisioner: string) => object(STORAGE_CLASSES, "disks", { provisioner });
  const of = (kind: string, apiGroup?: string) =>
    object(CLAIMS, "copy", {
      spec: {
        storageClassName: "disks",
        resources: { requests: { storage: "1Gi" } },
        dataSource: { kind, name: kind === CLAIMS.kind ? "data" : "s", apiGroup },
      },
      status: { phase: "Pending" },
    });
  const restored = of(SNAPSHOTS.kind, SNAPSHOTS.group);
  const copied = of(CLAIMS.kind);
  const why = (...objects: readonly KubeObject[]) =>
    explainFirstObject(CLAIMS, { objects: [...objects, storageClass(DRIVER)] });

  it("points to an unready snapshot, and to its cause", () => {
    expect(why(restored, snapshot())).toMatchObject({
      text: "waits for its data source volumesnapshot/s",
      causes: [{ about: "volumesnapshot/s", text: expect.stringContaining("does not exist") }],
    });
  });

  it.each([
    ["a missing snapshot", [restored], "its data source volumesnapshot/s does not exist"],
    [
      "a deleted snapshot",
      [restored, snapshot({}, { metadata: GONE, status: READY })],
      "its data source volumesnapshot/s was deleted",
    ],
    [
      "a larger snapshot",
      [restored, snapshot({}, { status: READY })],
      "has no volume: it requests 1Gi, but its data source volumesnapshot/s has 2Gi",
    ],
    ["a missing claim", [copied], "its data source persistentvolumeclaim/data does not exist"],
    [
      "a claim without a volume",
      [copied, object(CLAIMS, "data", { status: { phase: "Pending" } })],
      "waits for the volume of persistentvolumeclaim/data",
    ],
    ["an existing claim", [copied, CLAIM], `waits for its volume from ${DRIVER}`],
  ])("explains a source that is %s", (_, objects, text) => {
    expect(why(...objects).text).toContain(text);
  });

  it("says that local volumes start empty", () => {
    const objects = [restored, snapshot({}, { status: READY }), storageClass("sagong.dev/local")];
    expect(explainFirstObject(CLAIMS, { objects }).text).toContain(
      "volumes of storageclass/disks always start empty",
    );
  });
});
