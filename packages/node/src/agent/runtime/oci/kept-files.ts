/**
 * Keeps the files that a container writes for its next attempts in the same pod. They are in the
 * pod's folder, so that they do not depend on which old containers still exist.
 */
import { createHash } from "node:crypto";
import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";

/**
 * Returns the folder for the container's `upper` and `work` folders. Deletes the files that the
 * container wrote on top of another image.
 */
export function openKeptFiles(podFolder: string, name: string, layers: readonly string[]): string {
  const parent = join(podFolder, "kept-files", name);
  mkdirSync(parent, { recursive: true, mode: 0o700 });
  const image = createHash("sha256").update(layers.join("\n")).digest("hex").slice(0, 16);
  for (const other of readdirSync(parent)) if (other !== image) removeTreeSync(join(parent, other));
  return join(parent, image);
}
