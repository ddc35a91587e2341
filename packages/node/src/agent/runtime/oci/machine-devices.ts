/** Describes device files of the machine for runc. */
import { readdirSync, type Stats, statSync } from "node:fs";
import { join } from "node:path";
import type { Device } from "../model/container-config.ts";
import { RuntimeError } from "../runtime.ts";
import type { DeviceSpec } from "./spec/runtime-spec.ts";

/** Entries in /dev of which each container has its own copy. */
const OWN: ReadonlySet<string> = new Set(["console", "fd", "mqueue", "ptmx", "pts", "shm"]);

/** Throws `RuntimeError` if the path is not a device. */
export function readDeviceSpec({ containerPath, hostPath }: Device): DeviceSpec {
  const found = statSync(hostPath, { throwIfNoEntry: false });
  const device = found && deviceSpec(containerPath, found);
  if (device) return device;
  const message = `error gathering device information while adding custom device "${hostPath}": it is no device of this machine`;
  throw new RuntimeError("CreateContainerError", message);
}

/** Returns all devices, for privileged containers. */
export function allDevices(folder = "/dev"): readonly DeviceSpec[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (folder === "/dev" && OWN.has(entry.name)) return [];
    if (entry.isDirectory()) return allDevices(path);
    if (!entry.isCharacterDevice() && !entry.isBlockDevice()) return [];
    const found = statSync(path, { throwIfNoEntry: false });
    return (found && deviceSpec(path, found)) ?? [];
  });
}

/** Splits the device number into major and minor (makedev(3)). */
function deviceSpec(path: string, found: Stats): DeviceSpec | undefined {
  if (!found.isBlockDevice() && !found.isCharacterDevice()) return undefined;
  const { rdev, mode, uid, gid } = found;
  return {
    path,
    type: found.isBlockDevice() ? "b" : "c",
    major: (rdev >>> 8) & 0xfff,
    minor: (rdev & 0xff) | ((rdev >>> 12) & 0xfff00),
    fileMode: mode & 0o777,
    uid,
    gid,
  };
}
