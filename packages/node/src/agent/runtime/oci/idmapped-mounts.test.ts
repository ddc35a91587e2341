import { describe, expect, it } from "vitest";
import { mapMounts } from "./idmapped-mounts.ts";
import type { NamespaceSpec, RuntimeSpec } from "./spec/runtime-spec.ts";

const spec = (namespaces: readonly NamespaceSpec[]): RuntimeSpec => ({
  ociVersion: "1.0.2",
  root: { path: "rootfs", readonly: true },
  process: {
    terminal: false,
    user: { uid: 0, gid: 0 },
    cwd: "/",
    env: [],
    args: ["sh"],
    capabilities: { bounding: [], effective: [], permitted: [], inheritable: [], ambient: [] },
    noNewPrivileges: false,
  },
  mounts: [
    { destination: "/", type: "overlay", source: "overlay", options: ["lowerdir=../layers/0"] },
    { destination: "/sys", type: "sysfs", source: "sysfs", options: ["ro"] },
    { destination: "/a", type: "bind", source: "/host/a", options: ["rbind", "ro"] },
    { destination: "/b", type: "bind", source: "/host/b", options: ["rbind", "rw"] },
  ],
  linux: {
    namespaces,
    resources: { devices: [] },
    devices: [],
    sysctl: {},
    maskedPaths: [],
    readonlyPaths: [],
  },
});
const place = { userNamespace: "/ns", rootId: 65_536, folder: "/c", layers: ["/top", "/base"] };

describe("mapMounts()", () => {
  it("redirects the root and host mounts to their ID-mapped locations", () => {
    const given = spec([{ type: "network", path: "/net" }]);
    const { spec: mappedSpec, mapped } = mapMounts(given, place);
    expect(mapped).toEqual({ ...place, sources: ["/host/a", "/host/b"] });
    expect(mappedSpec.root).toEqual({ path: "/run/sagong-users/mounts/root", readonly: true });
    expect(mappedSpec.mounts).toEqual([
      given.mounts[1],
      { ...given.mounts[2], source: "/run/sagong-users/mounts/2" },
      { ...given.mounts[3], source: "/run/sagong-users/mounts/3" },
    ]);
  });

  it("mounts the host's /sys if the pod has no network namespace", () => {
    const [sys] = mapMounts(spec([]), place).spec.mounts;
    expect(sys).toMatchObject({ type: "bind", source: "/sys", options: ["rbind", "ro"] });
  });
});
