/**
 * Fills an empty volume with a folder of an image, completely even if the agent is killed:
 *
 * 1. The files are copied into `.sagong-copying-<node>` in the volume. The next attempt starts this
 *    step again.
 * 2. That folder is renamed to `.sagong-copied`. If several nodes share the volume, one wins.
 * 3. Its entries move up into the volume. The next attempt continues this step.
 */
import {
  fstatSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  opendirSync,
  renameSync,
  rmdirSync,
  type Stats,
  statSync,
} from "node:fs";
import { setImmediate } from "node:timers/promises";
import { checkNoMounts } from "@sagong/base/real";
import { runTool } from "@sagong/network/nftables";
import { diskPath } from "../../../../images/tar/file-name.ts";
import {
  copyMetadata,
  type CopyOptions,
  copyTree,
  listNames,
  pathIn,
  fdPathOf,
  withFolder,
} from "./copy-tree.ts";

export interface FillOptions extends CopyOptions {
  /** Distinguishes this node from others that use the volume. */
  readonly nodeMark: string;
  /** Whether the files must survive a power failure. */
  readonly isDurable: boolean;
  /**
   * Whether to fill the volume even if a container has written to it. Existing entries are kept.
   */
  readonly isNew: boolean;
}

const COPYING = ".sagong-copying-";
const COPIED = ".sagong-copied";
/** Every new ext4 file system has this folder. */
const LOST_AND_FOUND = "lost+found";
const TOOL_TIMEOUT_MS = 600_000;

/** The state `interrupted` means that an earlier attempt left files behind. */
export function readVolumeState(path: string, nodeMark: string): "empty" | "interrupted" | "used" {
  const has = (name: string): boolean =>
    lstatSync(`${path}/${name}`, { throwIfNoEntry: false }) !== undefined;
  if (has(COPIED) || has(COPYING + nodeMark)) return "interrupted";
  return hasData(path) ? "used" : "empty";
}

/**
 * Fills the opened volume if it is empty. `source` is undefined if the image has no such folder.
 * Resolves with whether the volume received files.
 */
export async function fillVolume(
  volume: number,
  source: string | undefined,
  options: FillOptions,
): Promise<boolean> {
  const own = COPYING + options.nodeMark;
  const needsCopy = (): boolean =>
    options.isNew ? !hasEntry(volume, COPIED) : !hasData(fdPathOf(volume));
  await removeEntry(volume, own);
  if (source !== undefined && needsCopy()) {
    const stats = statSync(diskPath(source));
    if (listNames(source).length === 0) {
      // A plain root-owned folder in the image must not undo permissions that a container has
      // granted with chmod.
      if (!options.isDurable || !hasDefaultOwnerAndMode(stats)) copyRootMetadata(stats, volume);
      return false;
    }
    mkdirSync(pathIn(volume, own), 0o700);
    try {
      await withFolder(pathIn(volume, own), async (copy) => {
        await copyTree(source, copy, options);
        copyMetadata(stats, copy);
        if (options.isDurable) await runTool("sync", ["-f", fdPathOf(copy)], "", TOOL_TIMEOUT_MS);
      });
      if (needsCopy()) renameSync(pathIn(volume, own), pathIn(volume, COPIED));
    } finally {
      await removeEntry(volume, own);
    }
  }
  if (!hasEntry(volume, COPIED)) return false;
  await moveCopyIntoVolume(volume);
  return true;
}

async function moveCopyIntoVolume(volume: number): Promise<void> {
  await withFolder(pathIn(volume, COPIED), async (copy) => {
    const stats = fstatSync(copy);
    for (const name of listNames(fdPathOf(copy))) {
      await setImmediate(); // The folder may have any number of entries.
      // Keep any file that a container has written in the meantime.
      if (!hasEntry(volume, name)) renameSync(pathIn(copy, name), pathIn(volume, name));
      else await removeEntry(copy, name);
    }
    copyRootMetadata(stats, volume);
  });
  rmdirSync(pathIn(volume, COPIED));
  fsyncSync(volume);
}

/** Keeps an owner that a container or `fsGroup` has given to the volume. */
function copyRootMetadata(stats: Stats, volume: number): void {
  const { uid, gid } = fstatSync(volume);
  if (uid === 0 && gid === 0) copyMetadata(stats, volume);
}

function hasDefaultOwnerAndMode({ uid, gid, mode }: Stats): boolean {
  return uid === 0 && gid === 0 && (mode & 0o7777) === 0o755;
}

/** Stops at the first entry with data, because a volume may have millions of entries. */
function hasData(path: string): boolean {
  const folder = opendirSync(path);
  try {
    for (let entry = folder.readSync(); entry; entry = folder.readSync())
      if (isData(entry.name)) return true;
    return false;
  } finally {
    folder.closeSync();
  }
}

function isData(name: string): boolean {
  return !name.startsWith(COPYING) && name !== LOST_AND_FOUND;
}

function hasEntry(folder: number, name: string): boolean {
  return lstatSync(pathIn(folder, name), { throwIfNoEntry: false }) !== undefined;
}

/**
 * Uses rm(1), which does not follow a symlink that replaces a folder during the removal. Node's own
 * function would follow the symlink.
 */
async function removeEntry(folder: number, name: string): Promise<void> {
  if (!hasEntry(folder, name)) return;
  const path = `${fdPathOf(folder)}/${name}`;
  checkNoMounts(path);
  await runTool("rm", ["-rf", "--", path], "", TOOL_TIMEOUT_MS);
}
