import { writev } from "node:fs";
import { totalByteLength } from "../bytes.ts";

/**
 * Writes all parts one after the other, or rejects. Uses the callback interface, which costs half
 * as much as a file handle. `fd` must stay open until the end.
 */
export async function writeAll(
  fd: number,
  parts: readonly Uint8Array[],
  at: number,
): Promise<void> {
  let rest = parts;
  for (let position = at; ;) {
    const written = await new Promise<number>((resolve, reject) => {
      writev(fd, rest, position, (error, bytes) => {
        if (error) reject(error);
        else resolve(bytes);
      });
    });
    if (written === totalByteLength(rest)) return;
    // An almost full disk accepts only some of the bytes. The next attempt then reports the error.
    position += written;
    rest = skipBytes(rest, written);
  }
}

function skipBytes(parts: readonly Uint8Array[], count: number): Uint8Array[] {
  let skip = count;
  return parts.flatMap((part) => {
    const from = Math.min(skip, part.length);
    skip -= from;
    return from === part.length ? [] : [part.subarray(from)];
  });
}
