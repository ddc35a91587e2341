/**
 * The images that `sagong deploy` sends to this node, or that the node fetches from other nodes.
 * They are in the machine's image store, under names of the form sagong.alt/NAMESPACE/NAME@DIGEST.
 *
 * I1. Only `commit`, which needs an administrator, creates a name. `fetch` only copies a name that
 *     another node has. So a pod cannot get another namespace's image by its digest.
 * I2. `read` gives only the blobs of a sent image, and none of the machine's other images.
 */
import type { Readable } from "node:stream";
import { ifFound, NAMESPACES } from "@sagong/api";
import { parseNamespacedImage } from "@sagong/api/extensions";
import type { Namespace } from "@sagong/api/gen/core-v1";
import type { Clock, Random } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { NodeClient } from "@sagong/client/agent";
import {
  type ImageSource,
  type LocalImages,
  NoConnectionError,
  pullFromSource,
  requireSpace,
} from "@sagong/node/for-add-ons";
import { hostPlatform, ImageError, type ImageStore, platformText } from "@sagong/node/images";
import type { ContainerRuntime } from "@sagong/node/runtime";
import {
  isExpiredImage,
  isKeptImage,
  type MissingBlob,
  type SentBlob,
  type SentImageCause,
} from "../annotations/index.ts";
import { failureText, SentImageError } from "./failure-text.ts";
import { findHolders } from "./find-holders.ts";
import { type BlobUpload, receiveBlob } from "./receive-blob.ts";

export interface SentImagesDependencies {
  readonly client: ObjectClient;
  readonly runtime: Pick<ContainerRuntime, "images" | "handlers">;
  readonly clock: Clock;
  readonly random: Random;
  /** Stops all downloads. The next agent resumes them. */
  readonly signal: AbortSignal;
  /** Returns this node's current client certificate, for requests to other nodes. */
  readonly readNodeClient: () => NodeClient;
  /** Called when a sender or a pod asks for an image, which the node may have already. */
  readonly onImageWanted: (image: string) => void;
}

interface RunningUpload {
  readonly image: string;
  readonly body: Readable;
  readonly ended: Promise<void>;
}

const NO_STORE = `This node cannot take images without a registry, because it runs containers with containerd or CRI-O, or as host processes. Push the image to a registry, and use that name`;

export class SentImages {
  readonly #nodeName: string;
  readonly #dependencies: SentImagesDependencies;
  readonly #uploads = new Set<RunningUpload>();

  constructor(nodeName: string, dependencies: SentImagesDependencies) {
    this.#nodeName = nodeName;
    this.#dependencies = dependencies;
  }

  /** Returns the blobs that the node lacks. Rejects if the disk has no room for them. */
  async findMissing(image: string, blobs: readonly SentBlob[]): Promise<readonly MissingBlob[]> {
    this.#dependencies.onImageWanted(image);
    const store = await this.#local.openStore();
    await this.#endUploads(image);
    const missing: MissingBlob[] = [];
    for (const { digest, size } of blobs) {
      if (await store.blobs.claim(digest)) continue;
      const left = await store.blobs.resumableBytes(digest);
      missing.push({ digest, size, offset: left > size ? 0 : left });
    }
    // Each layer is stored twice: as it was sent, and unpacked.
    const bytes = missing.reduce((sum, { size, offset }) => sum + 2 * size - offset, 0);
    await requireSpace(store.dir, image, bytes);
    return missing;
  }

  async write(image: string, upload: BlobUpload): Promise<void> {
    const ended = receiveBlob(await this.#local.openStore(), upload, this.#dependencies.clock);
    const running = { image, body: upload.body, ended };
    this.#uploads.add(running);
    await ended.finally(() => this.#uploads.delete(running));
  }

  /** Names an image whose blobs were written. Rejects with `not-found` if one is missing. */
  async commit(image: string): Promise<void> {
    const store = await this.#local.openStore();
    await this.#pull(store, image, {
      host: `Node ${this.#nodeName}`,
      fetchManifest: async (_repository, digest) => Buffer.from(await store.blobs.read(digest)),
      fetchManifestDigest: () => Promise.resolve(undefined),
      fetchBlob: (_repository, digest) =>
        Promise.reject(new ImageError("not-found", `${digest} was not sent`)),
    });
  }

