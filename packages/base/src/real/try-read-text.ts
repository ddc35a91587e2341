import { readFileSync } from "node:fs";

/** Reads a file that only some systems have, or only some users may read, such as those in /proc. */
export function tryReadText(
  path: string,
  encoding: "latin1" | "utf8" = "utf8",
): string | undefined {
  try {
    return readFileSync(path, encoding);
  } catch {
    return undefined; // The caller does without the file, whatever the reason.
  }
}
