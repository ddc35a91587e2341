/**
 * The format of a log segment: a sequence of records, each with
 *
 *   length (4) | CRC-32C of the payload (4) | CRC-32C of these eight bytes (4) | payload
 *
 * in little-endian order. Zeros may follow the last record if the file was prepared for more. The
 * head has its own checksum. This distinguishes a damaged length from a record that was cut short,
 * and allows a search for whole records after the damage. Zeros are not a valid head, because their
 * checksum is not zero.
 *
 * A batch is one record, followed by one fsync. So only the last record of the last segment may be
 * torn. Any other damage affects acknowledged data and must be reported. This includes damage to
 * the last record that no crash can cause: a write that was cut off ends early, or has sectors that
 * never reached the disk and read as zeros (etcd uses the same rule). A payload never ends with a
 * zero, so a write that was cut off is always recognized.
 */
import { crc32c } from "@sagong/base";

export const HEAD_BYTES = 12;
/** Maximum size of a record. A record holds one batch, which is much smaller. */
export const MAX_RECORD_BYTES = 1_073_741_824;
/** The unit that a disk writes completely or not at all. */
const SECTOR_BYTES = 512;

/**
 * Returns the head for a record whose payload consists of these parts. Throws `RangeError` for a
 * payload that `scanRecords` would consider damaged.
 */
export function recordHead(payload: readonly Uint8Array[]): Uint8Array {
  let [length, crc] = [0, 0];
  for (const part of payload) {
    length += part.length;
    if (length > MAX_RECORD_BYTES) break;
    crc = crc32c(part, crc);
  }
  if (length > MAX_RECORD_BYTES) {
    throw new RangeError(
      `Cannot write a record of ${length} bytes: expected at most ${MAX_RECORD_BYTES}`,
    );
  }
  const head = new Uint8Array(HEAD_BYTES);
  putUint32(head, 0, length);
  putUint32(head, 4, crc);
  putUint32(head, 8, crc32c(head, 0, 0, 8));
  return head;
}

interface ScanResult {
  readonly payloads: readonly Uint8Array[];
  /** The position after the last whole record. */
  readonly end: number;
  /** The kind of data after `end`; zeros count as nothing. */
  readonly rest: "nothing" | "torn" | "corrupt";
}

/** Reads records up to the end or the first fault, and reports the kind of fault. */
export function scanRecords(bytes: Uint8Array): ScanResult {
  const payloads: Uint8Array[] = [];
  let end = 0;
  for (;;) {
    const payload = recordAt(bytes, end);
    if (!payload) break;
    payloads.push(payload);
    end += HEAD_BYTES + payload.length;
  }
  const written = endOfWritten(bytes, end);
  if (written === end) return { payloads, end, rest: "nothing" };
  const isTorn = isCutOff(bytes, end, written) && !hasRecordAfter(bytes, end, written);
  return { payloads, end, rest: isTorn ? "torn" : "corrupt" };
}

/** The position after the last byte that is not zero; `from` if there is none. */
function endOfWritten(bytes: Uint8Array, from: number): number {
  let end = bytes.length;
  while (end > from && isZero(bytes, Math.max(from, end - SECTOR_BYTES), end)) {
    end = Math.max(from, end - SECTOR_BYTES);
  }
  while (end > from && bytes[end - 1] === 0) end--;
  return end;
}

/**
 * Whether the record at `offset` could be the result of a crash during its write. All bytes from
 * `written` onward are zero.
 */
function isCutOff(bytes: Uint8Array, offset: number, written: number): boolean {
  // No byte of the payload was written, and no payload is all zeros.
  if (written <= offset + HEAD_BYTES) return true;
  const length = lengthAt(bytes, offset);
  // A crash leaves a head invalid only if one of the head's own sectors is missing.
  if (length === undefined)
    return hasZeroSector(bytes, offset, endOfSector(offset + HEAD_BYTES - 1));
  const end = offset + HEAD_BYTES + length;
  // A write begins only after the previous one was synced.
  if (written > end) return false;
  return written < end || hasZeroSector(bytes, offset, end);
}

/** Whether the range has only zeros in one of its sectors. */
function hasZeroSector(bytes: Uint8Array, from: number, to: number): boolean {
  for (let at = from; at < to; at = endOfSector(at)) {
    if (isZero(bytes, at, Math.min(to, bytes.length, endOfSector(at)))) return true;
  }
  return false;
}

function endOfSector(position: number): number {
  return (Math.floor(position / SECTOR_BYTES) + 1) * SECTOR_BYTES;
}

function recordAt(bytes: Uint8Array, offset: number): Uint8Array | undefined {
  const length = lengthAt(bytes, offset);
  if (length === undefined || offset + HEAD_BYTES + length > bytes.length) return undefined;
  const payload = bytes.subarray(offset + HEAD_BYTES, offset + HEAD_BYTES + length);
  return crc32c(payload) === uint32At(bytes, offset + 4) ? payload : undefined;
}

/** The payload's length, if there is a valid head at `offset`. */
function lengthAt(bytes: Uint8Array, offset: number): number | undefined {
  if (offset + HEAD_BYTES > bytes.length) return undefined;
  if (crc32c(bytes, 0, offset, offset + 8) !== uint32At(bytes, offset + 8)) return undefined;
  const length = uint32At(bytes, offset);
  return length <= MAX_RECORD_BYTES ? length : undefined;
}

/**
 * Whether a valid record follows the damaged one. If so, the damaged record had already been
 * acknowledged before the next write began.
 */
function hasRecordAfter(bytes: Uint8Array, offset: number, written: number): boolean {
  for (let at = offset + 1; at < written && at + HEAD_BYTES <= bytes.length; at++) {
    if (recordAt(bytes, at) !== undefined) return true;
  }
  return false;
}

function isZero(bytes: Uint8Array, from: number, to: number): boolean {
  for (let at = from; at < to; at++) if (bytes[at] !== 0) return false;
  return true;
}

function putUint32(bytes: Uint8Array, offset: number, value: number): void {
  bytes[offset] = value & 0xff;
  bytes[offset + 1] = (value >>> 8) & 0xff;
  bytes[offset + 2] = (value >>> 16) & 0xff;
  bytes[offset + 3] = value >>> 24;
}

function uint32At(bytes: Uint8Array, offset: number): number {
  return new DataView(bytes.buffer, bytes.byteOffset + offset, 4).getUint32(0, true);
}