  /** Makes the image ready for containers. Asks the other nodes if this node does not have it. */
  async fetch(image: string): Promise<void> {
    this.#dependencies.onImageWanted(image);
    const local = this.#local;
    const store = await local.openStore();
    if (!(await store.find(image))) await this.#pullFromNodes(store, image);
    await requireOwnPlatform(store, image);
    await local.unpack(image);
  }

  /** Rejects with `not-found` unless the node has the image and the blob is a part of it. */
  async read(image: string, digest: string, offset: number): Promise<Readable> {
    const store = await this.#local.openStore();
    const { target } = (await store.find(image)) ?? {};
    const isPart = target !== undefined && (await store.contentOf(target)).has(digest);
    if (isPart && (await store.blobs.find(digest)))
      return store.blobs.stream(digest, { start: offset });
    throw new ImageError("not-found", `This node has no ${digest} of ${image}`);
  }

  /** Whether a kept release needs the image. False for other images, and if the namespace is gone. */
  isKept(image: string): Promise<boolean> {
    return this.#askNamespace(image, isKeptImage);
  }

  /** Whether the image may go before the disk fills. False in the same cases as `isKept`. */
  isExpired(image: string): Promise<boolean> {
    return this.#askNamespace(image, isExpiredImage);
  }

  async #askNamespace(
    image: string,
    question: (digest: string, namespace: Namespace) => boolean,
  ): Promise<boolean> {
    const sent = parseNamespacedImage(image);
    if (!sent) return false;
    const { client, signal } = this.#dependencies;
    const namespace = await ifFound(client.get(NAMESPACES, { name: sent.namespace }, { signal }));
    return namespace !== undefined && question(sent.digest, namespace);
  }

  get #local(): LocalImages {
    const { runtime } = this.#dependencies;
    const handlers = [runtime, ...(runtime.handlers?.values() ?? [])];
    const [local] = handlers.flatMap(({ images }) => images?.local ?? []);
    if (local) return local;
    throw new SentImageError("unsupported", "NeedsRegistry", NO_STORE);
  }

  /**
   * A sender that asks again has given up its uploads, although their connections may still look
   * open from here. Ending them lets the next upload resume their files.
   */
  async #endUploads(image: string): Promise<void> {
    const stale = [...this.#uploads].filter((one) => one.image === image);
    for (const { body } of stale) body.destroy(new Error("a new upload replaces it"));
    await Promise.allSettled(stale.map(({ ended }) => ended)); // `write` reports their errors.
  }

  async #pullFromNodes(store: ImageStore, image: string): Promise<void> {
    const failures: string[] = [];
    let cause: SentImageCause = "NoHolder";
    const search = { ...this.#dependencies, self: this.#nodeName };
    for await (const answer of findHolders(image, search)) {
      try {
        if ("error" in answer) throw answer.error;
        return await this.#pull(store, image, answer.source);
      } catch (error) {
        // Another node does not help if the trouble is on this one.
        if (!(error instanceof ImageError) || error.reason === "refused") throw error;
        if (error instanceof NoConnectionError) cause = "NoAnsweringHolder";
        failures.push(failureText(error));
      }
    }
    const reasons =
      failures.length === 0 ? "there is no other node" : failures.toSorted().join("; ");
    throw new SentImageError("not-found", cause, `No node can provide the image: ${reasons}`);
  }

  async #pull(store: ImageStore, image: string, source: ImageSource): Promise<void> {
    const { signal } = this.#dependencies;
    await pullFromSource(store, image, { source, signal }, this.#dependencies);
  }
}

async function requireOwnPlatform(store: ImageStore, image: string): Promise<void> {
  const own = hostPlatform();
  const found = await store.find(image);
  if (!found) throw new ImageError("not-found", `${image} was removed while it was fetched`);
  const { config } = await store.openImage(found.target, own, image);
  const { os = own.os, architecture = own.architecture } = config;
  if (os === own.os && architecture === own.architecture) return;
  throw new SentImageError(
    "refused",
    "WrongPlatform",
    `The image is made for ${os}/${architecture}, but this node has ${platformText(own)}`,
  );
}
