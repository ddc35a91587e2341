/**
 * A snapshot carries the files of the key index as pairs. A release without such files stores these
 * pairs, and does not use them.
 *
 *     "x" | number of the file (4) | number of the part (4)   →   the bytes of the part
 */
import { type IndexFiles, type Pair, SPACE_INDEX_FILE } from "../mvcc/backend.ts";

export const PART_BYTES: number = 16 * 1024;
const KEY_BYTES = 9;

/** Cuts bytes of a file into pairs. `offset` is their position, a multiple of `PART_BYTES`. */
export function toFileParts(file: number, offset: number, bytes: Uint8Array): Pair[] {
  const pairs: Pair[] = [];
  for (let at = 0; at < bytes.length; at += PART_BYTES) {
    const key = new Uint8Array(KEY_BYTES);
    const view = new DataView(key.buffer);
    key[0] = SPACE_INDEX_FILE;
    view.setUint32(1, file);
    view.setUint32(5, (offset + at) / PART_BYTES);
    pairs.push([key, bytes.subarray(at, at + PART_BYTES)]);
  }
  return pairs;
}

/**
 * Appends the parts among `pairs` to their files, and returns the other pairs. The parts are not
 * checked here. The receiver verifies every page, and builds the index again if one is wrong.
 */
export function takeFileParts(pairs: readonly Pair[], files: IndexFiles): Pair[] {
  const others: Pair[] = [];
  for (const pair of pairs) {
    const [key, value] = pair;
    if (key[0] !== SPACE_INDEX_FILE || key.length !== KEY_BYTES) others.push(pair);
    else files.append(new DataView(key.buffer, key.byteOffset).getUint32(1), value);
  }
  return others;
}
