import { describe, expect, it } from "vitest";
import { stepIsolation } from "./step-isolation.js";

describe("stepIsolation()", () => {
  it("changes the isolation only if crun cannot run", () => {
    expect(stepIsolation({}, true, "hugetlb\n")).toEqual({ BUILDAH_ISOLATION: "chroot" });
    expect(stepIsolation({}, true, "\n")).toEqual({});
    expect(stepIsolation({}, false, "hugetlb\n")).toEqual({});
  });

  it("keeps the user's choice", () => {
    expect(stepIsolation({ BUILDAH_ISOLATION: "oci" }, true, "hugetlb\n")).toEqual({});
  });
});
