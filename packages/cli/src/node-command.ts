import { existsSync, realpathSync } from "node:fs";
import { isAbsolute } from "node:path";

/**
 * The path that this program uses to start Node again. Unlike `execPath`, it keeps the links
 * through which Node was started. install.sh points such a link at a new version, and later deletes
 * the old version. Services and restarted components must follow the link.
 */
export function nodeCommand({
  argv0,
  execPath,
}: Pick<NodeJS.Process, "argv0" | "execPath">): string {
  return isAbsolute(argv0) && existsSync(argv0) && realpathSync(argv0) === execPath
    ? argv0
    : execPath;
}
