import { hasCode } from "@sagong/base";

/** The path does not exist, or one of its folders has become a file or a symlink loop. */
const MISSING = ["ENOENT", "ENOTDIR", "ELOOP"];

/** Returns undefined if the file that `read` needs is not there. */
export function ifPresent<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (MISSING.some((code) => hasCode(error, code))) return undefined;
    throw error;
  }
}
