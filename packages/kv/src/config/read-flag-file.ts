import { errorText } from "@sagong/base";
import { readTextFile } from "@sagong/base/text-file";

/** Reads the file that a flag names. Returns undefined if the flag is not set. */
export function readFlagFile(flag: string, path: string | undefined): string | undefined {
  if (path === undefined) return undefined;
  try {
    return readTextFile(path);
  } catch (error) {
    throw new Error(`Cannot read ${flag} ${path}: ${errorText(error)}`, { cause: error });
  }
}
