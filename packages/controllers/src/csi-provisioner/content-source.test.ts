import type { PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { type ContentObservation, planContent } from "./content-source.ts";

const DRIVER = "disks.example.com";
const OF_SNAPSHOT = { apiGroup: "snapshot.storage.k8s.io", kind: "VolumeSnapshot", name: "snap" };
const OF_CLAIM = { kind: "PersistentVolumeClaim", name: "data" };

const claim = (spec: PersistentVolumeClaim["spec"]): PersistentVolumeClaim => ({
  metadata: { namespace: "default", name: "new" },
  spec: { resources: { requests: { storage: "2Gi" } }, ...spec },
});

/** An observation in which every object exists and matches. */
const observationWith = (parts: Partial<ContentObservation>): ContentObservation => ({
  claim: claim({ dataSource: OF_SNAPSHOT }),
  storageClass: { metadata: { name: "disks" }, provisioner: DRIVER },
  snapshot: {
    metadata: { name: "snap", uid: "s1" },
    spec: { source: {} },
    status: { boundVolumeSnapshotContentName: "c", readyToUse: true, restoreSize: "1Gi" },
  },
  content: {
    metadata: { name: "c" },
    spec: {
      driver: DRIVER,
      deletionPolicy: "Delete",
      source: {},
      volumeSnapshotRef: { uid: "s1" },
    },
    status: { snapshotHandle: "h" },
  },
  sourceClaim: {
    metadata: { name: "data", uid: "d1" },
    spec: { volumeName: "v", resources: { requests: { storage: "1Gi" } } },
    status: { phase: "Bound" },
  },
  sourceVolume: {
    metadata: { name: "v" },
    spec: { claimRef: { uid: "d1" }, csi: { driver: DRIVER, volumeHandle: "vh" } },
  },
  ...parts,
});

describe("planContent()", () => {
  it("waits if the claim selects an existing volume, but not for an empty selector", () => {
    const planFor = (selector: object) =>
      planContent(observationWith({ claim: claim({ selector }) }));
    expect(planFor({ matchLabels: { a: "1" } }).kind).toBe("wait");
    expect(planFor({}).kind).toBe("empty");
  });

  it.each<[string, Partial<ContentObservation>, object]>([
    ["starts empty", { claim: claim({}) }, { kind: "empty" }],
    [
      "is restored from a snapshot",
      {},
      { kind: "filled", source: { snapshot: { snapshotId: "h" }, volume: undefined } },
    ],
    [
      "is cloned from another claim's volume",
      { claim: claim({ dataSource: OF_CLAIM }) },
      { kind: "filled", source: { snapshot: undefined, volume: { volumeId: "vh" } } },
    ],
    [
      "is left to an external populator",
      { claim: claim({ dataSource: { apiGroup: "a.b", kind: "Backup", name: "x" } }) },
      { kind: "other" },
    ],
  ])("a volume %s", (_, parts, expected) => {
    expect(planContent(observationWith(parts))).toMatchObject(expected);
  });

  const { snapshot, content, sourceClaim } = observationWith({});
  it.each<[string, Partial<ContentObservation>]>([
    ['volumesnapshots.snapshot.storage.k8s.io "snap" not found', { snapshot: undefined }],
    [
      "snapshot snap is not Ready",
      {
        snapshot: snapshot && {
          ...snapshot,
          status: { boundVolumeSnapshotContentName: "c", readyToUse: false },
        },
      },
    ],
    [
      "is handled by a different CSI driver than requested by StorageClass disks",
      { content: content && { ...content, spec: { ...content.spec, driver: "other" } } },
    ],
    [
      "requested volume size 1024 is less than the size 1073741824 for the source snapshot snap",
      {
        claim: claim({ dataSource: OF_SNAPSHOT, resources: { requests: { storage: "1Ki" } } }),
      },
    ],
    [
      "the PVC DataSource data must have a status of Bound",
      {
        claim: claim({ dataSource: OF_CLAIM }),
        sourceClaim: sourceClaim && { ...sourceClaim, status: { phase: "Pending" } },
      },
    ],
    [
      "claim in dataSource not bound or invalid",
      { claim: claim({ dataSource: OF_CLAIM }), sourceVolume: undefined },
    ],
  ])("a claim stays pending with the message: %s", (why, parts) => {
    const plan = planContent(observationWith(parts));
    expect(plan.kind === "wait" ? plan.why : plan.kind).toContain(why);
  });
});
