/**
 * Checks that no block of versions is missing in the database. The check value is the sum of the
 * checksums of all blocks and all lists of dead versions. The sum is written in the same batch as
 * every change to a block or list, and with every applied mark. The checksum of a pair only proves
 * that this pair is intact. The sum also proves that no pair is missing, and that no removed pair
 * has reappeared. A disk that reports a sync too early can lose batches in the middle, and a
 * flipped bit in a key can hide a pair. Above the compacted revision, the gap in the revisions
 * would reveal this. Below it, only the sum does.
 *
 * It is a sum and not XOR, because CRCs are linear: the XOR of the checksums of four similar
 * versions, which differ only in counters, may well be zero.
 */
import { SPACE_META } from "./backend.ts";
import { decodeWithChecksum, sealValue } from "./checksummed-value.ts";
import { setU32, readU32 } from "./version-block.ts";

/** The key of the check value. Older databases do not have it. */
export const BLOCKS_CHECK_KEY: Uint8Array = Uint8Array.of(SPACE_META, 0x62);
const BYTES = 4;

export class BlockChecksumTotal {
  #sum = 0;

  get sum(): number {
    return this.#sum;
  }

  /** Adds the checksums of new blocks and subtracts those of removed ones. */
  change(by: number): void {
    this.#sum = (this.#sum + by) >>> 0;
  }

  /** Returns the value for `BLOCKS_CHECK_KEY`. */
  encode(): Uint8Array {
    const bytes = new Uint8Array(BYTES);
    setU32(bytes, 0, this.#sum);
    return sealValue(BLOCKS_CHECK_KEY, bytes);
  }
}

/** Returns the stored sum. Throws `DamagedDatabaseError`. */
export function decodeChecksumTotal(value: Uint8Array): number {
  const decode = (bytes: Uint8Array): number => (bytes.length === BYTES ? readU32(bytes, 0) : NaN);
  return decodeWithChecksum([BLOCKS_CHECK_KEY, value], () => "the sum of all blocks", { decode });
}
