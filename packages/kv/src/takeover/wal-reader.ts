/**
 * Reads the records of etcd's write-ahead log, one segment file after another.
 *
 *     length (7) | 0x80 + padding, or 0 (1) | WalRecord | padding to 8 bytes      little-endian
 *
 * Zeros follow the last record. A killed etcd may leave the beginning of one more record, which it
 * had not acknowledged. That record ends at a sector boundary, and only zeros follow. Any other bad
 * record may have been acknowledged, so it is refused. etcd itself is less strict: it takes every
 * record with a sector of zeros for the end of its log.
 */
import { crc32c } from "@sagong/base";
import { MessageDecodeError } from "@sagong/rpc/message";
import { viewOf } from "../backup/bolt/page-format.ts";
import { WalRecord } from "../gen/takeover.ts";
import { TakeoverRefusal } from "./takeover-refusal.ts";

export const RECORD = { owner: 1, entry: 2, state: 3, crc: 4, snapshot: 5 } as const;

export interface WalSegment {
  readonly path: string;
  readonly bytes: Uint8Array;
  readonly isLast: boolean;
}

const HEAD_BYTES = 8;
const SECTOR_BYTES = 512;
/** The fields before a record's data fit into this size. */
const FIELDS_BYTES_MAX = 16;
/** A torn record that claims to be larger counts as damaged. etcd's default limit is 1.5 MiB. */
const TORN_BYTES_MAX = 256 * 1024 * 1024;

export class WalReader {
  /** The checksum of all records so far. Undefined before the first one. */
  crc: number | undefined;

  /** Throws `TakeoverRefusal`. The records are views of the segment. */
  *records(segment: WalSegment): Generator<WalRecord> {
    const { bytes, path } = segment;
    const written = writtenBytes(bytes);
    for (let at = 0; at < written || at === 0;) {
      const start = at + HEAD_BYTES;
      const length = start <= bytes.length ? lengthAt(bytes, at) : 0;
      const end = start + roundUp(length, HEAD_BYTES);
      const record =
        end <= bytes.length ? decode(bytes.subarray(start, start + length)) : undefined;
      if (record && this.#accept(record)) yield record;
      else if (at > 0 && isTorn(segment, { start, length, written })) return;
      else throw new TakeoverRefusal(`${path} is damaged at offset ${at}`);
      at = end;
    }
  }

  #accept({ type, crc, data }: WalRecord): boolean {
    // Each segment begins with the checksum of the earlier ones, which etcd may have removed.
    const expected = type === RECORD.crc ? (this.crc ?? crc) : crc32c(data, this.crc);
    if (crc !== expected || type < RECORD.owner || type > RECORD.snapshot) return false;
    this.crc = crc;
    return true;
  }
}

function isTorn(
  { bytes, isLast }: WalSegment,
  {
    start,
    length,
    written,
  }: { readonly start: number; readonly length: number; readonly written: number },
): boolean {
  const tear = roundUp(written, SECTOR_BYTES);
  if (!isLast || tear >= start + length || tear > bytes.length) return false;
  if (written - start < FIELDS_BYTES_MAX) return true;
  if (length > TORN_BYTES_MAX) return false;
  // A damaged length can also reach into the zeros. It then differs from the length of the data.
  const padded = new Uint8Array(length);
  padded.set(bytes.subarray(start, written));
  return decode(padded) !== undefined;
}

function decode(bytes: Uint8Array): WalRecord | undefined {
  try {
    return WalRecord.decode(bytes);
  } catch (error) {
    if (error instanceof MessageDecodeError) return undefined;
    throw error;
  }
}

function lengthAt(bytes: Uint8Array, at: number): number {
  return Number(BigInt.asUintN(56, viewOf(bytes).getBigUint64(at, true)));
}

/** Returns the size without the zeros at the end. */
function writtenBytes(bytes: Uint8Array): number {
  const view = viewOf(bytes);
  let end = bytes.length;
  while (end >= 4 && view.getUint32(end - 4) === 0) end -= 4;
  while (end > 0 && bytes[end - 1] === 0) end--;
  return end;
}

function roundUp(value: number, unit: number): number {
  return Math.ceil(value / unit) * unit;
}
