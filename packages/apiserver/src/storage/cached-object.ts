/**
 * One version of an object in its stored form. The version is in the metadata, where clients expect
 * it. Also caches the object's encodings for clients. The object is decoded, packed, or both.
 */
import type { KubeObject } from "@sagong/api";
import { readJson } from "@sagong/api/codec";
import { decodeUtf8 } from "@sagong/base";
import type { CachedEncoding, EncodingCache } from "./encoding-cache.ts";
import type { Field, ObjectPacker, PackedObject } from "./object-packer.ts";
import { readArenaValue } from "./slab-arena.ts";
import type { StorageEntry } from "./storage.ts";

export class CachedObject implements StorageEntry {
  readonly version: number;
  /** Size in the store. 0 if it is unknown. */
  readonly bytes: number;
  #decoded: KubeObject | undefined;
  #packed: PackedObject | undefined;
  #packer: ObjectPacker | undefined;
  #encodingCache: EncodingCache | undefined;
  #encodings: Map<string, CachedEncoding> | undefined;
  #wasRequested = false;

  /** Without `forms`, no encodings are cached. Omit it for an object that is sent only once. */
  constructor(
    { object, version, bytes = 0 }: StorageEntry,
    forms?: EncodingCache,
    packer?: ObjectPacker,
  ) {
    this.#decoded = withResourceVersion({ object, version }).object;
    this.version = version;
    this.bytes = bytes;
    this.#encodingCache = forms;
    this.#packer = packer;
    packer?.addDecoded(this);
  }

  /** The object, which then stays decoded for a while. To read many objects, use `readOnce`. */
  get object(): KubeObject {
    if (this.#decoded) return this.#decoded;
    const object = this.readOnce();
    this.#decoded = object;
    this.#packer?.addDecoded(this);
    return object;
  }

  /** The object, if it needs no decoding. */
  get decoded(): KubeObject | undefined {
    return this.#decoded;
  }

  get labels(): KubeObject["metadata"]["labels"] {
    return (this.#decoded?.metadata ?? this.#packed)?.labels;
  }

  /** Returns the object, and does not displace other decoded objects. */
  readOnce(): KubeObject {
    if (this.#decoded) return this.#decoded;
    if (!this.#packed) throw new Error(`Version ${this.version} is neither decoded nor packed`);
    return readJson(decodeUtf8(readArenaValue(this.#packed.json))) as KubeObject; // Written by the packer.
  }

  readField(field: Field): string {
    const kept = this.#packed && this.#packer?.readField(this.#packed, field);
    return kept ?? field.read(this.readOnce());
  }

  /** The object's JSON without `kind` and `apiVersion`, if it needs no encoding. */
  readPackedJson(): Uint8Array | undefined {
    return this.#packed && !this.#packed.hasType ? readArenaValue(this.#packed.json) : undefined;
  }

  /** Drops the decoded object. Called by the packer. */
  pack(): void {
    this.#packed ??= this.#packer?.pack(this.readOnce());
    if (this.#packed) this.#decoded = undefined;
  }

  /**
   * Returns the encoding with this name. `make` must always produce the same bytes. An encoding is
   * cached from its second request on, because most objects are requested only once. Caching all of
   * them would triple the time of V8's young-generation collections, which stop all other work.
   */
  encodeCached(name: string, make: () => Uint8Array): Uint8Array {
    const known = this.#encodings?.get(name)?.bytes;
    if (known) return known;
    const wasAsked = this.#wasRequested;
    this.#wasRequested = true;
    const bytes = make();
    if (this.#encodingCache && wasAsked) {
      this.#encodings ??= new Map();
      this.#encodings.set(name, this.#encodingCache.keep(bytes));
    }
    return bytes;
  }

  /** Removes an outdated version from all caches. It stays readable. */
  release(): void {
    this.#packer?.remove(this, this.#packed);
    this.#packer = undefined;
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
