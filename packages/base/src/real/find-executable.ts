import { accessSync, constants, statSync } from "node:fs";
import { delimiter, isAbsolute, join } from "node:path";

/** System folders. Some are missing from the PATH of cron, `su` and ordinary Debian users. */
const SYSTEM_FOLDERS: readonly string[] = [
  "/usr/bin",
  "/usr/sbin",
  "/usr/local/bin",
  "/usr/local/sbin",
  "/bin",
  "/sbin",
];

/** Folders to search for tools such as runc and nft: first the PATH, then the system folders. */
export function toolFolders(path: string = process.env["PATH"] ?? ""): readonly string[] {
  const chosen = path.split(delimiter).filter((folder) => isAbsolute(folder));
  return [...new Set([...chosen, ...SYSTEM_FOLDERS])];
}

/** The environment of this process, with `toolFolders()` as its PATH. */
export function envWithToolPath(): NodeJS.ProcessEnv {
  return { ...process.env, PATH: toolFolders().join(delimiter) };
}

/**
 * Returns the program's path in the first folder that contains the program. Undefined if no folder
 * does.
 */
export function findExecutable(name: string, folders: readonly string[]): string | undefined {
  return folders.map((folder) => join(folder, name)).find(isExecutable);
}

/** Whether the path is a file that this process may run. */
export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false; // The file does not exist or is not executable.
  }
}
