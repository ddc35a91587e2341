import { readSync } from "node:fs";
import type { Readable } from "node:stream";
import { type Clock, hasCode } from "@sagong/base";
import { IS_MACOS } from "./platform.ts";

const POLL_MS = 10;
const CHUNK_BYTES = 64 * 1024;

/**
 * Ends the stream of a named pipe when its last writer is gone. On macOS, kqueue does not report
 * that, but a read does. Call the function when the main writer has exited, because it polls until
 * the stream closes. `fd` is the stream's own descriptor, which must not block.
 */
export function pollPipeEnd(
  stream: Readable,
  fd: number,
  { clock, isNeeded = IS_MACOS }: { readonly clock: Clock; readonly isNeeded?: boolean },
): void {
  if (!isNeeded || stream.destroyed) return;
  // Unread data stays in the pipe, so that a slow reader still slows the writers down.
  if (stream.readableLength === 0) {
    try {
      const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
      const bytes = readSync(fd, chunk);
      stream.push(bytes === 0 ? null : chunk.subarray(0, bytes));
      if (bytes === 0) return void stream.read(0);
    } catch (error) {
      if (!hasCode(error, "EAGAIN")) return void stream.destroy(error as Error); // Node throws errors.
    }
  }
  clock.schedule(POLL_MS, () => pollPipeEnd(stream, fd, { clock, isNeeded }));
}
