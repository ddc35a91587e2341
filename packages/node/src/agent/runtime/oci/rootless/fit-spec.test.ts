import { describe, expect, it } from "vitest";
import type { MountSpec, NamespaceSpec, RuntimeSpec } from "../spec/runtime-spec.ts";
import { adaptToUserNamespace, type UserNamespace } from "./fit-spec.ts";

const namespace = (count: number): UserNamespace => {
  const ids = [{ first: 0, count }];
  return {
    ids: { users: ids, groups: ids },
    lockedOptions: (path) => (path === "bind" ? ["nosuid"] : []),
  };
};
const ONE = namespace(1);
const MANY = namespace(65_537);

const mount = (destination: string, type: string, ...options: string[]): MountSpec => ({
  destination,
  type,
  source: type,
  options,
});

function specOf(uid: number, namespaces: readonly NamespaceSpec["type"][]): RuntimeSpec {
  return {
    ociVersion: "1.0.2",
    root: { path: "rootfs", readonly: false },
    process: {
      terminal: false,
      user: { uid, gid: uid },
      cwd: "/",
      env: [],
      args: ["sh"],
      capabilities: { bounding: [], effective: [], permitted: [], inheritable: [], ambient: [] },
      noNewPrivileges: false,
    },
    mounts: [
      mount("/", "overlay", "lowerdir=../layers/0"),
      mount("/proc", "proc", "nosuid"),
      mount("/dev/pts", "devpts", "newinstance", "gid=5"),
      mount("/dev/mqueue", "mqueue", "nosuid"),
      mount("/sys", "sysfs", "ro"),
      mount("/sys/fs/cgroup", "cgroup", "ro"),
      mount("/data", "bind", "rbind", "rw"),
    ],
    linux: {
      namespaces: namespaces.map((type) => ({ type })),
      resources: { devices: [] },
      devices: [],
      sysctl: {},
      maskedPaths: [],
      readonlyPaths: [],
    },
  };
}

const textsOf = ({ mounts }: RuntimeSpec): readonly string[] =>
  mounts.map(({ destination, type, options }) => `${destination} ${type} ${options.join(",")}`);

describe("adaptToUserNamespace()", () => {
  it("bind-mounts the host's /proc and /sys if namespaces are shared, and hides the host's cgroups", () => {
    const shared = adaptToUserNamespace(specOf(0, ["mount"]), ONE);
    expect(textsOf(shared)).toEqual([
      "/ overlay lowerdir=../layers/0,userxattr",
      "/proc bind rbind,nosuid",
      "/dev/pts devpts newinstance",
      "/sys bind rbind,ro",
      "/sys/fs/cgroup tmpfs nosuid,noexec,nodev,ro,mode=755",
      "/data bind rbind,rw,nosuid",
    ]);
  });

  it("does not change the mounts if the container has its own namespaces for them", () => {
    const spec = specOf(101, ["mount", "pid", "ipc", "network"]);
    const own = textsOf(adaptToUserNamespace(spec, MANY));
    for (const text of [
      "/proc proc nosuid",
      "/dev/pts devpts newinstance,gid=5",
      "/dev/mqueue mqueue nosuid",
      "/sys sysfs ro",
    ]) {
      expect(own).toContain(text);
    }
  });

  it("shows a container its own cgroup, if it has one", () => {
    const cgroupOf = (cgroupsPath: string | undefined): string | undefined => {
      const { linux, ...spec } = specOf(0, ["mount", "cgroup"]);
      const own = { ...linux, ...(cgroupsPath === undefined ? {} : { cgroupsPath }) };
      const texts = textsOf(adaptToUserNamespace({ ...spec, linux: own }, ONE));
      return texts.find((text) => text.startsWith("/sys/fs/cgroup "));
    };
    expect(cgroupOf("/pods/c")).toBe("/sys/fs/cgroup cgroup ro");
    expect(cgroupOf(undefined)).toContain("tmpfs");
  });

  it("rejects a user that is not mapped in the namespace, and suggests a fix", () => {
    expect(() => adaptToUserNamespace(specOf(101, []), ONE)).toThrow(
      /^the container's user is 101, which this node's user namespace does not have: .*uidmap/,
    );
  });
});
