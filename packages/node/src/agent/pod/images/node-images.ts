/** The images of a node: lists them for its status, and removes those that nobody needs. */
import type { ContainerImage } from "@sagong/api/gen/core-v1";
import { type Clock, errorText, type Logger, type Timer } from "@sagong/base";
import { diskSpace } from "@sagong/base/real";
import type { CollectedImages, RuntimeImage } from "../../runtime/image-service.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import type { ImageAccess } from "./image-access.ts";
import { isIdleNamespacedImage, planImageGc, type TrackedImage } from "./plan-image-gc.ts";
import { mustKeepNamespacedImage } from "./namespaced-images.ts";

export interface NodeImagesDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly runtime: ContainerRuntime;
  readonly imageAccess: ImageAccess;
  /** Images that are used as volumes. */
  readonly volumeImages: CollectedImages;
  /** Whether a kept release or a pod of this node needs the image with this name. */
  readonly isKept: (name: string) => Promise<boolean>;
  /** Whether the namespaced image with this name is no longer needed. */
  readonly isExpired: (name: string) => Promise<boolean>;
  /** Default: the real disk. */
  readonly diskSpace?: typeof diskSpace;
}

/** The kubelet's intervals for updating the image list and for checking the disk. */
const LOOK_MS = 30_000;
const COLLECT_MS = 300_000;
/** The kubelet's --node-status-max-images, and its maximum number of names per image. */
const IMAGES_MAX = 50;
const NAMES_MAX = 5;

export class NodeImages {
  readonly #dependencies: NodeImagesDependencies;
  readonly #services: readonly CollectedImages[];
  readonly #seen = new Map<string, TrackedImage>();
  #collectAtMs: number;
  #timer: Timer | undefined;
  #refreshing: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(dependencies: NodeImagesDependencies) {
    const { runtime, clock, volumeImages } = dependencies;
    this.#dependencies = dependencies;
    const all = [runtime, ...(runtime.handlers?.values() ?? [])];
    this.#services = [...new Set([...all.flatMap(({ images }) => images ?? []), volumeImages])];
    this.#collectAtMs = clock.monotonicMs() + COLLECT_MS;
  }

  /** Images for the node's status, which the scheduler reads. The largest come first. */
  get list(): readonly ContainerImage[] {
    return [...this.#seen.values()]
      .map(({ image }) => image)
      .toSorted((one, other) => other.sizeBytes - one.sizeBytes)
      .slice(0, IMAGES_MAX)
      .map(({ tags, digests, sizeBytes }) => ({
        names: [...digests, ...tags].slice(0, NAMES_MAX),
        sizeBytes,
      }));
  }

  start(): void {
    if (this.#isClosed) return;
    this.#refreshing = this.#refreshOnce()
      .catch((error: unknown) => {
        const { logger } = this.#dependencies;
        logger.warn("images could not be looked at", { error: errorText(error) });
      })
      .then(() => {
        if (!this.#isClosed) {
          this.#timer = this.#dependencies.clock.schedule(LOOK_MS, () => this.start());
        }
      });
  }

  /** An add-on may list an image as kept only some time after it has arrived. */
  noteWanted(name: string): void {
    const usedAtMs = this.#dependencies.clock.wallMs();
    for (const [id, tracked] of this.#seen)
      if (tracked.image.digests.includes(name)) this.#seen.set(id, { ...tracked, usedAtMs });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    await this.#refreshing;
  }

  async #refreshOnce(): Promise<void> {
    const { clock, runtime, imageAccess } = this.#dependencies;
    const isDue = clock.monotonicMs() >= this.#collectAtMs;
    if (isDue) this.#collectAtMs = clock.monotonicMs() + COLLECT_MS;
    const used = new Set(
      (await runtime.listContainers()).flatMap(({ imageRef }) => imageRef ?? []),
    );
    const present = new Set<string>();
    for (const service of this.#services) {
      const listedAtMs = clock.wallMs();
      const images = await service.listImages();
      imageAccess.pruneRecords(service, images, listedAtMs);
      const nowMs = clock.wallMs();
      for (const image of images) {
        present.add(image.id);
        this.#recordImage(image, {
          isUsed: [image.id, ...image.digests].some((one) => used.has(one)),
          nowMs,
        });
      }
      if (isDue && images.length > 0) await this.#collectGarbage(service, images, nowMs);
    }
    for (const id of this.#seen.keys()) if (!present.has(id)) this.#seen.delete(id);
  }

  #recordImage(
    image: RuntimeImage,
    { isUsed, nowMs }: { readonly isUsed: boolean; readonly nowMs: number },
  ): void {
    const { firstSeenAtMs = nowMs, usedAtMs = 0, image: before } = this.#seen.get(image.id) ?? {};
    const hasNewName = before && image.digests.some((name) => !before.digests.includes(name));
    const lastUseMs = isUsed || hasNewName ? nowMs : usedAtMs;
    this.#seen.set(image.id, { image, firstSeenAtMs, usedAtMs: lastUseMs });
  }

  async #collectGarbage(
    service: CollectedImages,
    images: readonly RuntimeImage[],
    nowMs: number,
  ): Promise<void> {
    const { logger, isKept, diskSpace: readDisk = diskSpace } = this.#dependencies;
    const seen: TrackedImage[] = [];
    for (const image of images) {
      if (await mustKeepNamespacedImage(image, isKept)) continue;
      if (await this.#hasExpired(image, nowMs)) {
        logger.info("removing an image of an expired release", { image: image.digests[0] });
        await service.removeImage(image.id);
        this.#seen.delete(image.id);
      }
      const tracked = this.#seen.get(image.id);
      if (tracked) seen.push(tracked);
    }
    const room = await readDisk((await service.usage()).path);
    for (const { id, digests } of planImageGc(seen, { nowMs, room })) {
      logger.info("removing an image, since the disk fills", { image: digests[0] ?? id });
      await service.removeImage(id);
      this.#seen.delete(id);
    }
  }

  async #hasExpired({ id, digests }: RuntimeImage, nowMs: number): Promise<boolean> {
    for (const name of digests) if (!(await this.#dependencies.isExpired(name))) return false;
    // The image may have arrived again during those requests.
    const tracked = this.#seen.get(id);
    return tracked !== undefined && isIdleNamespacedImage(tracked, nowMs);
  }
}
