/**
 * The format of a backup's file of changes: a sequence of records.
 *
 *     "sagongch" | version (4) | record | record | …
 *     record     length (4) | CRC-32C of the bytes (4) | CRC-32C of these eight (4) | bytes of a
 *     `BackupRecord`
 *
 * 0.3.0 appended to its files, so a crash could leave an incomplete last record, which is ignored.
 * Any other invalid record is damage. Newer files are written whole, and give their size.
 */
import { fstatSync, readSync } from "node:fs";
import { concatBytes, crc32c, encodeUtf8 } from "@sagong/base";
import { BackupRecord } from "../../gen/store.ts";
import { DamagedFileError } from "../bolt/damaged-file-error.ts";
import { viewOf } from "../bolt/page-format.ts";

const MAGIC = encodeUtf8("sagongch");
const VERSION = 1;
const FILE_HEAD_BYTES = 12;
const HEAD_BYTES = 12;
const READ_BYTES = 1024 * 1024;

export function fileHead(): Uint8Array {
  const version = new Uint8Array(4);
  viewOf(version).setUint32(0, VERSION, true);
  return concatBytes([MAGIC, version]);
}

export function encodeRecord(record: BackupRecord): Uint8Array {
  const bytes = BackupRecord.encode(record);
  const head = new Uint8Array(HEAD_BYTES);
  const view = viewOf(head);
  view.setUint32(0, bytes.length, true);
  view.setUint32(4, crc32c(bytes), true);
  view.setUint32(8, crc32c(head.subarray(0, 8)), true);
  return concatBytes([head, bytes]);
}

/** Yields the records of an open file in order. Throws `DamagedFileError`. */
export function* readRecords(fd: number): Generator<BackupRecord, void> {
  const file = new FileWindow(fd);
  const found = file.read(0, FILE_HEAD_BYTES);
  // The process that created the file crashed before it wrote a record.
  if (file.sizeBytes <= FILE_HEAD_BYTES || found.every((byte) => byte === 0)) return;
  const expected = fileHead();
  if (found.some((byte, i) => byte !== expected[i])) {
    throw new DamagedFileError(0, "it is not a change file of a backup, version 1");
  }
  let offset = FILE_HEAD_BYTES;
  let wholeBytes = 0;
  for (let end; (end = validRecordEnd(file, offset)) !== undefined; offset = end) {
    const record = BackupRecord.decode(file.read(offset + HEAD_BYTES, end - offset - HEAD_BYTES));
    if (record.name !== "") wholeBytes = end + record.sizeBytes;
    yield record;
  }
  checkIsTornTail(file, offset);
  if (offset < wholeBytes) {
    throw new DamagedFileError(offset, `its records end there, expected ${wholeBytes} bytes`);
  }
}

/** Returns undefined if no valid record begins at `offset`. */
function validRecordEnd(file: FileWindow, offset: number): number | undefined {
  if (offset + HEAD_BYTES > file.sizeBytes) return undefined;
  const head = file.read(offset, HEAD_BYTES);
  const view = viewOf(head);
  if (crc32c(head.subarray(0, 8)) !== view.getUint32(8, true)) return undefined;
  const length = view.getUint32(0, true);
  const end = offset + HEAD_BYTES + length;
  if (length === 0 || end > file.sizeBytes) return undefined;
  const checksum = view.getUint32(4, true);
  return crc32c(file.read(offset + HEAD_BYTES, length)) === checksum ? end : undefined;
}

function checkIsTornTail(file: FileWindow, offset: number): void {
  for (let at = offset + 1; at < file.sizeBytes; at++) {
    if (validRecordEnd(file, at) === undefined) continue;
    const why = `the record there is damaged, and more records follow at ${at}`;
    throw new DamagedFileError(offset, why);
  }
}

/** Reads a file from front to back in large parts. */
class FileWindow {
  readonly sizeBytes: number;
  readonly #fd: number;
  #bytes: Uint8Array = new Uint8Array(0);
  #start = 0;

  constructor(fd: number) {
    this.#fd = fd;
    this.sizeBytes = fstatSync(this.#fd).size;
  }

  /** Returns the bytes at `offset`, fewer at the end of the file. They do not change afterwards. */
  read(offset: number, length: number): Uint8Array {
    const at = offset - this.#start;
    if (at < 0 || at + length > this.#bytes.length) this.#load(offset, length);
    const from = offset - this.#start;
    return this.#bytes.subarray(from, from + length);
  }

  #load(offset: number, length: number): void {
    const bytes = new Uint8Array(Math.min(Math.max(length, READ_BYTES), this.sizeBytes - offset));
    let used = 0;
    while (used < bytes.length) {
      const count = readSync(this.#fd, bytes, used, bytes.length - used, offset + used);
      if (count === 0) break;
      used += count;
    }
    this.#bytes = bytes.subarray(0, used);
    this.#start = offset;
  }
}
