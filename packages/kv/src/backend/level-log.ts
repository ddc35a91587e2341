/**
 * The format of LevelDB's own log, as far as it is needed to detect damage (see doc/log_format.md
 * of LevelDB). The log consists of blocks of 32 KiB with records:
 *
 *   masked CRC-32C of type and data (4) | length (2) | type (1) | data
 *
 * Numbers are little-endian. If less than seven bytes of a block are left, they are filled with
 * zeros. LevelDB's recovery silently skips a damaged block and continues with the next one. So
 * batches could be missing in the middle, for example after a power loss that did not affect later
 * writes, or because the disk has damaged them.
 */
import { crc32c } from "@sagong/base";

const BLOCK_BYTES = 32_768;
const HEAD_BYTES = 7;
const MASK_DELTA = 0xa282ead8;

/** Returns the offset of the first incomplete or damaged record, or the length of the log if there is none. */
export function endOfValidLog(log: Uint8Array): number {
  const view = new DataView(log.buffer, log.byteOffset, log.length);
  for (let at = 0; ;) {
    const leftInBlock = BLOCK_BYTES - (at % BLOCK_BYTES);
    if (leftInBlock < HEAD_BYTES) at += leftInBlock;
    if (at >= log.length) return Math.min(at, log.length);
    if (at + HEAD_BYTES > log.length) return at;
    const end = at + HEAD_BYTES + view.getUint16(at + 4, true);
    const isInBlock = end <= at - (at % BLOCK_BYTES) + BLOCK_BYTES;
    if (!isInBlock || end > log.length) return at;
    const crc = crc32c(log, 0, at + HEAD_BYTES - 1, end);
    if (maskCrc(crc) !== view.getUint32(at, true)) return at;
    at = end;
  }
}

/** A CRC of data that contains CRCs is weak. Therefore LevelDB rotates it and adds a constant. */
function maskCrc(crc: number): number {
  return (((crc >>> 15) | (crc << 17)) + MASK_DELTA) >>> 0;
}
