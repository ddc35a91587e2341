import { describe, expect, it } from "vitest";
import { sharedNetworkNotice, stepIsolation } from "./step-isolation.ts";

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

describe("sharedNetworkNotice()", () => {
  const build = { dockerfile: "FROM a\nrun make\n", flags: [], env: {} };

  it("names the cause only if the user cannot open the network device", () => {
    expect(sharedNetworkNotice(build, true)).toContain("cannot open /dev/net/tun");
    expect(sharedNetworkNotice(build, false)).toBeUndefined();
  });

  it.each([
    { flags: ["--network", "none"] },
    { env: { BUILDAH_ISOLATION: "chroot" } },
    { dockerfile: "FROM a\nCOPY RUN /\n" },
  ])("returns no notice for a build with %j", (more) => {
    expect(sharedNetworkNotice({ ...build, ...more }, true)).toBeUndefined();
  });
});
