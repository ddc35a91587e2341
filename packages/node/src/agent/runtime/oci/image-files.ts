/**
 * Reads text files from an image without mounting the image. The topmost layer that has the file
 * wins.
 */
import { lstatSync, readFileSync } from "node:fs";
import { RootFolder } from "../../../images/unpack/root-folder.ts";
import { ImageError } from "../../../images/image-error.ts";
import type { UserFiles } from "./spec/image-user.ts";

const FILE_BYTES_MAX = 4 * 1024 * 1024;

export function readUserFiles(layers: readonly string[]): UserFiles {
  return { passwd: readImageFile(layers, "etc/passwd"), group: readImageFile(layers, "etc/group") };
}

/** Returns an empty text if the file does not exist. Links cannot leave the layer. */
function readImageFile(layers: readonly string[], name: string): string {
  for (const layer of layers) {
    const path = findInLayer(layer, name);
    const found = path === undefined ? undefined : lstatSync(path, { throwIfNoEntry: false });
    if (path === undefined || !found) continue;
    // An entry that is not a regular file is a whiteout or has no text.
    return found.isFile() && found.size <= FILE_BYTES_MAX ? readFileSync(path, "utf8") : "";
  }
  return "";
}

function findInLayer(layer: string, name: string): string | undefined {
  try {
    return new RootFolder(layer).find(name);
  } catch (error) {
    // This layer does not contain the file's folder.
    if (error instanceof ImageError) return undefined;
    throw error;
  }
}
