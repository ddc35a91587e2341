/**
 * A reference to a block of versions in a block file. LevelDB stores it in place of the block:
 *
 *     number of the file (4) | offset (4) | length (4)
 *
 * All numbers are little-endian. No block is as short as a reference, so the length distinguishes
 * them. A list of dead versions may be as short, but its key differs. A reference has no checksum.
 * The checksum of a block covers its key, so a wrong reference does not lead to a valid block.
 */
import { type FileSpan, SPACE_BLOCK } from "../mvcc/backend.ts";
import { fromCharCodes, toBinaryString } from "../mvcc/binary-string.ts";
import { BLOCK_KEY_BYTES, KIND_BLOCK } from "../mvcc/revision.ts";
import { setU32, readU32 } from "../mvcc/version-block.ts";

export interface BlockReference {
  readonly file: number;
  readonly offset: number;
  readonly length: number;
}

const REFERENCE_BYTES = 12;

export function isBlockKey(key: Uint8Array): boolean {
  return (
    key[0] === SPACE_BLOCK &&
    key.length === BLOCK_KEY_BYTES &&
    key[BLOCK_KEY_BYTES - 1] === KIND_BLOCK
  );
}

export function encodeReference({ file, offset, length }: BlockReference): Uint8Array {
  const bytes = new Uint8Array(REFERENCE_BYTES);
  setU32(bytes, 0, file);
  setU32(bytes, 4, offset);
  setU32(bytes, 8, length);
  return bytes;
}

/** Returns undefined if the value is not a reference. */
export function referenceIn(
  key: Uint8Array,
  value: Uint8Array | undefined,
): BlockReference | undefined {
  if (value?.length !== REFERENCE_BYTES || !isBlockKey(key)) return undefined;
  return { file: readU32(value, 0), offset: readU32(value, 4), length: readU32(value, 8) };
}

/** Returns the place of a part of the block. The part ends with the block at the latest. */
export function narrowReference(reference: BlockReference, span?: FileSpan): BlockReference {
  if (!span) return reference;
  const { file, offset, length } = reference;
  const start = Math.min(span.offset, length);
  return { file, offset: offset + start, length: Math.min(span.length, length - start) };
}

export function isSameReference(a: BlockReference, b: BlockReference): boolean {
  return a.file === b.file && a.offset === b.offset && a.length === b.length;
}

/** Native code would first move a block's short key out of the heap, which costs more than the read. */
export function nameOf(key: Uint8Array): string {
  return isBlockKey(key) ? fromCharCodes(key) : toBinaryString(key);
}
