import type { KubeObject } from "@sagong/api";
import type { CachedEncoding, EncodingCache } from "./encoding-cache.js";
import type { StorageEntry } from "./storage.js";

/**
 * One version of an object in its stored form. The version is in the metadata, where clients expect
 * it. Also caches the object's encodings for clients.
 */
export class CachedObject implements StorageEntry {
  readonly object: KubeObject;
  readonly version: number;
  /** Size in the store. 0 if it is unknown. */
  readonly bytes: number;
  #encodingCache: EncodingCache | undefined;
  #encodings: Map<string, CachedEncoding> | undefined;
  #wasRequested = false;

  /** Without `forms`, no encodings are cached. Omit it for an object that is sent only once. */
  constructor({ object, version, bytes = 0 }: StorageEntry, forms?: EncodingCache) {
    this.object = withResourceVersion({ object, version }).object;
    this.version = version;
    this.bytes = bytes;
    this.#encodingCache = forms;
  }

  /**
   * Returns the encoding with this name. `make` must always produce the same bytes. An encoding is
   * cached from its second request on, because most objects are requested only once. Caching all of
   * them would triple the time of V8's young-generation collections, which stop all other work.
   */
  encodeCached(name: string, make: (object: KubeObject) => Uint8Array): Uint8Array {
    const known = this.#encodings?.get(name)?.bytes;
    if (known) return known;
    const wasAsked = this.#wasRequested;
    this.#wasRequested = true;
    const bytes = make(this.object);
    if (this.#encodingCache && wasAsked) {
      this.#encodings ??= new Map();
      this.#encodings.set(name, this.#encodingCache.keep(bytes));
    }
    return bytes;
  }

  /** Drops the encodings of an outdated version, and stops caching new ones for this version. */
  release(): void {
    for (const form of this.#encodings?.values() ?? []) this.#encodingCache?.drop(form);
    this.#encodings = undefined;
    this.#encodingCache = undefined;
  }
}

/** The object with its version in its metadata. */
export function withResourceVersion({ object, version }: StorageEntry): StorageEntry {
  return {
    version,
    object: { ...object, metadata: { ...object.metadata, resourceVersion: String(version) } },
  };
}
