/** The folder of an anonymous volume, which later pods find again by its mount path. */
import { createHash } from "node:crypto";
import { chmodSync, lstatSync, mkdirSync } from "node:fs";
import { join, posix } from "node:path";
import { RuntimeError } from "./runtime.ts";

/** The outer folder keeps the machine's other users out. */
const PRIVATE = 0o700;
/** Containers may run as any user. A copy of the image's folder brings its own mode. */
const OPEN = 0o777;

/** Creates the volume below `parent` if it is missing, and returns its path. Throws `RuntimeError`. */
export function openAnonymousVolume(parent: string, containerPath: string): string {
  const path = posix.join("/", containerPath, "/");
  const outer = join(parent, createHash("sha256").update(path).digest("hex").slice(0, 16));
  const volume = join(outer, "data");
  ensureFolder(outer, PRIVATE);
  ensureFolder(volume, OPEN);
  return volume;
}

function ensureFolder(path: string, mode: number): void {
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (found?.isDirectory()) return;
  if (found) {
    const message = `${path} is a file or a link, expected the folder of an anonymous volume`;
    throw new RuntimeError("CreateContainerError", message);
  }
  mkdirSync(path, { recursive: true });
  chmodSync(path, mode); // Not affected by the umask.
}
