/** Saves the response of Maintenance.Snapshot as a file. Every etcd exports its state by this method. */
import { createHash } from "node:crypto";
import type { FileHandle } from "node:fs/promises";
import { totalByteLength } from "@sagong/base";
import { replaceFileDurably, writeAll } from "@sagong/base/real";
import type { SnapshotResponse } from "../gen/rpc.ts";

const HASH_BYTES = 32;
/** Each write waits for another thread, so it collects several messages. */
const WRITE_BYTES = 1024 * 1024;

/**
 * Resolves with the file's size when the file is complete and on disk. Until then, the data is in
 * `<path>.part`. Rejects if the received data differs from what was sent.
 */
export async function saveSnapshot(
  messages: AsyncIterable<Pick<SnapshotResponse, "blob">>,
  path: string,
): Promise<number> {
  return await replaceFileDurably(path, (file) => writeSnapshot(messages, file));
}

/** Like `saveSnapshot()`, into an open file. Does not flush it. */
export async function writeSnapshot(
  messages: AsyncIterable<Pick<SnapshotResponse, "blob">>,
  file: FileHandle,
): Promise<void> {
  const hash = createHash("sha256");
  let sizeBytes = 0;
  // The last message holds the hash of all previous ones.
  let last: Uint8Array = new Uint8Array();
  const blobs: Uint8Array[] = [];
  const write = async (): Promise<void> => {
    await writeAll(file.fd, blobs, sizeBytes);
    sizeBytes += totalByteLength(blobs.splice(0));
  };
  for await (const { blob } of messages) {
    hash.update(last);
    last = blob;
    blobs.push(blob);
    if (totalByteLength(blobs) >= WRITE_BYTES) await write();
  }
  if (blobs.length > 0) await write();
  const actual = hash.digest();
  if (last.length !== HASH_BYTES || !actual.equals(last)) {
    throw new Error(
      `the snapshot is incomplete: ${sizeBytes} bytes arrived, and their sha256 ${actual.toHex()} does not ` +
        `match the one at the end; try again`,
    );
  }
}
