import type { PersistentVolume, PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import type { StorageClass } from "@sagong/api/gen/storage-v1";
import { findVolume } from "@sagong/api/types";
import { describe, expect, it } from "vitest";
import { boundStatus, type ClaimObservation, planClaim, planVolume } from "./plan.ts";

type ClaimSpec = PersistentVolumeClaim["spec"];
type VolumeSpec = PersistentVolume["spec"];

const claim = (spec: ClaimSpec = {}, more: Partial<PersistentVolumeClaim> = {}) => ({
  metadata: { namespace: "shop", name: "data", uid: "c1" },
  spec: {
    storageClassName: "",
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "2Gi" } },
    ...spec,
  },
  ...more,
});
const volume = (name: string, storage: string, spec: VolumeSpec = {}): PersistentVolume => ({
  metadata: { name, labels: { disk: name } },
  spec: {
    accessModes: ["ReadWriteOnce", "ReadOnlyMany"],
    capacity: { storage },
    hostPath: { path: "/x" },
    ...spec,
  },
});
const REF = { namespace: "shop", name: "data" };
const onNode = (name: string): VolumeSpec => ({
  nodeAffinity: {
    required: {
      nodeSelectorTerms: [
        { matchFields: [{ key: "metadata.name", operator: "In", values: [name] }] },
      ],
    },
  },
});
const LATE: StorageClass = {
  metadata: { name: "late" },
  provisioner: "x",
  volumeBindingMode: "WaitForFirstConsumer",
};
const late = { storageClassName: "late" };
const observationWith = (parts: Partial<ClaimObservation>): ClaimObservation => ({
  claim: claim(),
  volumes: [],
  storageClass: undefined,
  defaultClass: undefined,
  node: undefined,
  isUsed: false,
  ...parts,
});

describe("planClaim()", () => {
  it.each<[string, Partial<ClaimObservation>, string]>([
    [
      "the smallest volume that is large enough",
      { volumes: [volume("l", "9Gi"), volume("m", "3Gi"), volume("s", "1Gi")] },
      "m",
    ],
    [
      "a volume with all its access modes",
      {
        claim: claim({ accessModes: ["ReadWriteMany"] }),
        volumes: [volume("a", "2Gi"), volume("b", "9Gi", { accessModes: ["ReadWriteMany"] })],
      },
      "b",
    ],
    [
      "a volume of its class",
      {
        claim: claim({ storageClassName: "fast" }),
        volumes: [volume("a", "2Gi"), volume("b", "9Gi", { storageClassName: "fast" })],
      },
      "b",
    ],
    [
      "a volume that matches its selector",
      {
        claim: claim({ selector: { matchLabels: { disk: "b" } } }),
        volumes: [volume("a", "2Gi"), volume("b", "9Gi")],
      },
      "b",
    ],
    [
      "the volume that it names",
      { claim: claim({ volumeName: "b" }), volumes: [volume("a", "2Gi"), volume("b", "9Gi")] },
      "b",
    ],
    [
      "the volume that is reserved for it",
      { volumes: [volume("a", "2Gi"), volume("b", "9Gi", { claimRef: REF })] },
      "b",
    ],
    [
      "a volume that no other claim has",
      { volumes: [volume("a", "2Gi", { claimRef: { ...REF, uid: "c0" } }), volume("b", "9Gi")] },
      "b",
    ],
    [
      "a volume that its first pod can reach",
      {
        claim: claim(late),
        storageClass: LATE,
        node: { metadata: { name: "n2" } },
        volumes: [
          volume("a", "2Gi", { ...late, ...onNode("n1") }),
          volume("b", "9Gi", { ...late, ...onNode("n2") }),
        ],
      },
      "b",
    ],
  ])("binds a claim to %s", (_, parts, expected) => {
    expect(planClaim(observationWith(parts))).toMatchObject({
      kind: "bind",
      volume: { metadata: { name: expected } },
    });
  });

  it.each<[string, Partial<ClaimObservation>, object]>([
    ["there is no volume", {}, { kind: "wait", event: { reason: "FailedBinding" } }],
    [
      "no pod uses it yet",
      { claim: claim(late), storageClass: LATE, volumes: [volume("a", "2Gi", late)] },
      { kind: "wait", event: { reason: "WaitForFirstConsumer" } },
    ],
    [
      "an external provisioner must create its volume",
      {
        claim: claim({ storageClassName: "far" }),
        storageClass: { metadata: {}, provisioner: "example.com/disks" },
      },
      {
        kind: "ask",
        annotations: { "volume.kubernetes.io/storage-provisioner": "example.com/disks" },
      },
    ],
    [
      "its class does not exist",
      { claim: claim(late) },
      { kind: "wait", event: { reason: "ProvisioningFailed" } },
    ],
    [
      "it has no class and a default class exists",
      { claim: claim({ storageClassName: undefined }), defaultClass: "standard" },
      { kind: "set-class", name: "standard" },
    ],
    [
      "its bound volume no longer exists",
      { claim: claim({ volumeName: "a" }, { status: { phase: "Bound" } }) },
      { kind: "lost" },
    ],
  ])("does not bind a claim when %s", (_, parts, expected) => {
    expect(planClaim(observationWith(parts))).toMatchObject(expected);
  });

  it("keeps a terminating claim while a pod uses it", () => {
    const deletionTimestamp = "2026-01-01T00:00:00Z";
    const finalizers = ["kubernetes.io/pvc-protection", "other"];
    const going = claim({}, { metadata: { name: "data", deletionTimestamp, finalizers } });
    expect(planClaim(observationWith({ claim: going, isUsed: true })).kind).toBe("nothing");
    const left = { kind: "release", finalizers: ["other"] };
    expect(planClaim(observationWith({ claim: going }))).toEqual(left);
  });
});

