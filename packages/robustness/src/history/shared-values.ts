/** Stores and decodes each long value only once: a thousand watchers may receive the same megabyte. */
import { decodeUtf8 } from "@sagong/base";
import type { KeyValue } from "@sagong/kv/client";

/** Minimum size of shared values. Finding shorter ones costs more than decoding them again. */
const LONG_BYTES = 1_024;

interface KnownValue {
  readonly bytes: Uint8Array;
  readonly text: string;
}

export class SharedValues {
  /**
   * Values by revision. The history holds them anyway. A revision has one value, unless the store
   * returns two different values for it.
   */
  readonly #values = new Map<number, KnownValue[]>();

  /** Decodes the value, or returns the text that is already stored. */
  textOf({ value, modRevision }: KeyValue): string {
    if (value.length < LONG_BYTES) return decodeUtf8(value);
    const ofRevision = this.#values.get(modRevision);
    const known = ofRevision?.find(({ bytes }) => Buffer.compare(bytes, value) === 0);
    if (known) return known.text;
    const text = decodeUtf8(value);
    if (ofRevision) ofRevision.push({ bytes: value, text });
    else this.#values.set(modRevision, [{ bytes: value, text }]);
    return text;
  }
}
