import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import type { Bundle } from "./oci-container.ts";
import { withRootMountPrefix } from "./mount-root.ts";
import type { MountSpec } from "./spec/runtime-spec.ts";

const proc: MountSpec = { destination: "/proc", type: "proc", source: "proc", options: [] };
const root: MountSpec = {
  destination: "/",
  type: "overlay",
  source: "overlay",
  options: ["lowerdir=../layers/0:../layers/1", "upperdir=../upper", "workdir=../work"],
};
// Only the mounts matter here.
const bundle = (...mounts: readonly MountSpec[]): Bundle =>
  ({ record: {}, spec: { mounts, linux: {} } }) as unknown as Bundle;

describe("withRootMountPrefix()", () => {
  it("removes the root mount from the spec, and mounts it before the runtime's command runs", () => {
    const { spec, entrance = [] } = withRootMountPrefix(bundle(root, proc), "/containers/one");
    expect(spec.mounts).toEqual([proc]);
    expect(entrance.slice(-2)).toEqual(["/containers/one/rootfs", root.options.join(",")]);
  });

  it("runs the command only if the mount succeeds", () => {
    const { entrance = [] } = withRootMountPrefix(bundle(root), "/no/such/folder");
    const [shell = "", ...words] = entrance.slice(entrance.indexOf("/bin/sh"));
    expect(() => execFileSync(shell, [...words, "echo", "ran"], { stdio: "pipe" })).toThrow(
      "/no/such/folder/rootfs",
    );
  });

  it("does not change a container whose wrapper command already creates all its mounts", () => {
    const given = { ...bundle(proc), entrance: ["perl"] };
    expect(withRootMountPrefix(given, "/containers/one")).toBe(given);
  });
});
