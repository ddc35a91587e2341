import { readFileSync } from "node:fs";
import { errorText } from "@sagong/base";

/** Reads the file that a flag names. Returns undefined if the flag is not set. */
export function readFlagFile(flag: string, path: string | undefined): string | undefined {
  if (path === undefined) return undefined;
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    throw new Error(`Cannot read ${flag} ${path}: ${errorText(error)}`, { cause: error });
  }
}
