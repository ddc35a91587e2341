/**
 * Mounts a subPath of a volume. A process with write access to the volume could replace a path
 * component with a symlink at any time. Each component is therefore opened without following
 * symlinks. The opened file or folder is then mounted, so later changes to the path have no effect.
 */
import {
  closeSync,
  constants,
  fstatSync,
  mkdirSync,
  openSync,
  realpathSync,
  writeFileSync,
} from "node:fs";
import { dirname, relative } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import { runTool } from "@sagong/network/nftables";
import { detachBelow } from "../../runtime/mounts.ts";
import type { MountSource } from "./prepare-volumes.ts";
import { VolumeError } from "./volume-context.ts";

/** Flag of open(2) that opens a path without any access to its content. Node has no constant for it. */
const O_PATH = 0x200000;
const FLAGS = constants.O_RDONLY | constants.O_NOFOLLOW | O_PATH;

/**
 * Mounts the path at `place` and returns `place`. Links inside the volume are resolved at the time
 * of the call.
 */
export async function bindSubPath(inVolume: MountSource, place: string): Promise<string> {
  const opened = openInsideVolume(inVolume);
  try {
    // Removes the mount of the container's previous attempt.
    await detachBelow(place);
    removeTreeSync(place);
    mkdirSync(dirname(place), { recursive: true });
    if (fstatSync(opened).isDirectory()) mkdirSync(place);
    else writeFileSync(place, "");
    const source = `/proc/${process.pid}/fd/${opened}`;
    await runTool("mount", ["--no-canonicalize", "--bind", source, place]);
    return place;
  } finally {
    closeSync(opened);
  }
}

/** Opens the path without access to its content. Throws `VolumeError` if it leaves the volume. */
export function openInsideVolume({ root, path }: MountSource): number {
  const top = realpathSync(root);
  const steps = relative(top, realpathSync(path)).split("/").filter(Boolean);
  let opened = openSync(top, FLAGS);
  for (const step of steps) {
    const folder = opened;
    try {
      opened = openChildPath(folder, step);
    } finally {
      closeSync(folder);
    }
  }
  return opened;
}

function openChildPath(folder: number, step: string): number {
  const opened = step === ".." ? undefined : openSync(`/proc/self/fd/${folder}/${step}`, FLAGS);
  if (opened !== undefined && !fstatSync(opened).isSymbolicLink()) return opened;
  if (opened !== undefined) closeSync(opened);
  throw new VolumeError(`subPath "${step}" leaves its volume`);
}
