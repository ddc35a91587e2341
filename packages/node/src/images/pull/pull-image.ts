/**
 * Pulls an image from a registry into the store: resolves the name to a digest, chooses the
 * manifest for the platform, and downloads the missing blobs, several at a time. The name is stored
 * last, so that a name always leads to a complete image.
 */
import type { Clock, Random } from "@sagong/base";
import { neededBytesOf } from "@sagong/base";
import { diskSpace } from "@sagong/base/real";
import { type Digest, digestOf } from "../format/digest.js";
import {
  type ImageReference,
  parseImageReference,
  referenceText,
} from "../format/image-reference.js";
import {
  type Descriptor,
  type ImageManifest,
  MANIFEST_BYTES_MAX,
  parseManifest,
} from "../format/manifest.js";
import { choosePlatform, hostPlatform, isSamePlatform, type Platform } from "../format/platform.js";
import { ImageError } from "../image-error.js";
import { type DockerConfig, findCredentials } from "../registry-client/credentials.js";
import { HttpClient } from "../registry-client/http-client.js";
import { RegistryClient } from "../registry-client/registry-client.js";
import { endpointsOf, type RegistrySettings } from "../registry-client/registry-settings.js";
import type { Hold, ImageStore } from "../store/image-store.js";
import { downloadBlob } from "./download-blob.js";
import type { PullEvent } from "./pull-event.js";
import { retry, type RetryOptions } from "./retry.js";

export interface PullOptions {
  /** Default: the platform of this machine. */
  readonly platform?: Platform | undefined;
  readonly settings?: RegistrySettings;
  /** Pull secrets and the user's own Docker config, in the order in which they are tried. */
  readonly credentials?: readonly DockerConfig[];
  readonly onEvent?: (event: PullEvent) => void;
  readonly signal?: AbortSignal | undefined;
}

export interface PulledImage {
  /** The full name: docker.io/library/nginx:1.27. */
  readonly name: string;
  /**
   * Digest that identifies this image in the registry. If the image has an index, this is the
   * digest of the index.
   */
  readonly digest: Digest;
  /** The manifest for the platform. */
  readonly target: Descriptor;
}

interface Surroundings {
  readonly clock: Clock;
  readonly random: Random;
}

/** Number of parallel downloads, as in Docker. */
const DOWNLOADS_AT_ONCE = 3;

/**
 * Pulls an image. The registry itself is tried after its mirrors, and its `ImageError` is the one
 * that the caller gets.
 */
export async function pullImage(
  store: ImageStore,
  name: string,
  options: PullOptions,
  surroundings: Surroundings,
): Promise<PulledImage> {
  const reference = parseImageReference(name);
  const { settings = {}, credentials = [], signal, onEvent = () => undefined } = options;
  const http = new HttpClient();
  const hold = await store.hold();
  try {
    const endpoints = endpointsOf(reference.registry, settings);
    for (const [at, endpoint] of endpoints.entries()) {
      // A mirror gets only its own credentials, never those of the registry that it mirrors.
      const registry = endpoint.mirrorOf === undefined ? reference.registry : endpoint.host;
      const known = await findCredentials(credentials, { ...reference, registry });
      const client = new RegistryClient(endpoint, { http, credentials: known, signal });
      const retrying: RetryOptions = {
        ...surroundings,
        signal,
        onRetry: ({ message }, inMs) => onEvent({ kind: "retry", reason: message, inMs }),
      };
      const { platform = hostPlatform() } = options;
      const pull = new Pull({ store, hold, client, reference, platform, onEvent, retrying });
      try {
        return await pull.run();
      } catch (error) {
        const next = endpoints[at + 1];
        if (!(error instanceof ImageError) || !next || signal?.aborted) throw error;
        onEvent({ kind: "next", host: next.host, reason: error.message });
      }
    }
    throw new ImageError("unreachable", `No registry is known for ${name}`);
  } finally {
    await hold.release();
    http.close();
  }
}

interface PullParts {
  readonly store: ImageStore;
  readonly hold: Hold;
  readonly client: RegistryClient;
  readonly reference: ImageReference;
  readonly platform: Platform;
  readonly onEvent: (event: PullEvent) => void;
  readonly retrying: RetryOptions;
}

interface ResolvedImage {
  /** Digest of the name in the registry. It may belong to an index. */
  readonly digest: Digest;
  /** The manifest for the platform, and its bytes. */
  readonly manifest: ImageManifest;
  readonly bytes: Uint8Array;
  readonly platform?: Platform | undefined;
}

/** One pull from one registry. */
class Pull {
  readonly #store: ImageStore;
  readonly #hold: Hold;
  readonly #client: RegistryClient;
  readonly #reference: ImageReference;
  readonly #platform: Platform;
  readonly #onEvent: (event: PullEvent) => void;
  readonly #retrying: RetryOptions;

  constructor(parts: PullParts) {
    this.#store = parts.store;
    this.#hold = parts.hold;
    this.#client = parts.client;
    this.#reference = parts.reference;
    this.#platform = parts.platform;
    this.#onEvent = parts.onEvent;
    this.#retrying = parts.retrying;
  }

