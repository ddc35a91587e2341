/**
 * Reads files whose content may change. Each access checks the files, and reads them again if one
 * has changed. If the new content cannot be used (a file is incomplete, or only one of two was
 * replaced so far), the previous content remains valid.
 */
import { readFileSync, statSync } from "node:fs";
import { type Clock, errorText, type Logger } from "@sagong/base";

export interface NamedFile {
  /** The flag with the path, for example `--cert-file`. */
  readonly flag: string;
  readonly path: string;
}

/** A file that cannot be used. The message names its flag. */
export class TlsFileError extends Error {
  override readonly name: string = "TlsFileError";
}

/** Resolution of file times. A second change within this time may have the same timestamp. */
const TICK_MS = 50;

/**
 * Returns a function that returns the same value while the content of the files is unchanged.
 * Throws `TlsFileError` if the files cannot be used at the start.
 */
export function createReloadingReader<T>(
  files: readonly NamedFile[],
  use: (contents: readonly Buffer[]) => T,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): () => T {
  let seen = fingerprintOf(files, clock);
  let contents = files.map(read);
  let value = use(contents);
  let complaint: string | undefined;
  const paths = files.map(({ path }) => path).join(",");
  return () => {
    const stamp = fingerprintOf(files, clock);
    if (stamp !== undefined && stamp === seen) return value;
    seen = stamp;
    try {
      const latest = files.map(read);
      if (latest.some((bytes, i) => !contents[i]?.equals(bytes))) {
        value = use(latest);
        contents = latest;
        logger.info("changed TLS files are in use", { files: paths });
      }
      complaint = undefined;
    } catch (error) {
      const text = errorText(error);
      if (text !== complaint) {
        logger.warn("changed TLS files cannot be used: their previous content remains valid", {
          error: text,
        });
      }
      complaint = text;
    }
    return value;
  };
}

/**
 * Returns a fingerprint that changes when the files change. Returns undefined if the next change
 * might leave the fingerprint the same.
 */
function fingerprintOf(files: readonly NamedFile[], clock: Clock): string | undefined {
  const stamps = files.map(({ path }) => {
    const stats = statSync(path, { throwIfNoEntry: false });
    // Every change sets ctime. In contrast, mtime may be copied together with a file.
    const isSettled = !stats || Math.abs(clock.wallMs() - stats.ctimeMs) > TICK_MS;
    return isSettled ? `${stats?.ino} ${stats?.ctimeMs} ${stats?.size}` : undefined;
  });
  return stamps.includes(undefined) ? undefined : stamps.join(" ");
}

function read({ flag, path }: NamedFile): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    throw new TlsFileError(`Cannot read ${flag} ${path}: ${errorText(error)}`, { cause: error });
  }
}
