/**
 * Pulls an image from a registry into the store: resolves the name to a digest, chooses the
 * manifest for the platform, and downloads the missing blobs, several at a time. The name is stored
 * last, so that a name always leads to a complete image.
 */
import { NAMESPACED_IMAGES_HOST } from "@sagong/api/extensions";
import type { Clock, Random } from "@sagong/base";
import { type Digest, digestOf } from "../format/digest.ts";
import {
  type ImageReference,
  parseImageReference,
  referenceText,
  storedName,
} from "../format/image-reference.ts";
import {
  type Descriptor,
  type ImageManifest,
  MANIFEST_BYTES_MAX,
  parseManifest,
  referencesOf,
} from "../format/manifest.ts";
import { choosePlatform, hostPlatform, isSamePlatform, type Platform } from "../format/platform.ts";
import { ImageError } from "../image-error.ts";
import type { DockerConfig } from "../registry-client/credentials.ts";
import { HttpClient } from "../registry-client/http-client.ts";
import { RegistryClient } from "../registry-client/registry-client.ts";
import { endpointsOf, type RegistrySettings } from "../registry-client/registry-settings.ts";
import type { ContentHold, ImageStore } from "../store/image-store.ts";
import { requireSpace } from "../store/require-space.ts";
import { downloadBlob } from "./download-blob.ts";
import type { ImageSource } from "./image-source.ts";
import type { PullEvent } from "./pull-event.ts";
import { retry, type RetryOptions } from "./retry.ts";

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

interface PullDependencies {
  readonly clock: Clock;
  readonly random: Random;
}

/** Number of parallel downloads, as in Docker. */
const DOWNLOADS_AT_ONCE = 3;

/**
 * Pulls an image. Tries the mirrors first, then the registry itself. If all fail, rejects with the
 * registry's `ImageError`.
 */
