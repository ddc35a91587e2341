/**
 * `index.json` of an OCI image layout: maps names to images. Each change writes a new file. The
 * writer must hold the folder's lock.
 */
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { replaceFileDurably } from "@sagong/base/real";
import { type Descriptor, OCI_INDEX, parseManifest } from "../format/manifest.ts";
import { ImageError } from "../image-error.ts";

export interface NamedImage {
  /** The full name: docker.io/library/nginx:1.27. */
  readonly name: string;
  readonly target: Descriptor;
}

/**
 * Annotations that hold the image's name: the OCI annotation, and the one that containerd prefers.
 */
const NAMES = ["org.opencontainers.image.ref.name", "io.containerd.image.name"] as const;

export async function readIndex(dir: string): Promise<readonly NamedImage[]> {
  const path = join(dir, "index.json");
  // Synchronous for the same reason as `BlobFolder.read()`. The file is replaced, but never removed.
  return statSync(path, { throwIfNoEntry: false }) ? namedImages(readFileSync(path), path) : [];
}

/** Returns the images in an index. Entries without a name can only be found by their digest. */
export function namedImages(index: Uint8Array, from: string): readonly NamedImage[] {
  const document = parseManifest(index, from);
  if (document.kind !== "index") throw new ImageError("damaged", `${from} is no index of images`);
  return document.manifests.map((target) => ({
    name: target.annotations?.[NAMES[1]] ?? target.annotations?.[NAMES[0]] ?? "",
    target,
  }));
}

export function indexDocument(images: readonly NamedImage[]): object {
  return {
    schemaVersion: 2,
    mediaType: OCI_INDEX,
    manifests: images.map(({ name, target }) => ({
      ...target,
      annotations: {
        ...target.annotations,
        ...(name === "" ? {} : { [NAMES[0]]: name, [NAMES[1]]: name }),
      },
    })),
  };
}

export async function writeIndex(dir: string, images: readonly NamedImage[]): Promise<void> {
  const text = JSON.stringify(indexDocument(images));
  await replaceFileDurably(join(dir, "index.json"), (file) => file.writeFile(text));
}
