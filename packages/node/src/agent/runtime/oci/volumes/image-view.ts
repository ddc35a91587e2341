/**
 * Shows the files of an image as its containers see them. A child process mounts the layers in a
 * mount namespace of its own and waits for the end of its input. The mount therefore disappears
 * even if the agent is killed.
 */
import { spawn } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { readIdMaps, removeTreeSync } from "@sagong/base/real";
import { ImageError } from "../../../../images/image-error.ts";
import { RootFolder } from "../../../../images/unpack/root-folder.ts";

/** Returns the path of a folder of the image, or undefined. Links cannot leave the image. */
export type FindImageFolder = (path: string) => string | undefined;

/** mount-root.ts explains the environment variable. */
const MOUNT =
  'LIBMOUNT_FORCE_MOUNT2=always mount -t overlay -o "$0" overlay root && cd root && echo && read _';

/**
 * `layers` lists the topmost layer first. `scratch` is a folder that nothing else uses during the
 * call.
 */
export async function withImageView(
  layers: readonly string[],
  scratch: string,
  work: (findFolder: FindImageFolder) => Promise<void>,
): Promise<void> {
  removeTreeSync(scratch);
  for (const name of ["root", "empty"]) mkdirSync(join(scratch, name), { recursive: true });
  for (const [at, layer] of layers.entries()) symlinkSync(layer, join(scratch, String(at)));
  // An overlay without an upper folder needs at least two layers.
  const lower = [...layers.keys(), "empty"].join(":");
  const options = `ro,lowerdir=${lower}${readIdMaps() ? ",userxattr" : ""}`;
  const words = ["--mount", "--propagation", "slave", "--", "/bin/sh", "-c", MOUNT, options];
  const child = spawn("/usr/bin/unshare", words, { cwd: scratch });
  try {
    await new Promise((resolve, reject) => {
      let said = "";
      child.stderr.on("data", (text) => (said += String(text)));
      child.stdout.once("data", resolve);
      child.once("error", reject);
      child.once("close", () => reject(new Error(`cannot mount the image: ${said.trim()}`)));
    });
    const root = new RootFolder(`/proc/${child.pid}/cwd`);
    await work((path) => findFolder(root, path));
  } finally {
    child.stdin.destroy();
  }
}

function findFolder(root: RootFolder, path: string): string | undefined {
  try {
    // `find` resolves the parent folders of a name.
    return dirname(root.find(`${path}/entry`));
  } catch (error) {
    if (error instanceof ImageError) return undefined;
    throw error;
  }
}
