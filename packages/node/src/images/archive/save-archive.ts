/**
 * Writes images as an archive that docker, podman, skopeo, ctr and `loadArchive` can load: an OCI
 * layout that also contains Docker's `manifest.json`.
 */
import type { Digest } from "../format/digest.ts";
import { familiarName } from "../format/image-reference.ts";
import { type ImageManifest, parseManifest } from "../format/manifest.ts";
import type { ImageStore } from "../store/image-store.ts";
import { indexDocument, type NamedImage } from "../store/name-index.ts";
import { TAR_END, tarHeader, tarPadding } from "../tar/write-tar.ts";

export async function* saveArchive(
  store: ImageStore,
  images: readonly NamedImage[],
): AsyncGenerator<Uint8Array, void, undefined> {
  const digests = new Set<Digest>();
  const manifests = new Map<NamedImage, ImageManifest>();
  for (const image of images) {
    for (const digest of await store.contentOf(image.target)) digests.add(digest);
    const document = parseManifest(await store.blobs.read(image.target.digest), image.name);
    // Docker's document does not support platforms. Clients that need them read the OCI index.
    if (document.kind === "manifest") manifests.set(image, document);
  }
  yield* tarFileEntry("oci-layout", Buffer.from('{"imageLayoutVersion":"1.0.0"}'));
  for (const digest of [...digests].toSorted()) {
    const blob = await store.blobs.find(digest);
    if (!blob) continue; // This platform was not pulled.
    yield tarHeader({ name: pathOf(digest), type: "file", size: blob.size });
    yield* store.blobs.stream(digest) as AsyncIterable<Uint8Array>;
    yield tarPadding(blob.size);
  }
  yield* tarFileEntry("index.json", Buffer.from(JSON.stringify(indexDocument(images))));
  const docker = [...manifests].map(([{ name }, { config, layers }]) => ({
    Config: pathOf(config.digest),
    RepoTags: name.includes("@") ? [] : [familiarName(name)],
    Layers: layers.map(({ digest }) => pathOf(digest)),
  }));
  yield* tarFileEntry("manifest.json", Buffer.from(JSON.stringify(docker)));
  yield TAR_END;
}

function pathOf(digest: Digest): string {
  return `blobs/${digest.replace(":", "/")}`;
}

function* tarFileEntry(name: string, bytes: Buffer): Generator<Uint8Array, void, undefined> {
  yield tarHeader({ name, type: "file", size: bytes.length });
  yield bytes;
  yield tarPadding(bytes.length);
}
