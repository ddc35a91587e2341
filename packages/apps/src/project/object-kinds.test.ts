import { describe, expect, it } from "vitest";
import { holdsData, isReplaceable, templateClaimNames } from "./object-kinds.ts";

describe("holdsData()", () => {
  it.each([
    ["v1", "PersistentVolume", true],
    ["snapshot.storage.k8s.io/v1", "VolumeSnapshot", true],
    ["v1", "Service", false],
  ])("says for %s %s: %s", (apiVersion, kind, expected) => {
    expect(holdsData({ apiVersion, kind, metadata: {} })).toBe(expected);
  });
});

describe("templateClaimNames()", () => {
  it("counts from the first ordinal", () => {
    const volumeClaimTemplates = [{ metadata: { name: "data" } }];
    const spec = { replicas: 2, ordinals: { start: 3 }, volumeClaimTemplates };
    const set = { metadata: { name: "db" }, spec };
    expect(templateClaimNames(set)).toEqual(["data-db-3", "data-db-4"]);
  });
});

describe("isReplaceable()", () => {
  it.each([
    ["v1", "Service", true],
    ["apps/v1", "StatefulSet", true],
    ["rbac.authorization.k8s.io/v1", "RoleBinding", true],
    ["v1", "PersistentVolumeClaim", false],
    ["databases.example.com/v1", "Cluster", false],
    ["snapshot.storage.k8s.io/v1", "VolumeSnapshot", false],
  ])("says for %s %s: %s", (apiVersion, kind, expected) => {
    expect(isReplaceable({ apiVersion, kind, metadata: {} })).toBe(expected);
  });
});
