/**
 * The dead versions of a block. A block is not rewritten after a compaction if too many of its
 * versions are still live. Instead, a small pair beside it lists the dead versions. If the
 * index is built again, these versions are ignored, so the state is the same. Without the list, a
 * deleted key could reappear: its deletion was removed with one block, while an earlier put is
 * still in another.
 *
 *     main - first main (4) | sub (4) | …, in order | CRC-32C (4), begun with the key's
 */
import { crc32c } from "@sagong/base";
import { DamagedDatabaseError } from "./damaged-database-error.ts";
import { blockKey, KIND_DEAD, type Revision } from "./revision.ts";
import { setU32, readU32 } from "./version-block.ts";

const ENTRY_BYTES = 8;
const CHECKSUM_BYTES = 4;

/** Pairs of main and sub, in the order of revisions. */
export type Revisions = readonly number[];

export function encodeDeadList(first: Revision, dead: Revisions): Uint8Array {
  const bytes = new Uint8Array(4 * dead.length + CHECKSUM_BYTES);
  for (let i = 0; i < dead.length; i += 2) {
    setU32(bytes, 4 * i, (dead[i] as number) - first.main); // The loop keeps the index in range.
    setU32(bytes, 4 * i + 4, dead[i + 1] as number); // The list consists of pairs.
  }
  setU32(bytes, bytes.length - CHECKSUM_BYTES, checksum(first, bytes));
  return bytes;
}

/** Returns the checksum at the end of a list. */
export function deadListChecksum(bytes: Uint8Array): number {
  return readU32(bytes, bytes.length - CHECKSUM_BYTES);
}

/** Throws `DamagedDatabaseError`. */
export function decodeDeadList(first: Revision, bytes: Uint8Array): number[] {
  const end = bytes.length - CHECKSUM_BYTES;
  if (end < 0 || end % ENTRY_BYTES !== 0 || readU32(bytes, end) !== checksum(first, bytes)) {
    throw new DamagedDatabaseError(
      `the list of dead versions in the block at revision ${first.main}.${first.sub} is damaged`,
    );
  }
  const dead: number[] = [];
  for (let at = 0; at < end; at += ENTRY_BYTES) {
    dead.push(first.main + readU32(bytes, at), readU32(bytes, at + 4));
  }
  return dead;
}

function checksum(first: Revision, bytes: Uint8Array): number {
  const seed = crc32c(blockKey(first.main, first.sub, KIND_DEAD));
  return crc32c(bytes, seed, 0, bytes.length - CHECKSUM_BYTES);
}

/** Merges two lists into revision order, without duplicates. The input may be unsorted. */
export function mergeRevisions(a: Revisions, b: Revisions): number[] {
  const pairs: [number, number][] = [];
  for (const list of [a, b]) {
    for (let i = 0; i < list.length; i += 2) pairs.push([list[i] as number, list[i + 1] as number]);
  }
  const merged: number[] = [];
  for (const [main, sub] of pairs.sort((x, y) => x[0] - y[0] || x[1] - y[1])) {
    if (merged.at(-2) !== main || merged.at(-1) !== sub) merged.push(main, sub);
  }
  return merged;
}
