/** Checks whether a machine can run images without a daemon. */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { release } from "node:os";
import { IS_LINUX, parseMountTable, readIdMaps, readMountInfo } from "@sagong/base/real";
import { usesCgroupV2, isCgroupMount } from "../cgroups/find-cgroups.ts";
import { canOverrideFiles } from "../process/view/own-files.ts";
import { NodeMonitor } from "./monitor/node-monitor.ts";
import { findRunc, findTool, TOOL_ENVIRONMENT } from "./runc.ts";

/** Returns the missing requirement and how to meet it. Undefined if nothing is missing. */
export function whyOciUnavailable(): string | undefined {
  if (!IS_LINUX) return "it needs Linux";
  if (process.getuid?.() !== 0 || !canOverrideFiles()) {
    return "it needs root, with the right to mount; other users need the separate processes that `sagong start` runs by default";
  }
  return hasOverlay() ? findMissingHostRequirement() : NO_OVERLAY;
}

const NO_OVERLAY = "it needs overlayfs, which this kernel does not have (modprobe overlay)";

/**
 * Mounts a trial overlay. Run the command in its own mount namespace, so that the mount disappears
 * afterwards.
 */
export function overlayProbeCommand(...options: readonly string[]): readonly string[] {
  // Use new folders as layers. In a user namespace, the kernel refuses a folder that has mounts
  // below it.
  const layers = "mount -t tmpfs trial /tmp && mkdir /tmp/a /tmp/b";
  const all = [...options, "lowerdir=/tmp/a:/tmp/b"].join(",");
  return ["/bin/sh", "-c", `${layers} && mount -t overlay overlay -o ${all} /tmp`];
}

/**
 * Whether root can mount overlays. `fileSystems` is the kernel's list of file system types. The
 * kernel loads the overlay module at the first mount, so the list lacks overlay on a freshly booted
 * machine.
 */
export function hasOverlay(
  fileSystems: string = readFileSync("/proc/filesystems", "utf8"),
): boolean {
  if (/\boverlay$/m.test(fileSystems)) return true;
  const options = { env: TOOL_ENVIRONMENT, stdio: "ignore" } as const;
  return spawnSync("unshare", ["--mount", ...overlayProbeCommand()], options).status === 0;
}

/** Like `whyOciUnavailable`, but without the checks that depend on the user's permissions. */
export function findMissingHostRequirement(): string | undefined {
  if (!parseMountTable(readMountInfo()).some(isCgroupMount)) {
    return "it needs control groups, which are not mounted here (/sys/fs/cgroup)";
  }
  const hasMonitor = NodeMonitor.isSupported || findTool("conmon") !== undefined;
  if (findRunc() === undefined) {
    const or = usesCgroupV2() ? "runc or crun" : "runc";
    return `it needs ${or} (Debian: apt-get install runc${hasMonitor ? "" : " perl"})`;
  }
  return hasMonitor ? undefined : "it needs perl (Debian: apt-get install perl)";
}

/** Whether recursive read-only mounts are supported, which needs Linux 5.12 and runc 1.1. */
export function supportsRecursiveReadOnly(program: string = findRunc() ?? "runc"): boolean {
  const [major = 0, minor = 0] = release()
    .split(".")
    .map((part) => Number.parseInt(part, 10));
  if (major < 5 || (major === 5 && minor < 12)) return false;
  // Older versions do not have this command.
  const { stdout } = spawnSync(program, ["features"], { encoding: "utf8" });
  return /"rro"/.test(stdout ?? "");
}

/**
 * Whether pods may have their own user namespace (`hostUsers: false`). Kernels before 5.19 do not
 * support overlayfs with mapped owners, but this only shows when a container starts.
 */
export function supportsUserNamespaces(): boolean {
  if (readIdMaps()) return false; // An agent without root has too few user ids.
  if (findTool("perl") === undefined || !existsSync(USERS_MAX)) return false;
  return Number(readFileSync(USERS_MAX, "utf8")) > 0;
}

const USERS_MAX = "/proc/sys/user/max_user_namespaces";
