/**
 * Images for containers, from the machine's image store, which `sagong image` also uses. In the
 * store, a name refers to a manifest. Kubernetes identifies an image by the digest of its
 * configuration.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Clock, delay, errorText, type Random } from "@sagong/base";
import { parseImageReference, storedName } from "../../../../images/format/image-reference.ts";
import { hostPlatform } from "../../../../images/format/platform.ts";
import { ImageError } from "../../../../images/image-error.ts";
import type { PullOptions } from "../../../../images/pull/pull-image.ts";
import type { RegistrySettings } from "../../../../images/registry-client/registry-settings.ts";
import { ImageStore, type OpenedImage } from "../../../../images/store/image-store.ts";
import type { NamedImage } from "../../../../images/store/name-index.ts";
import { folderUsage } from "../../folder-usage.ts";
import type {
  ImageService,
  ImageUsage,
  LocalImages,
  PulledImage,
  PullImageOptions,
  RuntimeImage,
} from "../../image-service.ts";
import { RuntimeError } from "../../runtime.ts";
import { imageHealthCheck } from "./image-health-check.ts";
import { LayerFolders } from "./layer-folders.ts";
import { pullWithCredentials } from "./try-credentials.ts";

export interface OciImagesOptions {
  readonly storeDir: string;
  readonly layersDir: string;
  readonly registries?: RegistrySettings | undefined;
  /** Returns the layer folders that containers use. */
  readonly layersInUse: () => ReadonlySet<string>;
}

export interface OciImagesDependencies {
  readonly clock: Clock;
  readonly random: Random;
}

/** An image, with everything that a container needs from it. */
export interface PreparedImage extends OpenedImage {
  /** Folders of the layers, the topmost first. */
  readonly layers: readonly string[];
  /** Name of the form name@sha256:…, or the image id if it did not come from a registry. */
  readonly ref: string;
}

interface OpenedStore {
  readonly store: ImageStore;
  readonly layers: LayerFolders;
}

interface KnownImage {
  readonly opened: OpenedImage;
  readonly names: readonly NamedImage[];
}

/** Reading an image blocks the process, so other work gets a turn after this many. */
const READS_IN_A_ROW = 16;

