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

/** Folders of the machine's tools, such as runc and nft: those of the PATH, then those of the system. */
export function toolFolders(path: string = process.env["PATH"] ?? ""): readonly string[] {
  const chosen = path.split(delimiter).filter((folder) => isAbsolute(folder));
  return [...new Set([...chosen, ...SYSTEM_FOLDERS])];
}

/** The environment of this process, with `toolFolders()` as its PATH. */
export function withToolPath(): NodeJS.ProcessEnv {
  return { ...process.env, PATH: toolFolders().join(delimiter) };
}

/** Returns the path of a program in the first folder that has it. Undefined if none has. */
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
