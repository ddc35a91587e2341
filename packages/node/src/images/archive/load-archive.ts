/**
 * Loads archives of images into the store: OCI layouts (skopeo, buildah, `ctr image export`,
 * `docker save` since 25) and Docker's older format. The archive is read once from start to end, so
 * a pipe works. Every file that is named by a digest must match this digest.
 */
import { open } from "node:fs/promises";
import { posix } from "node:path";
import { limitJsonDepth } from "@sagong/base";
import { type Digest, isDigest } from "../format/digest.ts";
import { parseImageReference, referenceText } from "../format/image-reference.ts";
import {
  type Descriptor,
  MANIFEST_BYTES_MAX,
  OCI_CONFIG,
  OCI_LAYER,
  OCI_MANIFEST,
  parseManifest,
} from "../format/manifest.ts";
import { ImageError } from "../image-error.ts";
import type { ImageStore } from "../store/image-store.ts";
import { type NamedImage, namedImages } from "../store/name-index.ts";
import { readTar, type TarItem } from "../tar/read-tar.ts";
import { decompress } from "../unpack/decompress.ts";

export interface LoadOptions {
  /** Replaces the name in the archive. Only for archives with a single image. */
  readonly name?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** An entry of `manifest.json` in Docker's form. */
interface DockerEntry {
  readonly Config: string;
  readonly RepoTags?: readonly string[] | null;
  readonly Layers: readonly string[];
}

interface ArchiveContents {
  /** Maps each path in the archive to its blob in the store. */
  readonly files: ReadonlyMap<string, { readonly digest: Digest; readonly size: number }>;
  readonly documents: ReadonlyMap<string, Uint8Array>;
}

/** Documents that list the images. All other files are parts of images. */
const DOCUMENTS = ["index.json", "manifest.json"];
const IGNORED = ["oci-layout", "repositories"];

export async function loadArchive(
  store: ImageStore,
  archive: AsyncIterable<Uint8Array>,
  { name, signal }: LoadOptions = {},
): Promise<readonly NamedImage[]> {
  const hold = await store.createHold();
  try {
    const contents = await readContents(store, archive, signal);
    const images = await imagesIn(store, contents);
    const named = name === undefined ? images : renameSingleImage(images, name);
    if (named.length === 0)
      throw new ImageError("invalid", "The archive has no name for the image: set one with --name");
    for (const image of named) await requireComplete(store, image.target, image.name);
    for (const image of named) await store.name([image.name], image.target);
    return named;
  } finally {
    await hold.release();
  }
}

async function readContents(
  store: ImageStore,
  archive: AsyncIterable<Uint8Array>,
  signal: AbortSignal | undefined,
): Promise<ArchiveContents> {
  const files = new Map<string, { digest: Digest; size: number }>();
  const documents = new Map<string, Uint8Array>();
  for await (const item of readTar(decompress(archive))) {
    signal?.throwIfAborted();
    const { type, linkName, size } = item.entry;
    const path = posix.normalize(item.entry.name);
    if (type === "symlink" || type === "link") {
      // Docker's older archives store a repeated layer once, and link to it from other paths.
      const target = type === "link" ? linkName : posix.join(posix.dirname(path), linkName);
      const found = files.get(posix.normalize(target));
      if (found) files.set(path, found);
    } else if (type === "file" && DOCUMENTS.includes(path)) {
      documents.set(path, await readDocument(item));
    } else if (type === "file" && !IGNORED.includes(path)) {
      files.set(path, { digest: await storeFile(store, path, item), size });
    }
  }
  return { files, documents };
}

async function readDocument({ entry: { name, size }, content }: TarItem): Promise<Uint8Array> {
  if (size > MANIFEST_BYTES_MAX) {
    throw new ImageError(
      "refused",
      `${name} has ${size} bytes, expected at most ${MANIFEST_BYTES_MAX}`,
    );
  }
  const parts: Uint8Array[] = [];
  for await (const part of content) parts.push(part);
  return Buffer.concat(parts);
}

async function storeFile(
  store: ImageStore,
  path: string,
  { content, entry }: TarItem,
): Promise<Digest> {
  const [, algorithm, hex] = /^blobs\/([^/]+)\/([^/]+)$/.exec(path) ?? [];
  const digest = `${algorithm}:${hex}`;
  const expected = isDigest(digest) ? { digest, size: entry.size } : undefined;
  if (expected && (await store.blobs.claim(digest))) return digest;
  return (await store.blobs.putStream(content, expected)).digest;
}

async function imagesIn(
  store: ImageStore,
  { files, documents }: ArchiveContents,
): Promise<readonly NamedImage[]> {
  const index = documents.get("index.json");
  const docker = documents.get("manifest.json");
  if (index) {
    const images = namedImages(index, "index.json");
    // Some programs write only a tag, which is not a full name. Docker's document in the same
    // archive has the full name.
    const named = images
      .filter(({ name }) => /[/:]/.test(name))
      .map(({ name, target }) => ({ name: fullName(name), target }));
    if (named.length > 0) return named;
    if (!docker) return images.map((image) => ({ ...image, name: "" }));
  }
  if (!docker) {
    throw new ImageError(
      "invalid",
      "The archive has neither index.json nor manifest.json: it is not an image archive",
    );
  }
  const found: NamedImage[] = [];
  for (const entry of dockerEntries(docker)) {
    const target = await manifestOf(store, entry, files);
    for (const tag of entry.RepoTags?.length ? entry.RepoTags : [""])
      found.push({ name: tag && fullName(tag), target });
  }
  return found;
}

function dockerEntries(document: Uint8Array): readonly DockerEntry[] {
  const entries: unknown = JSON.parse(limitJsonDepth(Buffer.from(document).toString("utf8")));
  const isEntry = (entry: Partial<DockerEntry> | null): boolean =>
    typeof entry?.Config === "string" && Array.isArray(entry.Layers);
  if (Array.isArray(entries) && entries.every(isEntry)) return entries as DockerEntry[];
  throw new ImageError("damaged", "manifest.json of the archive is not as docker save writes it");
}

/** Creates and stores a manifest: Docker's older archives only have a configuration and layers. */
async function manifestOf(
  store: ImageStore,
  { Config, Layers }: DockerEntry,
  files: ArchiveContents["files"],
): Promise<Descriptor> {
  const part = (path: string): { digest: Digest; size: number } => {
    const found = files.get(posix.normalize(path));
    if (found) return found;
    throw new ImageError(
      "damaged",
      `The archive has no ${JSON.stringify(path)}, which its manifest.json names`,
    );
  };
  const layers: Descriptor[] = [];
  for (const path of Layers) {
    const { digest, size } = part(path);
    const isPacked = await isGzip(store.blobs.path(digest));
    layers.push({ mediaType: isPacked ? `${OCI_LAYER}+gzip` : OCI_LAYER, digest, size });
  }
  const config = { mediaType: OCI_CONFIG, ...part(Config) };
  return store.blobs.putJson(OCI_MANIFEST, {
    schemaVersion: 2,
    mediaType: OCI_MANIFEST,
    config,
    layers,
  });
}

async function isGzip(path: string): Promise<boolean> {
  const file = await open(path);
  try {
    const { buffer } = await file.read(Buffer.alloc(2), 0, 2, 0);
    return buffer.readUInt16BE() === 0x1f8b;
  } finally {
    await file.close();
  }
}

function fullName(name: string): string {
  return referenceText(parseImageReference(name));
}

function renameSingleImage(images: readonly NamedImage[], name: string): readonly NamedImage[] {
  const targets = new Map(images.map(({ target }) => [target.digest, target]));
  const [target] = targets.values();
  if (target && targets.size === 1) return [{ name: fullName(name), target }];
  throw new ImageError(
    "invalid",
    `The archive has ${targets.size} images, but only one can have the name ${name}`,
  );
}

/**
 * Throws if parts of the image are missing, because a name must lead to a complete image. For an
 * index, one complete platform is enough.
 */
async function requireComplete(store: ImageStore, target: Descriptor, name: string): Promise<void> {
  if (name === "")
    throw new ImageError("invalid", "The archive has no name for the image: set one with --name");
  const document = parseManifest(await store.blobs.read(target.digest), name);
  if (document.kind === "manifest") {
    for (const { digest } of [document.config, ...document.layers]) {
      if (!(await store.blobs.find(digest)))
        throw new ImageError("damaged", `${name} is incomplete: ${digest} is missing`);
    }
    return;
  }
  let whole = 0;
  for (const one of document.manifests) {
    if (!(await store.blobs.find(one.digest))) continue;
    await requireComplete(store, one, name);
    whole++;
  }
  if (whole === 0)
    throw new ImageError("damaged", `${name} is incomplete: all of its platforms are missing`);
}
