/**
 * Renames files and folders. libuv calls MoveFileEx on Windows, which fails while another process
 * has the target open, such as a reader or a virus scanner. Go's and npm's tools repeat the call
 * for a short time, and so does this file.
 */
import { renameSync } from "node:fs";
import { rename } from "node:fs/promises";
import { delay, hasCode } from "@sagong/base";
import { realClock } from "../real-clock.ts";
import { IS_WINDOWS } from "./platform.ts";

const RETRY_MS = 20;
const RETRIES_MAX = IS_WINDOWS ? 100 : 0;

/** Replaces `to` if it is a file. The new name is durable only after `syncFolder()`. */
export async function renamePath(from: string, to: string): Promise<void> {
  for (let retries = 0; ; retries++) {
    try {
      return await rename(from, to);
    } catch (error) {
      if (retries >= RETRIES_MAX || !isInUse(error)) throw error;
    }
    await delay(realClock(), RETRY_MS);
  }
}

/** Like `renamePath()`. Blocks the thread between attempts. */
export function renamePathSync(from: string, to: string): void {
  for (let retries = 0; ; retries++) {
    try {
      return renameSync(from, to);
    } catch (error) {
      if (retries >= RETRIES_MAX || !isInUse(error)) throw error;
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS);
  }
}

/** libuv's codes for ERROR_ACCESS_DENIED and ERROR_SHARING_VIOLATION. */
function isInUse(error: unknown): boolean {
  return hasCode(error, "EPERM", "EBUSY");
}