export class OciImages implements ImageService {
  readonly pullsDir: string;
  readonly local: LocalImages = {
    openStore: async () => (await this.#open()).store,
    unpack: async (reference) => void (await this.prepare(reference)),
  };
  readonly #options: OciImagesOptions;
  readonly #dependencies: OciImagesDependencies;
  readonly #closing = new AbortController();
  /** Image ids by the digest that a name points to. A digest's content never changes. */
  readonly #ids = new Map<string, string>();
  #opening: Promise<OpenedStore> | undefined;

  constructor(options: OciImagesOptions, dependencies: OciImagesDependencies) {
    this.#options = options;
    this.pullsDir = join(options.storeDir, "pulls");
    this.#dependencies = dependencies;
  }

  /** Stops all running pulls and unpacking. The next pull resumes the work. */
  close(): void {
    // Not a `RuntimeError`, because the pod must not report a problem with its image.
    this.#closing.abort(new Error("closed"));
  }

  async imageStatus(reference: string): Promise<RuntimeImage | undefined> {
    const known = await this.#find(reference);
    return known && runtimeImage(known);
  }

  async pullImage(reference: string, options: PullImageOptions): Promise<PulledImage> {
    const { credentials, onProgress } = options;
    const done = new Map<string, { readonly receivedBytes: number; readonly size: number }>();
    const onEvent: PullOptions["onEvent"] = (event) => {
      if (event.kind === "resolved") for (const blob of event.blobs) done.set(blob.digest, blob);
      else if (event.kind === "progress") done.set(event.digest, event);
      else return;
      const blobs = [...done.values()];
      onProgress?.({
        doneBytes: blobs.reduce((sum, { receivedBytes }) => sum + receivedBytes, 0),
        totalBytes: blobs.reduce((sum, { size }) => sum + size, 0),
      });
    };
    const { registries: settings } = this.#options;
    const { signal } = this.#closing;
    const pull = { ...(settings ? { settings } : {}), credentials, onEvent, signal };
    try {
      const { store, layers } = await this.#open();
      const { pulled, acceptedAt } = await pullWithCredentials(
        store,
        reference,
        pull,
        this.#dependencies,
      );
      const opened = await store.openImage(pulled.target, hostPlatform(), pulled.name);
      await layers.prepare(opened);
      const image = await this.imageStatus(opened.manifest.config.digest);
      if (image) return { image, acceptedAt };
    } catch (error) {
      throw pullError(reference, error);
    }
    throw new RuntimeError("ErrImagePull", `${reference} was removed while it was pulled`);
  }

  async listImages(): Promise<readonly RuntimeImage[]> {
    return [...(await this.#readImagesById(await this.#list())).values()].map(runtimeImage);
  }

  async removeImage(id: string): Promise<void> {
    const images = await this.#readImagesById(await this.#list());
    const image = images.get(id);
    if (!image) return;
    const { store, layers } = await this.#open();
    await store.removeNames(image.names.map(({ name }) => name));
    await store.collectGarbage();
    for (const { target } of image.names) this.#ids.delete(target.digest);
    images.delete(id);
    const left = [...images.values()].map(({ opened }) => opened);
    await layers.pruneLayers(left, this.#options.layersInUse());
  }

  async usage(): Promise<ImageUsage> {
    const { storeDir, layersDir } = this.#options;
    const all = await Promise.all([storeDir, layersDir].map(folderUsage));
    return {
      path: layersDir,
      usedBytes: all.reduce((sum, { bytes }) => sum + bytes, 0),
      inodesUsed: all.reduce((sum, { inodes }) => sum + inodes, 0),
    };
  }

  /** Prepares an image for a container. Rejects with `RuntimeError` if it is not on the node. */
  async prepare(reference: string): Promise<PreparedImage> {
    const known = await this.#find(reference);
    if (!known) {
      throw new RuntimeError("CreateContainerError", `image ${reference} not found`);
    }
    const { opened } = known;
    const unpacked = await this.#open();
    const layers = await unpacked.layers.prepare(opened).catch((error: unknown) => {
      this.#closing.signal.throwIfAborted();
      throw new RuntimeError("CreateContainerError", errorText(error), { cause: error });
    });
    const { digests, id } = runtimeImage(known);
    return { ...opened, layers, ref: digests[0] ?? id };
  }

  /** Reads and checks only the wanted image, so that other images do not slow a pod's start. */
  async #find(reference: string): Promise<KnownImage | undefined> {
    const isId = /^[\w+.-]+:[\da-f]{64}$/.test(reference);
    const name = isId ? undefined : parseName(reference);
    const all = await this.#list();
    const unknown = all.filter(({ target }) => !this.#ids.has(target.digest));
    await this.#readImagesById(unknown);
    const idOf = ({ target }: NamedImage): string | undefined => this.#ids.get(target.digest);
    const named = all.find((one) => one.name === name);
    const id = isId ? reference : named && idOf(named);
    if (id === undefined) return undefined;
    const known = (await this.#readImagesById(all.filter((one) => idOf(one) === id))).get(id);
    // The name's own manifest may be damaged while another name of the image is intact.
    return named && !known?.names.includes(named) ? undefined : known;
  }

  async #list(): Promise<readonly NamedImage[]> {
    if (!existsSync(this.#options.storeDir)) return [];
    return (await this.#open()).store.list();
  }

  /**
   * Returns the images, keyed by id. Omits images for other platforms. Also omits damaged images,
   * so that they are pulled again.
   */
  async #readImagesById(all: readonly NamedImage[]): Promise<Map<string, KnownImage>> {
    const images = new Map<string, KnownImage>();
    for (const [at, named] of all.entries()) {
      if (at > 0 && at % READS_IN_A_ROW === 0) await delay(this.#dependencies.clock, 0);
      const opened = await this.#read(named);
      if (!opened) continue;
      const id = opened.manifest.config.digest;
      this.#ids.set(named.target.digest, id);
      images.set(id, { opened, names: [...(images.get(id)?.names ?? []), named] });
    }
    return images;
  }

  /** Opens the store. Nothing is created on the machine before the first pod needs it. */
  #open(): Promise<OpenedStore> {
    const { storeDir, layersDir } = this.#options;
    this.#opening ??= ImageStore.open(storeDir, this.#dependencies.clock).then((store) => ({
      store,
      layers: new LayerFolders(layersDir, store, this.#closing.signal),
    }));
    return this.#opening;
  }

  async #read({ target, name }: NamedImage): Promise<OpenedImage | undefined> {
    const { store } = await this.#open();
    try {
      return await store.readImage(target, hostPlatform(), name);
    } catch (error) {
      if (error instanceof ImageError) return undefined;
      throw error;
    }
  }
}

function runtimeImage({ opened, names }: KnownImage): RuntimeImage {
  const { manifest, config } = opened;
  const [user = ""] = (config.config?.User ?? "").split(":");
  const sizes = [manifest.config, ...manifest.layers].map(({ size }) => size);
  const all = names.map(({ name }) => name);
  return {
    id: manifest.config.digest,
    tags: all.filter((name) => !name.includes("@")),
    digests: all.filter((name) => name.includes("@")),
    sizeBytes: sizes.reduce((sum, size) => sum + size, 0),
    ...imageHealthCheck(config),
    ...(user === "" ? {} : { user: /^\d+$/.test(user) ? { uid: Number(user) } : { name: user } }),
  };
}

/** Throws `RuntimeError`. */
function parseName(reference: string): string {
  try {
    return storedName(parseImageReference(reference));
  } catch (error) {
    throw pullError(reference, error);
  }
}

/** Converts an image error into the kubelet's and containerd's text, followed by the details. */
function pullError(reference: string, error: unknown): Error {
  if (!(error instanceof ImageError)) {
    return error instanceof Error ? error : new Error(String(error));
  }
  if (error.reason === "invalid") {
    const message = `Failed to apply default image tag "${reference}": couldn't parse image name "${reference}": ${error.message}`;
    return new RuntimeError("InvalidImageName", message, { cause: error });
  }
  const message = `failed to pull and unpack image "${reference}": ${error.message}`;
  return new RuntimeError("ErrImagePull", message, { cause: error });
}
