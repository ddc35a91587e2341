/**
 * Reads the journal of surroundings.c: the writes of each file that are not durable, and the
 * content of the file without some of them. Pure; power-loss.ts changes the files.
 *
 * U1 a sync makes all earlier writes to the file durable. A write with O_DSYNC makes its own range
 * durable, and the file length up to its end.
 * U2 only the last unsynced writes are removed, and the first of them possibly only in part. A disk
 * writes at its own pace, but here in order. (The simulator's disk reorders writes.)
 */
const RECORD_BYTES = 48;
const KINDS = { 1: "write", 2: "range-durable", 3: "file-durable", 4: "truncate" } as const;

interface JournalRecord {
  readonly kind: (typeof KINDS)[keyof typeof KINDS];
  readonly inode: bigint;
  readonly offset: number;
  readonly length: number;
  readonly sizeBefore: number;
  /** Previous bytes at `offset`, up to the end of the file. */
  readonly old: Uint8Array;
}

/** One write or truncation that is not durable. */
export interface UnsyncedWrite {
  readonly offset: number;
  /** Length of the write; 0 for a truncation. */
  readonly length: number;
  readonly sizeBefore: number;
  readonly old: Uint8Array;
  /** Ranges that later writes made durable, in any order. */
  readonly durable: readonly Range[];
}

interface Range {
  readonly from: number;
  readonly to: number;
}

export interface UnsyncedFile {
  readonly writes: readonly UnsyncedWrite[];
  /** Minimum length of the file that is durable. */
  readonly durableBytes: number;
}

/**
 * Unsynced writes by inode. Files without such writes are missing. Throws if the journal is
 * damaged.
 */
export function unsyncedFiles(journal: Buffer): ReadonlyMap<bigint, UnsyncedFile> {
  const files = new Map<bigint, GrowingFile>();
  for (const record of recordsOf(journal)) {
    const file = files.get(record.inode) ?? { writes: [], durableBytes: 0 };
    applyJournalRecord(file, record);
    if (file.writes.length === 0) files.delete(record.inode);
    else files.set(record.inode, file);
  }
  return files;
}

interface GrowingFile {
  writes: UnsyncedWrite[];
  durableBytes: number;
}

/**
 * Returns the file with only the first `kept` unsynced writes and the first `tornBytes` of the next
 * one.
 */
export function withoutUnsynced(
  bytes: Uint8Array,
  { writes, durableBytes }: UnsyncedFile,
  { kept, tornBytes }: { readonly kept: number; readonly tornBytes: number },
): Uint8Array {
  const [first, ...lost] = writes.slice(kept);
  if (!first) return bytes;
  let result = bytes;
  for (const write of [tearWrite(first, tornBytes), ...lost].toReversed()) {
    result = undoWrite(result, write, durableBytes);
  }
  return result;
}

/** Length of the journal without an incomplete last record. */
export function completeBytes(journal: Buffer): number {
  let bytes = 0;
  for (const { old } of recordsOf(journal)) bytes += RECORD_BYTES + old.length;
  return bytes;
}

function* recordsOf(journal: Buffer): Generator<JournalRecord> {
  let at = 0;
  // If a process died while writing its last record, it had not yet started the write that the
  // record describes.
  while (at + RECORD_BYTES <= journal.length) {
    const field = (index: number): bigint => journal.readBigUInt64LE(at + 8 * index);
    const kind = Object.entries(KINDS).find(([number]) => BigInt(number) === field(0))?.[1];
    if (kind === undefined) throw new Error(`the journal is damaged at ${at}`);
    const end = at + RECORD_BYTES + Number(field(5));
    if (end > journal.length) return;
    yield {
      kind,
      inode: field(1),
      offset: Number(field(2)),
      length: Number(field(3)),
      sizeBefore: Number(field(4)),
      old: journal.subarray(at + RECORD_BYTES, end),
    };
    at = end;
  }
}

/** Changes `file` in place, because a journal has about ten thousand records per file. */
function applyJournalRecord(file: GrowingFile, record: JournalRecord): void {
  const { kind, offset, length, sizeBefore, old } = record;
  switch (kind) {
    case "write":
    case "truncate":
      file.writes.push({ offset, length, sizeBefore, old, durable: [] });
      return;
    case "file-durable":
      file.writes = [];
      file.durableBytes = 0;
      return;
    case "range-durable": {
      const range = { from: offset, to: offset + length };
      file.writes = file.writes.flatMap((write) => withDurableRange(write, range));
      file.durableBytes = Math.max(file.durableBytes, range.to);
      return;
    }
  }
}

function withDurableRange(write: UnsyncedWrite, range: Range): readonly UnsyncedWrite[] {
  const to = write.offset + write.length;
  if (write.length === 0 || range.to <= write.offset || range.from >= to) return [write];
  if (range.from <= write.offset && range.to >= to) return [];
  const last = write.durable.at(-1);
  // Logs are written sequentially, so usually one range grows.
  if (last && last.to === range.from) {
    return [
      { ...write, durable: [...write.durable.slice(0, -1), { from: last.from, to: range.to }] },
    ];
  }
  return [{ ...write, durable: [...write.durable, range] }];
}

function tearWrite(write: UnsyncedWrite, tornBytes: number): UnsyncedWrite {
  const stays = Math.min(tornBytes, write.length);
  if (stays === 0) return write;
  return {
    ...write,
    durable: [...write.durable, { from: write.offset, to: write.offset + stays }],
  };
}

function undoWrite(bytes: Uint8Array, write: UnsyncedWrite, durableBytes: number): Uint8Array {
  const { offset, length, sizeBefore, old, durable } = write;
  const size = Math.max(sizeBefore, durableBytes, ...durable.map(({ to }) => to));
  const result = new Uint8Array(size);
  result.set(bytes.subarray(0, size));
  if (length === 0) {
    // Restores the bytes that a truncation removed.
    result.set(old.subarray(0, size - offset), offset);
    return result;
  }
  const end = Math.min(offset + length, size);
  // The range is after the restored end of the file.
  if (end <= offset) return result;
  const before = new Uint8Array(end - offset);
  before.set(old.subarray(0, before.length));
  for (const { from, to } of durable) {
    const start = Math.max(from, offset);
    const stop = Math.min(to, end);
    if (start < stop) before.set(bytes.subarray(start, stop), start - offset);
  }
  result.set(before, offset);
  return result;
}
