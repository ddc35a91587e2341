import { existsSync, realpathSync } from "node:fs";
import { isAbsolute } from "node:path";

/**
 * Path with which this program starts Node again. It keeps the links through which Node was started,
 * unlike `execPath`. install.sh moves such a link to a new version, and later deletes the old one.
 * Services and restarted components must follow the link.
 */
export function nodeCommand({
  argv0,
  execPath,
}: Pick<NodeJS.Process, "argv0" | "execPath">): string {
  return isAbsolute(argv0) && existsSync(argv0) && realpathSync(argv0) === execPath
    ? argv0
    : execPath;
}
