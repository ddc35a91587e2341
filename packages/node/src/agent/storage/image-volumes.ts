/**
 * Images as volumes (KEP-4639): the files of an image are unpacked into a folder of the pod and
 * deleted with it. This class owns the store for the pulled images.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { defaultPullPolicy } from "@sagong/api/types";
import type { Clock, Random } from "@sagong/base";
import { parseImageReference, storedName } from "../../images/format/image-reference.ts";
import { hostPlatform } from "../../images/format/platform.ts";
import { ImageError } from "../../images/image-error.ts";
import type { RegistrySettings } from "../../images/registry-client/registry-settings.ts";
import { ImageStore } from "../../images/store/image-store.ts";
import type { NamedImage } from "../../images/store/name-index.ts";
import { unpackImage } from "../../images/unpack/unpack-image.ts";
import type { ImageAccess } from "../pod/images/image-access.ts";
import { type UnpackRequest, VolumeError } from "../pod/volumes/volume-context.ts";
import { folderUsage } from "../runtime/folder-usage.ts";
import type { CollectedImages, ImageUsage, RuntimeImage } from "../runtime/image-service.ts";
import { pullWithCredentials } from "../runtime/oci/images/try-credentials.ts";
import { RuntimeError } from "../runtime/runtime.ts";

export interface ImageVolumesDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly imageAccess: ImageAccess;
  readonly registries?: RegistrySettings | undefined;
}

export class ImageVolumes implements CollectedImages {
  readonly pullsDir: string;
  readonly #dir: string;
  readonly #dependencies: ImageVolumesDependencies;
  #opened: Promise<ImageStore> | undefined;

  constructor(dir: string, dependencies: ImageVolumesDependencies) {
    this.#dir = dir;
    this.pullsDir = join(dir, "pulls");
    this.#dependencies = dependencies;
  }

  /** Unpacks an image. Rejects with `VolumeError` if the image is not available. */
  async unpack(request: UnpackRequest): Promise<void> {
    if (existsSync(request.folder)) return; // An existing folder is always complete.
    const { reference = "" } = request.source;
    const { signal } = this.#dependencies;
    try {
      const store = await this.#open();
      const { target, name } = await this.#ensureImage(store, request);
      const image = await store.openImage(target, hostPlatform(), name);
      const hold = await store.createHold();
      try {
        await hold.claim([...(await store.contentOf(target))]);
        await unpackImage(store, image, request.folder, { signal });
      } finally {
        await hold.release();
      }
    } catch (error) {
      if (!(error instanceof ImageError || error instanceof RuntimeError)) throw error;
      const message = `Failed to pull image "${reference}": ${error.message}`;
      throw new VolumeError(message, { cause: error });
    }
  }

  /** Lists the images by digest. No image counts as in use, because pods have their own copies. */
  async listImages(): Promise<readonly RuntimeImage[]> {
    if (!existsSync(this.#dir)) return [];
    const store = await this.#open();
    const images = await store.list();
    const targets = new Map(images.map(({ target }) => [target.digest, target]));
    return Promise.all(
      [...targets].map(async ([id, target]) => {
        const names = images.flatMap((one) => (one.target.digest === id ? one.name : []));
        return {
          id,
          tags: names.filter((name) => !name.includes("@")),
          digests: names.filter((name) => name.includes("@")),
          sizeBytes: await store.sizeOf(target),
        };
      }),
    );
  }

  async removeImage(id: string): Promise<void> {
    const store = await this.#open();
    const images = (await store.list()).filter(({ target }) => target.digest === id);
    await store.removeNames(images.map(({ name }) => name));
    await store.collectGarbage();
  }

  async usage(): Promise<ImageUsage> {
    const { bytes, inodes } = await folderUsage(this.#dir);
    return { path: this.#dir, usedBytes: bytes, inodesUsed: inodes };
  }

  #open(): Promise<ImageStore> {
    return (this.#opened ??= ImageStore.open(this.#dir, this.#dependencies.clock));
  }

  async #ensureImage(store: ImageStore, request: UnpackRequest): Promise<NamedImage> {
    const { reference = "", pullPolicy } = request.source;
    const name = storedName(parseImageReference(reference));
    const policy = pullPolicy ?? defaultPullPolicy(reference);
    const present = policy === "Always" ? undefined : await store.find(name);
    if (present && (await this.#isAllowed(store, present, request))) return present;
    if (policy === "Never")
      throw new VolumeError(
        `Container image "${reference}" is not present with pull policy of Never`,
      );
    return this.#pull(store, request);
  }

  async #isAllowed(
    store: ImageStore,
    { target }: NamedImage,
    { source: { reference = "" }, credentials }: UnpackRequest,
  ): Promise<boolean> {
    const { imageAccess } = this.#dependencies;
    const same = (await store.list()).filter((one) => one.target.digest === target.digest);
    const image = { id: target.digest, tags: same.map(({ name }) => name), digests: [] };
    return imageAccess.allows(this, image, { reference, credentials });
  }

  async #pull(
    store: ImageStore,
    { source, credentials: readCredentials }: UnpackRequest,
  ): Promise<NamedImage> {
    const { reference = "" } = source;
    const { signal, imageAccess, registries: settings = {} } = this.#dependencies;
    const credentials = await readCredentials();
    const { pulled } = await imageAccess.runAndRecordPull(this, reference, async () => {
      const options = { credentials, signal, settings };
      const result = await pullWithCredentials(store, reference, options, this.#dependencies);
      const { pulled: image, acceptedAt } = result;
      const accepted = acceptedAt === undefined ? undefined : credentials[acceptedAt];
      return { pulled: image, imageId: image.target.digest, accepted };
    });
    return pulled;
  }
}
