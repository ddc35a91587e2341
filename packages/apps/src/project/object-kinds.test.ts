import { describe, expect, it } from "vitest";
import { isReplaceable } from "./object-kinds.js";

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
