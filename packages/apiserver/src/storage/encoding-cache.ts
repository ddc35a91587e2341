/**
 * Cache of encoded objects (JSON, protobuf), so that reads, lists and watch events do not encode
 * them again. If the cache is full, the oldest encodings are dropped.
 */

/** Estimated memory per encoding in addition to its bytes. */
const OVERHEAD_BYTES = 200;

export interface CachedEncoding {
  /** Undefined after the encoding was dropped. */
  bytes: Uint8Array | undefined;
}

export class EncodingCache {
  readonly #limitBytes: number;
  /** Encodings in the order of their creation, starting at index `#first`. */
  #forms: CachedEncoding[] = [];
  #first = 0;
  #bytes = 0;
  /** Number of encodings after `#first` that were dropped by `drop`. */
  #gaps = 0;

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes;
  }

  keep(bytes: Uint8Array): CachedEncoding {
    const form: CachedEncoding = { bytes };
    this.#forms.push(form);
    this.#bytes += bytes.length + OVERHEAD_BYTES;
    while (this.#bytes > this.#limitBytes && this.#first < this.#forms.length) this.#dropOldest();
    return form;
  }

  /** Size of all encodings, with their overhead. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Drops an encoding that nobody will request any more. */
  drop(form: CachedEncoding): void {
    if (!form.bytes) return;
    this.#evict(form, form.bytes);
    this.#gaps++;
    if (this.#gaps * 2 < this.#forms.length) return;
    this.#forms = this.#forms.filter(({ bytes }) => bytes !== undefined);
    this.#first = this.#gaps = 0;
  }

  #evict(form: CachedEncoding, { length }: Uint8Array): void {
    this.#bytes -= length + OVERHEAD_BYTES;
    form.bytes = undefined;
  }

  #dropOldest(): void {
    const form = this.#forms[this.#first++];
    if (form?.bytes) this.#evict(form, form.bytes);
    else this.#gaps--;
    if (this.#first * 2 < this.#forms.length) return;
    this.#forms = this.#forms.slice(this.#first);
    this.#first = 0;
  }
}
