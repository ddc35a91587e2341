/** Collects sorted entries in a leaf (leaf-format.ts). */
import { setU32 } from "../version-block.ts";
import { writeVarint } from "../version-bytes.ts";
import type { EntryFields } from "./index-entry.ts";
import type { KeyBytes } from "./key-bytes.ts";
import {
  ENTRIES_PER_ANCHOR,
  ENTRY_OVERHEAD_BYTES,
  EXISTED_BEFORE,
  HAS_LEASE,
  HAS_SUB,
  IS_CREATION,
  IS_DELETION,
} from "./leaf-format.ts";

export class LeafWriter {
  #bytes = new Uint8Array(0);
  #anchors: number[] = [];
  #count = 0;
  /** Size of the entries so far. */
  length = 0;

  /** `common` is the number of leading bytes that the key has in common with the previous key. */
  add(key: KeyBytes, common: number, entry: EntryFields): void {
    this.#reserve(key.length + ENTRY_OVERHEAD_BYTES);
    const bytes = this.#bytes;
    const isAnchor = this.#count++ % ENTRIES_PER_ANCHOR === 0;
    if (isAnchor) this.#anchors.push(this.length);
    const shared = isAnchor ? 0 : common;
    let at = writeVarint(key.length - shared, bytes, writeVarint(shared, bytes, this.length));
    const fieldsLengthAt = at++;
    for (let i = shared; i < key.length; i++) bytes[at++] = key.bytes[i] as number; // In range.
    this.length = writeFields(entry, bytes, at);
    bytes[fieldsLengthAt] = this.length - at;
  }

  /** Returns the leaf and begins a new one. The bytes are valid until the next `add`. */
  finish(): Uint8Array {
    const numbers = [...this.#anchors, this.#anchors.length];
    this.#reserve(4 * numbers.length);
    for (const [i, number] of numbers.entries()) setU32(this.#bytes, this.length + 4 * i, number);
    const leaf = this.#bytes.subarray(0, this.length + 4 * numbers.length);
    this.#anchors = [];
    this.#count = 0;
    this.length = 0;
    return leaf;
  }

  #reserve(bytes: number): void {
    if (this.length + bytes <= this.#bytes.length) return;
    const grown = new Uint8Array(2 * (this.length + bytes));
    grown.set(this.#bytes);
    this.#bytes = grown;
  }
}

/** Returns the offset after the fields. */
function writeFields(entry: EntryFields, bytes: Uint8Array, start: number): number {
  const { main, sub, created, version, lease } = entry;
  let flags = entry.existedBefore ? EXISTED_BEFORE : 0;
  let at = writeVarint(main, bytes, start + 1);
  if (sub > 0) {
    flags |= HAS_SUB;
    at = writeVarint(sub, bytes, at);
  }
  if (version === 0) flags |= IS_DELETION;
  else if (version === 1 && created === main) flags |= IS_CREATION;
  else at = writeVarint(version, bytes, writeVarint(created, bytes, at));
  if (lease !== 0n) {
    flags |= HAS_LEASE;
    new DataView(bytes.buffer, bytes.byteOffset).setBigInt64(at, lease, true);
    at += 8;
  }
  bytes[start] = flags;
  return at;
}
