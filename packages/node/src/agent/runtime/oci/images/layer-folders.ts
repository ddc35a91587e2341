/**
 * Unpacked image layers as folders for overlayfs. Images share common layers. An existing folder is
 * always complete, because it is renamed after unpacking.
 */
import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { removeTree } from "@sagong/base/real";
import { digestOf } from "../../../../images/format/digest.ts";
import type { ImageStore, OpenedImage } from "../../../../images/store/image-store.ts";
import { unpackForOverlay } from "../../../../images/unpack/unpack-image.ts";

export class LayerFolders {
  readonly #dir: string;
  readonly #store: ImageStore;
  readonly #signal: AbortSignal;
  /** Layers that are being unpacked, keyed by name. */
  readonly #unpacking = new Map<string, Promise<unknown>>();

  /** Unpacking stops when `signal` is aborted. */
  constructor(dir: string, store: ImageStore, signal: AbortSignal) {
    this.#dir = dir;
    this.#store = store;
    this.#signal = signal;
    mkdirSync(dir, { recursive: true, mode: 0o755 });
  }

  /** Returns the folders of the image's layers, the topmost first. Missing layers are unpacked. */
  async prepare(image: OpenedImage): Promise<readonly string[]> {
    const names = chainIdsOf(image);
    const folders = names.map((name) => join(this.#dir, name));
    // Layers are unpacked one after the other, because unpacking is limited by CPU and disk.
    for (const [at, name] of names.entries()) {
      const folder = folders[at] ?? "";
      if (existsSync(folder)) continue;
      const coming = this.#unpacking.getOrInsertComputed(name, () =>
        unpackForOverlay(this.#store, image, at, folder, {
          lower: folders.slice(0, at).toReversed(),
          signal: this.#signal,
        }).finally(() => this.#unpacking.delete(name)),
      );
      await coming;
    }
    return folders.toReversed();
  }

  /** Removes all layers except those of `images` and those that containers use. */
  async pruneLayers(images: readonly OpenedImage[], inUse: ReadonlySet<string>): Promise<void> {
    const kept = new Set(images.flatMap(chainIdsOf));
    for (const name of readdirSync(this.#dir)) {
      const folder = join(this.#dir, name);
      const isComing = [...this.#unpacking.keys()].some((one) => name.startsWith(one));
      if (kept.has(name) || inUse.has(folder) || isComing) continue;
      await removeTree(folder);
    }
  }
}

/**
 * Returns the layer names, lowest layer first. Each name is the layer's chain id (OCI image
 * specification). The chain id also depends on the layers below, because a folder can inherit its
 * owner and mode from them.
 */
function chainIdsOf({ config }: OpenedImage): readonly string[] {
  let chain = "";
  return config.rootfs.diff_ids.map((digest) => {
    chain = chain === "" ? digest : digestOf(Buffer.from(`${chain} ${digest}`));
    return chain.replace(/^.*:/, "");
  });
}