export async function pullImage(
  store: ImageStore,
  name: string,
  options: PullOptions,
  surroundings: PullDependencies,
): Promise<PulledImage> {
  const reference = parseImageReference(name);
  if (reference.registry === NAMESPACED_IMAGES_HOST) {
    throw new ImageError(
      "not-found",
      `No registry has ${name}: such images are sent to nodes, for containers only`,
    );
  }
  const { settings = {}, credentials: configs = [], signal, onEvent = () => undefined } = options;
  const http = new HttpClient();
  const hold = await store.createHold();
  try {
    const endpoints = endpointsOf(reference.registry, settings);
    for (const [at, endpoint] of endpoints.entries()) {
      const client = await RegistryClient.forImage(endpoint, reference, { http, configs, signal });
      const retrying: RetryOptions = {
        ...surroundings,
        signal,
        onRetry: ({ message }, inMs) => onEvent({ kind: "retry", reason: message, inMs }),
      };
      const { platform = hostPlatform() } = options;
      try {
        return await pullFrom({ store, hold, client, reference, platform, onEvent, retrying });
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

/** Pulls an image for this machine's platform from the given source, instead of from its registry. */
export async function pullFromSource(
  store: ImageStore,
  name: string,
  { source, signal }: { readonly source: ImageSource; readonly signal: AbortSignal },
  { clock, random }: PullDependencies,
): Promise<PulledImage> {
  const reference = parseImageReference(name);
  const hold = await store.createHold();
  try {
    return await pullFrom({
      store,
      hold,
      client: source,
      reference,
      platform: hostPlatform(),
      onEvent: () => undefined,
      retrying: { clock, random, signal, onRetry: () => undefined },
    });
  } finally {
    await hold.release();
  }
}

/** One pull from one source. */
interface PullContext {
  readonly store: ImageStore;
  readonly hold: ContentHold;
  readonly client: ImageSource;
  readonly reference: ImageReference;
  readonly platform: Platform;
  readonly onEvent: (event: PullEvent) => void;
  readonly retrying: RetryOptions;
}

interface ResolvedImage {
  /** Digest that the registry has for the name. It may be the digest of an index. */
  readonly digest: Digest;
  /** The manifest for the platform, and its bytes. */
  readonly manifest: ImageManifest;
  readonly bytes: Uint8Array;
  readonly platform?: Platform | undefined;
}

async function pullFrom(pull: PullContext): Promise<PulledImage> {
  const { store, client, reference, onEvent } = pull;
  const name = referenceText(reference);
  onEvent({ kind: "resolving", name, host: client.host });
  const { digest, manifest, bytes, platform } =
    (await resolveInStore(pull, name)) ?? (await resolveInRegistry(pull, name));
  if (manifest.config.size > MANIFEST_BYTES_MAX) {
    throw new ImageError(
      "refused",
      `The configuration of ${name} has ${manifest.config.size} bytes, expected at most ${MANIFEST_BYTES_MAX}`,
    );
  }
  await downloadAll(pull, { name, digest }, referencesOf(manifest));
  const target = {
    mediaType: manifest.mediaType,
    digest: await store.blobs.put(bytes),
    size: bytes.length,
    platform,
  };
  // Reports errors in the configuration before the image gets its name.
  const { config } = await store.openImage(target, pull.platform, name);
  if (config.rootfs.diff_ids.length !== manifest.layers.length) {
    throw new ImageError(
      "damaged",
      `${name} has ${manifest.layers.length} layers, and ${config.rootfs.diff_ids.length} in its configuration`,
    );
  }
  const { registry, repository, tag } = reference;
  const byDigest = referenceText({ registry, repository, digest });
  const byTag = tag === undefined ? [] : [referenceText({ registry, repository, tag })];
  await store.name([...byTag, byDigest], target);
  return { name: byTag[0] ?? byDigest, digest, target };
}

/**
 * Returns the stored manifest if the registry confirms its digest. Docker Hub limits the downloads
 * of manifests, and a pod with the pull policy Always pulls at each start.
 */
async function resolveInStore(pull: PullContext, name: string): Promise<ResolvedImage | undefined> {
  const { store, hold, client, reference, platform, retrying } = pull;
  const { registry, repository, tag, digest: wanted } = reference;
  if (!(await store.find(storedName(reference)))) return undefined;
  const digest = await retry(retrying, () =>
    client.fetchManifestDigest(repository, wanted ?? tag ?? ""),
  );
  if (digest === undefined || (wanted !== undefined && digest !== wanted)) return undefined;
  const { target } = (await store.find(referenceText({ registry, repository, digest }))) ?? {};
  // The store has no indexes, so only the registry knows the best manifest for another platform.
  if (!target || (target.platform && !isSamePlatform(target.platform, platform))) return undefined;
  if (!(await hold.claim([target.digest])).has(target.digest)) return undefined;
  try {
    const bytes = await store.blobs.read(target.digest);
    const manifest = parseManifest(bytes, name);
    if (manifest.kind !== "manifest") return undefined;
    return { digest, manifest, bytes, platform: target.platform };
  } catch (error) {
    if (error instanceof ImageError) return undefined; // The download replaces a damaged file.
    throw error;
  }
}

async function resolveInRegistry(pull: PullContext, name: string): Promise<ResolvedImage> {
  const { tag, digest: wanted } = pull.reference;
  const first = await fetchManifest(pull, wanted ?? tag ?? "");
  const digest = digestOf(first, wanted);
  const document = parseManifest(first, name);
  if (document.kind === "manifest") return { digest, manifest: document, bytes: first };
  const chosen = choosePlatform(document.manifests, pull.platform, name);
  const bytes = await fetchManifest(pull, chosen.digest);
  const manifest = parseManifest(bytes, name);
  if (manifest.kind === "manifest") return { digest, manifest, bytes, platform: chosen.platform };
  throw new ImageError("unsupported", `${name} leads from an index to another index`);
}

/** `wanted` is a tag or a digest. */
async function fetchManifest(pull: PullContext, wanted: string): Promise<Buffer> {
  const { client, reference, retrying } = pull;
  const bytes = await retry(retrying, () => client.fetchManifest(reference.repository, wanted));
  if (!wanted.includes(":") || digestOf(bytes, wanted) === wanted) return bytes;
  throw new ImageError("damaged", `${client.host} gives ${digestOf(bytes, wanted)} for ${wanted}`);
}

async function downloadAll(
  { store, hold, client, reference, onEvent, retrying }: PullContext,
  image: Pick<PulledImage, "name" | "digest">,
  all: readonly Descriptor[],
): Promise<void> {
  // Empty layers often occur several times.
  const blobs = [...new Map(all.map((blob) => [blob.digest, blob])).values()];
  const stored = await hold.claim(blobs.map(({ digest }) => digest));
  const missing = blobs.filter(({ digest }) => !stored.has(digest));
  const missingBytes = missing.reduce((sum, { size }) => sum + size, 0);
  await requireSpace(store.dir, image.name, missingBytes);
  const progress = blobs.map(({ digest, size }) => ({
    digest,
    size,
    receivedBytes: stored.has(digest) ? size : 0,
  }));
  onEvent({ kind: "resolved", ...image, blobs: progress });
  const waiting = missing[Symbol.iterator]();
  const failed = new AbortController();
  const fetchNext = async (): Promise<void> => {
    for (const blob of waiting) {
      if (failed.signal.aborted) return;
      const { digest, size } = blob;
      await downloadBlob(store, blob, {
        ...retrying,
        client,
        repository: reference.repository,
        onProgress: (receivedBytes) => onEvent({ kind: "progress", digest, size, receivedBytes }),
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
