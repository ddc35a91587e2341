/**
 * Recently written objects with their encoded bytes. The server sees each of its own writes again
 * in its watch of the store. If the key and bytes are the same, the object need not be decoded
 * again.
 */
import type { KubeObject } from "@sagong/api";
import { HighChurnMap } from "@sagong/base";

/**
 * Maximum number of objects. Watches usually take them within milliseconds. Objects of kinds
 * without a watch are dropped when newer ones arrive.
 */
const MAX_KEPT = 1_000;
/**
 * Maximum size per object. Larger objects are rare and are decoded again. For a kind without a
 * watch, they would pile up and use too much memory.
 */
const MAX_BYTES = 32 * 1024;

interface EncodedObject {
  readonly bytes: Uint8Array;
  readonly object: KubeObject;
}

export class OwnWriteCache {
  readonly #kept = new HighChurnMap<string, EncodedObject>();

  /** Remembers the object, which must be equal to the decoded bytes. */
  put(key: string, encoded: EncodedObject): void {
    this.#kept.delete(key);
    if (encoded.bytes.length > MAX_BYTES) return;
    this.#kept.set(key, encoded);
    if (this.#kept.size <= MAX_KEPT) return;
    for (const oldest of this.#kept.keys()) {
      this.#kept.delete(oldest);
      return;
    }
  }

  /**
   * Returns the object, or undefined if the bytes differ. It is returned only once; later callers
   * decode the bytes.
   */
  take(key: string, bytes: Uint8Array): KubeObject | undefined {
    const known = this.#kept.get(key);
    if (!known || Buffer.compare(known.bytes, bytes) !== 0) return undefined;
    this.#kept.delete(key);
    return known.object;
  }
}
