/**
 * Reads the records of a log file forwards or backwards, one per line. Each character is one byte,
 * because output may contain any bytes.
 */
import type { FileHandle } from "node:fs/promises";

/** Larger than the longest record (16 KiB and its prefix). */
const BLOCK_BYTES = 64 * 1024;

export interface Position {
  /** Offset of the first byte after the last complete record. */
  offset: number;
}

/** Yields the complete records after `position` and advances it past each one. */
export async function* recordsFrom(handle: FileHandle, position: Position): AsyncGenerator<string> {
  let rest = "";
  for (;;) {
    const block = await readBlock(handle, position.offset + rest.length, BLOCK_BYTES);
    if (block === "") return;
    const lines = (rest + block).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) {
      position.offset += line.length + 1;
      yield line;
    }
  }
}

export interface LocatedRecord {
  readonly record: string;
  readonly offset: number;
}

/** Yields the complete records of the file, the last one first. */
export async function* recordsBackwards(handle: FileHandle): AsyncGenerator<LocatedRecord> {
  let { size: end } = await handle.stat();
  /** The tail of a record whose beginning has not been read yet. */
  let rest: string | undefined;
  while (end > 0) {
    const start = Math.max(0, end - BLOCK_BYTES);
    const lines = ((await readBlock(handle, start, end - start)) + (rest ?? "")).split("\n");
    if (rest === undefined) lines.pop(); // The last record is still being written.
    rest = start > 0 ? lines.shift() : undefined;
    let offset = start + (rest === undefined ? 0 : rest.length + 1);
    const placed = lines.map((record) => {
      const one = { record, offset };
      offset += record.length + 1;
      return one;
    });
    yield* placed.toReversed();
    end = start;
  }
}

async function readBlock(handle: FileHandle, offset: number, bytes: number): Promise<string> {
  const { buffer, bytesRead } = await handle.read(Buffer.allocUnsafe(bytes), 0, bytes, offset);
  return buffer.toString("latin1", 0, bytesRead);
}