describe("planVolume()", () => {
  const held = { claimRef: { ...REF, uid: "c1" } };
  const Delete = { persistentVolumeReclaimPolicy: "Delete" };
  it.each<[string, VolumeSpec, PersistentVolumeClaim | undefined, string]>([
    ["it has no claim", {}, undefined, "Available"],
    ["it is reserved for a future claim", { claimRef: REF }, undefined, "Available"],
    ["its claim names it", held, claim({ volumeName: "a" }), "Bound"],
    ["its claim is gone", held, undefined, "Released"],
    ["its claim is bound to another volume", held, claim({ volumeName: "b" }), "Released"],
    [
      "its reclaim policy is Delete and nothing can delete it",
      { ...held, ...Delete },
      undefined,
      "Failed",
    ],
  ])("sets the phase when %s", (_, spec, owner, expected) => {
    expect(planVolume(volume("a", "1Gi", spec), owner).status.phase).toBe(expected);
  });

  it("unbinds a volume whose claim is bound to another volume", () => {
    const given = volume("a", "1Gi", held);
    const annotations = { "pv.kubernetes.io/bound-by-controller": "yes" };
    const plan = planVolume(
      { ...given, metadata: { ...given.metadata, annotations } },
      claim({ volumeName: "b" }),
    );
    expect(plan.isTakenBack).toBe(true);
  });

  it("keeps a terminating volume while it is bound", () => {
    const deletionTimestamp = "2026-01-01T00:00:00Z";
    const finalizers = ["kubernetes.io/pv-protection"];
    const going = {
      ...volume("a", "1Gi", held),
      metadata: { name: "a", deletionTimestamp, finalizers },
    };
    expect(planVolume(going, claim({ volumeName: "a" })).finalizers).toBeUndefined();
    expect(planVolume(going, undefined).finalizers).toEqual([]);
  });
});

describe("a claim with a volume attributes class", () => {
  const gold = { volumeAttributesClassName: "gold" };
  const [plain, golden] = [volume("plain", "2Gi"), volume("golden", "3Gi", gold)];

  it("gets only a free volume of that class", () => {
    expect(findVolume(claim(gold), [plain, golden])).toBe(golden);
    expect(findVolume(claim(), [golden])).toBeUndefined();
  });

  it("records the volume's class at the binding, and not later", () => {
    expect(boundStatus(claim(gold), golden).currentVolumeAttributesClassName).toBe("gold");
    const status = { phase: "Bound", currentVolumeAttributesClassName: "silver" };
    expect(boundStatus(claim(gold, { status }), golden)).toMatchObject(status);
  });
});
