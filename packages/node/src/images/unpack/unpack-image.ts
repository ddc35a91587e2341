/**
 * Unpacks an image from the store into a folder: a complete root file system, or a single layer for
 * overlayfs.
 */
import { mkdir, readdir, rename } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { ifExists } from "@sagong/base";
import { removeTree } from "@sagong/base/real";
import { type Digest, digestText, hashFor } from "../format/digest.ts";
import type { Descriptor } from "../format/manifest.ts";
import { ImageError } from "../image-error.ts";
import type { FileOwners } from "../store/file-owners.ts";
import type { ImageStore, OpenedImage } from "../store/image-store.ts";
import { UnpackBudget, type UnpackLimits } from "./budget.ts";
import { decompress } from "./decompress.ts";
import { type SkippedMetadata, unpackLayer, type UnpackOptions } from "./unpack-layer.ts";

export interface UnpackImageOptions {
  readonly limits?: UnpackLimits;
  /** Unpacks only this absolute path in the image, including its contents. Default: everything. */
  readonly within?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Unpacks all layers, one over the other, into `folder`, which must be empty or missing. Rejects
 * with an `ImageError` if the image is damaged or harmful, and then leaves no files.
 */
export async function unpackImage(
  store: ImageStore,
  { manifest, config }: OpenedImage,
  folder: string,
  options: UnpackImageOptions = {},
): Promise<SkippedMetadata> {
  return unpackAtomically(store, folder, options, async (path, budget) => {
    const left = { owners: 0, devices: 0, attributes: 0 };
    for (const [at, layer] of manifest.layers.entries()) {
      const stored = { layer, diffId: config.rootfs.diff_ids[at] };
      const { owners, devices, attributes } = await unpackStoredLayer(store, stored, path, {
        budget,
        whiteouts: "apply",
        within: options.within,
        signal: options.signal,
      });
      left.owners += owners;
      left.devices += devices;
      left.attributes += attributes;
    }
    return left;
  });
}

export interface UnpackLayerOptions extends UnpackImageOptions {
  /** Folders of the layers below, the topmost first. */
  readonly lower: readonly string[];
}

/**
 * Unpacks one layer into its own folder, with the markers that overlayfs reads. In `lowerdir`, the
 * last layer comes first.
 */
export function unpackForOverlay(
  store: ImageStore,
  { manifest, config }: OpenedImage,
  layer: number,
  folder: string,
  options: UnpackLayerOptions,
): Promise<SkippedMetadata> {
  const descriptor = manifest.layers[layer];
  if (!descriptor)
    throw new RangeError(`There is no layer ${layer}, only ${manifest.layers.length}`);
  const stored = { layer: descriptor, diffId: config.rootfs.diff_ids[layer] };
  return unpackAtomically(store, folder, options, (path, budget) =>
    unpackStoredLayer(store, stored, path, {
      budget,
      whiteouts: "overlay",
      lower: options.lower,
      signal: options.signal,
    }),
  );
}

/**
 * Unpacks atomically, even if the process is killed. Unfinished files stay in a separate folder
 * next to the target.
 */
async function unpackAtomically(
  { blobs: { owners } }: ImageStore,
  folder: string,
  { limits }: UnpackImageOptions,
  unpack: (path: string, budget: UnpackBudget) => Promise<SkippedMetadata>,
): Promise<SkippedMetadata> {
  const target = resolve(folder);
  if ((await ifExists(readdir(target)))?.length) {
    throw new ImageError("invalid", `Cannot unpack into ${target}: it is not empty`);
  }
  await removeAbandoned(target, owners);
  const owner = await owners.open();
  const path = `${target}.unpacking-${owner.id}`;
  try {
    await mkdir(path, { recursive: true, mode: 0o755 });
    const left = await unpack(path, await UnpackBudget.of(path, limits));
    await rename(path, target);
    return left;
  } catch (error) {
    await removeTree(path);
    throw error;
  } finally {
    owner.close();
  }
}

async function removeAbandoned(target: string, owners: FileOwners): Promise<void> {
  const folder = dirname(target);
  const start = `${basename(target)}.unpacking-`;
  for (const name of await readdir(folder).catch(() => [])) {
    // If the parent folder is missing, there is nothing to clean up. The parent is created later,
    // together with the folder.
    if (!name.startsWith(start) || (await owners.isAlive({ owner: name.slice(start.length) })))
      continue;
    await removeTree(join(folder, name));
  }
}

interface StoredLayer {
  readonly layer: Descriptor;
  /** Digest of the unpacked layer, from the image's configuration. */
  readonly diffId: Digest | undefined;
}

async function unpackStoredLayer(
  store: ImageStore,
  { layer, diffId }: StoredLayer,
  folder: string,
  options: UnpackOptions,
): Promise<SkippedMetadata> {
  const hash = hashFor(diffId);
  const archive = (async function* () {
    for await (const chunk of decompress(store.blobs.stream(layer.digest))) {
      hash.update(chunk);
      yield chunk;
    }
  })();
  const left = await unpackLayer(archive, folder, options);
  const found = digestText(hash, diffId);
  if (found === diffId) return left;
  throw new ImageError(
    "damaged",
    `Layer ${layer.digest} unpacks to ${found}, and the image's configuration says ${diffId}`,
  );
}
