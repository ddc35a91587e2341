/** Temporary files without a name. Even after kill -9, no unencrypted data stays behind. */
import { randomUUID } from "node:crypto";
import { type FileHandle, open, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Chunks } from "./backup-storage.ts";

const CHUNK_BYTES = 256 * 1024;

export async function openScratchFile(folder: string = tmpdir()): Promise<FileHandle> {
  const path = join(folder, `sagong-${randomUUID()}.part`);
  const file = await open(path, "wx+", 0o600);
  await rm(path);
  return file;
}

export async function* readRange(file: FileHandle, start: number, end: number): Chunks {
  for (let at = start; at < end;) {
    const bytes = new Uint8Array(Math.min(CHUNK_BYTES, end - at));
    const { bytesRead } = await file.read(bytes, 0, bytes.length, at);
    if (bytesRead === 0) throw new Error(`a temporary file ends at ${at}, expected ${end} bytes`);
    yield bytes.subarray(0, bytesRead);
    at += bytesRead;
  }
}
