/**
 * A registry's manifests and tags, kept in an image store. Each manifest is stored as
 * `repository@digest`, and also as `repository:tag` for each tag. Blobs are shared by all
 * repositories.
 */
import { type Digest, digestOf, isDigest } from "../format/digest.ts";
import { isTag } from "../format/image-reference.ts";
import { type Descriptor, parseManifest, referencesOf } from "../format/manifest.ts";
import type { ImageStore } from "../store/image-store.ts";
import { mapImageErrors, RegistryError } from "./registry-error.ts";

export class RegistryStore {
  readonly #store: ImageStore;

  constructor(store: ImageStore) {
    this.#store = store;
  }

  /** Finds a manifest by tag or digest. */
  async findManifest(repository: string, reference: string): Promise<Descriptor> {
    const name = nameOf(repository, reference);
    const found = await this.#store.find(name);
    if (found) return found.target;
    throw new RegistryError(404, "MANIFEST_UNKNOWN", `There is no ${name}`);
  }

  /** Stores a manifest. All blobs and manifests that it refers to must have been pushed before. */
  async putManifest(
    repository: string,
    reference: string,
    bytes: Uint8Array,
    mediaType: string | undefined,
  ): Promise<Digest> {
    const isByDigest = reference.includes(":");
    const digest = digestOf(bytes, isByDigest ? reference : undefined);
    if (isByDigest && digest !== reference) {
      throw new RegistryError(
        400,
        "DIGEST_INVALID",
        `The manifest has digest ${digest}, not ${reference}`,
      );
    }
    const document = await mapImageErrors("MANIFEST_INVALID", () =>
      parseManifest(bytes, "the manifest"),
    );
    for (const part of referencesOf(document)) {
      const blob = await this.#store.blobs.find(part.digest);
      if (blob?.size !== part.size) {
        throw new RegistryError(
          404,
          "MANIFEST_BLOB_UNKNOWN",
          `${part.digest} with ${part.size} bytes was not pushed`,
        );
      }
    }
    if (digestOf(bytes) === digest) await this.#store.blobs.put(bytes);
    else throw new RegistryError(400, "DIGEST_INVALID", "Manifests go by SHA-256 here");
    const target = { mediaType: mediaType ?? document.mediaType, digest, size: bytes.length };
    const byDigest = `${repository}@${digest}`;
    await this.#store.name(
      isByDigest ? [byDigest] : [byDigest, nameOf(repository, reference)],
      target,
    );
    return digest;
  }

  /**
   * Removes a tag, or, if given a digest, the manifest with all its tags. Disk space is freed at
   * the next start.
   */
  async removeManifest(repository: string, reference: string): Promise<void> {
    const { digest } = await this.findManifest(repository, reference);
    const images = await this.#store.list();
    const names = images
      .filter(({ name, target }) => target.digest === digest && repositoryOf(name) === repository)
      .map(({ name }) => name);
    await this.#store.removeNames(
      reference.includes(":") ? names : [nameOf(repository, reference)],
    );
  }

  async repositories(): Promise<readonly string[]> {
    const names = (await this.#store.list()).map(({ name }) => repositoryOf(name));
    return [...new Set(names)].toSorted();
  }

  async tags(repository: string): Promise<readonly string[]> {
    const names = (await this.#store.list())
      .map(({ name }) => name)
      .filter((name) => repositoryOf(name) === repository);
    if (names.length === 0)
      throw new RegistryError(404, "NAME_UNKNOWN", `There is no ${repository}`);
    const tagged = names.filter((name) => !name.includes("@"));
    return tagged.map((name) => name.slice(repository.length + 1)).toSorted();
  }
}

function nameOf(repository: string, reference: string): string {
  if (isTag(reference)) return `${repository}:${reference}`;
  if (isDigest(reference)) return `${repository}@${reference}`;
  const message = `${JSON.stringify(reference)} is neither a tag nor a digest`;
  throw new RegistryError(400, "MANIFEST_INVALID", message);
}

/**
 * Returns the part before the first `:` or `@`. A repository name cannot contain these characters.
 */
function repositoryOf(name: string): string {
  return name.split(/[:@]/, 1)[0] ?? "";
}
