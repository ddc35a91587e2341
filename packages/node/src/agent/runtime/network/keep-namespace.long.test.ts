import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mountsBelow } from "@sagong/base/real";
import { canOverrideFiles } from "../process/view/own-files.ts";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import {
  isNamespace,
  createPersistentNamespace,
  removeNamespace,
  makeSharedMount,
} from "./keep-namespace.ts";
import { makeNamespace } from "./network-namespace.ts";

const isRoot = process.platform === "linux" && process.getuid?.() === 0 && canOverrideFiles();

describe.skipIf(!isRoot)(`namespaces in files${isRoot ? "" : " (skipped: needs root)"}`, () => {
  let folder: string;
  let path: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "sagong-namespaces-"));
    path = join(folder, "one");
  });
  afterEach(() => {
    for (const place of [folder, join(folder, "below")]) {
      while (mountsOf(place) > 0) execFileSync("umount", ["--lazy", place]);
    }
    rmSync(folder, { recursive: true });
  });

  const mountsOf = (place: string): number =>
    mountsBelow(place).filter((one) => one === place).length;

  it("removeNamespace() works after the folder was bind-mounted over itself", async () => {
    await createPersistentNamespace(path, { type: "net" });
    execFileSync("mount", ["--rbind", folder, folder]);
    expect(isNamespace(path)).toBe(true);
    await removeNamespace(path);
    expect(readdirSync(folder)).toEqual([]);
    expect(mountsOf(path)).toBe(0);
  });

  it("makeNamespace() turns off duplicate address detection for new links", async ({ skip }) => {
    skip(!existsSync("/proc/sys/net/ipv6"), "skipped: needs IPv6");
    await makeNamespace(path);
    const script = "ip link add pod type veth && cat /proc/sys/net/ipv6/conf/pod/accept_dad";
    const output = execFileSync("nsenter", [`--net=${path}`, "sh", "-c", script]);
    await removeNamespace(path);
    expect(String(output)).toBe("0\n");
  });

  it("makeSharedMount() ignores an existing mount of the folder that another mount hides", async () => {
    const below = join(folder, "below");
    mkdirSync(below);
    execFileSync("mount", ["--bind", below, below]);
    execFileSync("mount", ["-t", "tmpfs", "tmpfs", folder]);
    mkdirSync(below);
    await makeSharedMount(below);
    expect(mountsOf(below)).toBe(2);
  });

  it("makeSharedMount() mounts a folder once, and keeps the namespaces in it", async () => {
    await createPersistentNamespace(path, { type: "net" });
    await makeSharedMount(folder);
    await makeSharedMount(folder);
    expect(mountsOf(folder)).toBe(1);
    expect(isNamespace(path)).toBe(true);
    await removeNamespace(path);
    expect(existsSync(path)).toBe(false);
  });
});
