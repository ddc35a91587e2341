/**
 * Searches and decodes a leaf (leaf-format.ts). The leaf's checksum has been verified, so all
 * offsets in it are in range.
 */
import { toBinaryString } from "../binary-string.ts";
import type { Revision } from "../revision.ts";
import { readU32 } from "../version-block.ts";
import type { EntryFields, IndexEntry, KeyTotals } from "./index-entry.ts";
import { KeyBytes } from "./key-bytes.ts";
import { EXISTED_BEFORE, HAS_LEASE, HAS_SUB, IS_CREATION, IS_DELETION } from "./leaf-format.ts";

export class LeafReader {
  #bytes: Uint8Array = new Uint8Array(0);
  #anchors = 0;
  /** The end of the entries. */
  #end = 0;
  /** The position of the next varint. */
  #at = 0;
  /** The offset of the next entry. */
  #next = 0;
  /** The layout of the entry whose head was read last. */
  #shared = 0;
  #rest = 0;
  #fields = 0;
  #entryEnd = 0;
  /** The number of leading bytes in which the last compared entry equals the searched key. */
  #matched = 0;
  #prefixBytes = 0;
  /** The previous key, as text and as bytes. The bytes are missing right after a search. */
  #key = "";
  readonly keyBytes: KeyBytes = new KeyBytes();
  #hasKeyBytes = false;

  /** Begins at the first entry of a leaf. */
  open(bytes: Uint8Array): void {
    this.#bytes = bytes;
    this.#anchors = readU32(bytes, bytes.length - 4);
    this.#end = bytes.length - 4 * (this.#anchors + 1);
    this.#next = 0;
  }

  /**
   * Like `EntryCursor.seekAfter`, within the leaf. `readNext` then returns the following entry. All keys
   * of the leaf must begin with the first `prefixBytes` of `key`.
   */
  seekAfter(key: string, upTo: Revision, prefixBytes = 0): IndexEntry | undefined {
    this.#prefixBytes = prefixBytes;
    let at = this.#findAnchor(key, upTo);
    let found = -1;
    this.#matched = 0;
    for (; at < this.#end; at = this.#entryEnd) {
      this.#readHead(at);
      // The entry differs from the previous key earlier than the searched key does, or later.
      if (this.#shared < this.#matched) break;
      if (this.#shared > this.#matched) continue;
      const order = this.#compareKey(key);
      if (order > 0 || (order === 0 && this.#isAfter(upTo))) break;
      if (order === 0) found = this.#fields;
    }
    this.#next = at;
    // The next entry shares no more with its previous key than with the searched key.
    this.#key = key;
    this.#hasKeyBytes = false;
    return found < 0 ? undefined : this.#readFields(key, found);
  }

  /** Returns undefined at the end of the leaf. */
  readNext(): IndexEntry | undefined {
    if (this.isAtEnd) return undefined;
    this.#readHead(this.#next);
    this.#next = this.#entryEnd;
    const isSameKey = this.#rest === this.#fields && this.#shared === this.#key.length;
    if (!isSameKey) this.#readKey();
    return this.#readFields(this.#key, this.#fields);
  }

  get isAtEnd(): boolean {
    return this.#next >= this.#end;
  }

  /**
   * Moves to the next entry in a scan of whole leaves, and makes no text of its key. Returns the number
   * of bytes that the key has in common with the previous key.
   */
  scanNext(): number {
    this.#readHead(this.#next);
    this.#next = this.#entryEnd;
    return this.keyBytes.setRest(this.#shared, this.#bytes, this.#rest, this.#fields);
  }

  readScannedFields(): EntryFields {
    return this.#readFields("", this.#fields);
  }

  /** Adds the effect of all entries before the position, multiplied by `sign`. */
  addTotalsBefore(totals: KeyTotals, sign: number): void {
    for (let at = 0; at < this.#next; at = this.#entryEnd) {
      this.#readHead(at);
      const flags = this.#bytes[this.#fields] as number;
      const change = sign * ((flags & IS_DELETION ? 0 : 1) - (flags & EXISTED_BEFORE ? 1 : 0));
      totals.keys += change;
      totals.keyBytes += change * (this.#shared + this.#fields - this.#rest);
    }
  }

  /** Returns the offset of the last anchor that is not after the key and revision, or of the first one. */
  #findAnchor(key: string, upTo: Revision): number {
    let low = 1;
    let high = this.#anchors;
    while (low < high) {
      const middle = (low + high) >> 1;
      this.#readHead(readU32(this.#bytes, this.#end + 4 * middle));
      const order = this.#compareKey(key);
      if (order > 0 || (order === 0 && this.#isAfter(upTo))) high = middle;
      else low = middle + 1;
    }
    return readU32(this.#bytes, this.#end + 4 * (low - 1));
  }

  #readHead(at: number): void {
    this.#at = at;
    this.#shared = this.#varint();
    const restLength = this.#varint();
    this.#rest = this.#at + 1;
    this.#fields = this.#rest + restLength;
    this.#entryEnd = this.#fields + (this.#bytes[this.#at] as number);
  }

  /** Positive if the entry's key is greater. Its shared part must equal the beginning of `key`. */
  #compareKey(key: string): number {
    const bytes = this.#bytes;
    const base = this.#rest - this.#shared;
    const length = this.#fields - base;
    const end = Math.min(length, key.length);
    let i = Math.max(this.#shared, this.#prefixBytes);
    while (i < end && bytes[base + i] === key.charCodeAt(i)) i++;
    this.#matched = i;
    return i < end ? (bytes[base + i] as number) - key.charCodeAt(i) : length - key.length;
  }

  #isAfter({ main, sub }: Revision): boolean {
    this.#at = this.#fields + 1;
    const own = this.#varint();
    if (own !== main) return own > main;
    return ((this.#bytes[this.#fields] as number) & HAS_SUB ? this.#varint() : 0) > sub;
  }

  #readKey(): void {
    const { keyBytes } = this;
    if (!this.#hasKeyBytes) keyBytes.setText(this.#key);
    keyBytes.setRest(this.#shared, this.#bytes, this.#rest, this.#fields);
    this.#hasKeyBytes = true;
    this.#key = toBinaryString(keyBytes.bytes, 0, keyBytes.length);
  }

  #readFields(key: string, start: number): IndexEntry {
    const bytes = this.#bytes;
    const flags = bytes[start] as number;
    this.#at = start + 1;
    const main = this.#varint();
    const sub = flags & HAS_SUB ? this.#varint() : 0;
    let created = flags & IS_DELETION ? 0 : main;
    let version = flags & IS_DELETION ? 0 : 1;
    if ((flags & (IS_DELETION | IS_CREATION)) === 0) {
      created = this.#varint();
      version = this.#varint();
    }
    const lease =
      flags & HAS_LEASE
        ? new DataView(bytes.buffer, bytes.byteOffset).getBigInt64(this.#at, true)
        : 0n;
    const existedBefore = (flags & EXISTED_BEFORE) !== 0;
    return { key, main, sub, created, version, lease, existedBefore };
  }

  #varint(): number {
    const bytes = this.#bytes;
    let byte = bytes[this.#at++] as number;
    let value = byte & 0x7f;
    for (let scale = 128; byte > 0x7f; scale *= 128) {
      byte = bytes[this.#at++] as number;
      value += (byte & 0x7f) * scale;
    }
    return value;
  }
}
