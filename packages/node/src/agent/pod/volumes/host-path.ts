/**
 * hostPath volumes: checks or creates the path according to its `type` (the kubelet's checkType).
 * Without a type, a missing path becomes a folder, as containerd and CRI-O create it.
 */
import { existsSync, mkdirSync, type Stats, statSync, writeFileSync } from "node:fs";
import type { HostPathVolumeSource } from "@sagong/api/gen/core-v1";
import { errorText, ignoreCodes } from "@sagong/base";
import { VolumeError } from "./volume-context.ts";

interface HostPathType {
  readonly is: (stats: Stats) => boolean;
  readonly name: string;
  readonly make?: (path: string) => void;
}

const DIRECTORY: HostPathType = { is: (stats) => stats.isDirectory(), name: "a directory" };
const FILE: HostPathType = { is: (stats) => stats.isFile(), name: "a file" };

const KINDS: Readonly<Record<string, HostPathType>> = {
  Directory: DIRECTORY,
  DirectoryOrCreate: { ...DIRECTORY, make: makeFolder },
  File: FILE,
  FileOrCreate: { ...FILE, make: (path) => writeFileSync(path, "", { mode: 0o644 }) },
  Socket: { is: (stats) => stats.isSocket(), name: "a socket file" },
  CharDevice: { is: (stats) => stats.isCharacterDevice(), name: "a character device" },
  BlockDevice: { is: (stats) => stats.isBlockDevice(), name: "a block device" },
};

/** Creates the path if its type requires this. Throws `VolumeError` if the path has another type. */
export function prepareHostPath({ path, type = "" }: HostPathVolumeSource): void {
  if (type === "") return makeFolderIfAllowed(path);
  const kind = KINDS[type];
  if (!kind) throw new VolumeError(`${type} is an invalid volume type`);
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats && kind.make) return createOrThrow(kind.make, path);
  if (!stats || !kind.is(stats)) {
    throw new VolumeError(`hostPath type check failed: ${path} is not ${kind.name}`);
  }
}

function createOrThrow(create: (path: string) => void, path: string): void {
  try {
    create(path);
  } catch (error) {
    throw new VolumeError(`Cannot create hostPath ${path}: ${errorText(error)}`);
  }
}

/**
 * Creates the folder, and ignores permission errors. The pod can still run if it does not use the
 * path.
 */
function makeFolderIfAllowed(path: string): void {
  if (existsSync(path)) return;
  ignoreCodes(["EACCES", "EPERM", "EROFS"], () => makeFolder(path));
}

function makeFolder(path: string): void {
  mkdirSync(path, { recursive: true, mode: 0o755 });
}