  async run(): Promise<PulledImage> {
    const { tag } = this.#reference;
    const name = referenceText(this.#reference);
    this.#onEvent({ kind: "resolving", name, host: this.#client.host });
    const { digest, manifest, bytes, platform } =
      (await this.#resolveInStore(name)) ?? (await this.#resolveInRegistry(name));
    if (manifest.config.size > MANIFEST_BYTES_MAX) {
      throw new ImageError(
        "refused",
        `The configuration of ${name} has ${manifest.config.size} bytes, expected at most ${MANIFEST_BYTES_MAX}`,
      );
    }
    await this.#fetchAll(name, digest, [manifest.config, ...manifest.layers]);
    const target = {
      mediaType: manifest.mediaType,
      digest: await this.#store.blobs.put(bytes),
      size: bytes.length,
      platform,
    };
    // Reports errors in the configuration before the image gets its name.
    const { config } = await this.#store.openImage(target, this.#platform, name);
    if (config.rootfs.diff_ids.length !== manifest.layers.length) {
      throw new ImageError(
        "damaged",
        `${name} has ${manifest.layers.length} layers, and ${config.rootfs.diff_ids.length} in its configuration`,
      );
    }
    const { registry, repository } = this.#reference;
    const byDigest = referenceText({ registry, repository, digest });
    const byTag = tag === undefined ? [] : [referenceText({ registry, repository, tag })];
    await this.#store.name([...byTag, byDigest], target);
    return { name: byTag[0] ?? byDigest, digest, target };
  }

  /**
   * Returns the stored manifest if the registry confirms its digest. Docker Hub limits the downloads
   * of manifests, and a pod with the pull policy Always pulls at each start.
   */
  async #resolveInStore(name: string): Promise<ResolvedImage | undefined> {
    const { registry, repository, tag, digest: wanted } = this.#reference;
    const isKnown = await this.#store.find(
      referenceText({ registry, repository, ...(wanted ? { digest: wanted } : { tag }) }),
    );
    if (!isKnown) return undefined;
    const digest = await retry(this.#retrying, () =>
      this.#client.manifestDigest(repository, wanted ?? tag ?? ""),
    );
    if (digest === undefined || (wanted !== undefined && digest !== wanted)) return undefined;
    const { target } =
      (await this.#store.find(referenceText({ registry, repository, digest }))) ?? {};
    // The store has no indexes, so only the registry knows the best manifest for another platform.
    if (!target || (target.platform && !isSamePlatform(target.platform, this.#platform)))
      return undefined;
    if (!(await this.#hold.claim([target.digest])).has(target.digest)) return undefined;
    try {
      const bytes = await this.#store.blobs.read(target.digest);
      const manifest = parseManifest(bytes, name);
      if (manifest.kind !== "manifest") return undefined;
      return { digest, manifest, bytes, platform: target.platform };
    } catch (error) {
      if (error instanceof ImageError) return undefined; // The download replaces a damaged file.
      throw error;
    }
  }

  async #resolveInRegistry(name: string): Promise<ResolvedImage> {
    const { tag, digest: wanted } = this.#reference;
    const first = await this.#manifest(wanted ?? tag ?? "");
    return { digest: digestOf(first, wanted), ...(await this.#forPlatform(first, name)) };
  }

  async #manifest(reference: string): Promise<Buffer> {
    const bytes = await retry(this.#retrying, () =>
      this.#client.manifest(this.#reference.repository, reference),
    );
    if (reference.includes(":") && digestOf(bytes, reference) !== reference) {
      throw new ImageError(
        "damaged",
        `${this.#client.host} gives ${digestOf(bytes, reference)} for ${reference}`,
      );
    }
    return bytes;
  }

  async #forPlatform(first: Buffer, name: string): Promise<Omit<ResolvedImage, "digest">> {
    const document = parseManifest(first, name);
    if (document.kind === "manifest") return { manifest: document, bytes: first };
    const { digest, platform } = choosePlatform(document.manifests, this.#platform, name);
    const bytes = await this.#manifest(digest);
    const manifest = parseManifest(bytes, name);
    if (manifest.kind === "manifest") return { manifest, bytes, platform };
    throw new ImageError("unsupported", `${name} leads from an index to another index`);
  }

  async #fetchAll(name: string, digest: Digest, all: readonly Descriptor[]): Promise<void> {
    // Empty layers often occur several times.
    const blobs = [...new Map(all.map((blob) => [blob.digest, blob])).values()];
    const here = await this.#hold.claim(blobs.map((blob) => blob.digest));
    const missing = blobs.filter((blob) => !here.has(blob.digest));
    await this.#checkRoom(name, missing);
    this.#onEvent({
      kind: "resolved",
      name,
      digest,
      blobs: blobs.map((blob) => ({
        digest: blob.digest,
        size: blob.size,
        receivedBytes: here.has(blob.digest) ? blob.size : 0,
      })),
    });
    const waiting = missing[Symbol.iterator]();
    const failed = new AbortController();
    const fetchNext = async (): Promise<void> => {
      for (const blob of waiting) {
        if (failed.signal.aborted) return;
        await downloadBlob(this.#store, blob, {
          ...this.#retrying,
          client: this.#client,
          repository: this.#reference.repository,
          onProgress: (receivedBytes) =>
            this.#onEvent({
              kind: "progress",
              digest: blob.digest,
              size: blob.size,
              receivedBytes,
            }),
        });
      }
    };
    const workers = Array.from({ length: DOWNLOADS_AT_ONCE }, () =>
      fetchNext().catch((error: unknown) => {
        failed.abort();
        throw error;
      }),
    );
    // Wait for all workers, so that none writes into the store after this function returns.
    const outcomes = await Promise.allSettled(workers);
    const failure = outcomes.find((outcome) => outcome.status === "rejected");
    if (failure) throw failure.reason;
  }

  async #checkRoom(name: string, missing: readonly Descriptor[]): Promise<void> {
    const bytes = missing.reduce((sum, { size }) => sum + size, 0);
    const room = await diskSpace(this.#store.dir);
    const free = Math.max(0, room.freeBytes - neededBytesOf(room));
    if (bytes <= free) return;
    throw new ImageError(
      "refused",
      `${name} needs ${bytes} bytes, and the disk of ${this.#store.dir} has ${free} to give`,
    );
  }
}
