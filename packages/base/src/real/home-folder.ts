import { homedir } from "node:os";
import { errorText } from "../logger.ts";

/**
 * The user's home folder, which may not exist. Without `HOME` in `env`, this process's own counts.
 * A user without `HOME` and without an entry in /etc/passwd gets the root folder, as in Docker.
 */
export function homeFolder(env: Readonly<Record<string, string | undefined>> = {}): string {
  try {
    return env["HOME"] || homedir() || "/";
  } catch (error) {
    // The code of Node's error is only ERR_SYSTEM_ERROR.
    if (errorText(error).includes("ENOENT")) return "/";
    throw error;
  }
}
