/** Reads and parses the kernel's list of mounts (proc_pid_mountinfo(5)). */
import { existsSync, readFileSync } from "node:fs";

export const MOUNT_INFO = "/proc/self/mountinfo";

export interface MountEntry {
  /** The part of the file system that is mounted. */
  readonly root: string;
  readonly folder: string;
  readonly options: readonly string[];
  readonly type: string;
  /** Options of the file system. For control groups of version 1, they include the controllers. */
  readonly superOptions: readonly string[];
}

/** Empty on systems without /proc, where Sagong mounts nothing. */
export function readMountInfo(): string {
  return existsSync(MOUNT_INFO) ? readFileSync(MOUNT_INFO, "utf8") : "";
}

/** The mount points at and below an absolute path without symlinks, the oldest first. */
export function mountsBelow(
  realPath: string,
  mountInfo: string = readMountInfo(),
): readonly string[] {
  const prefix = realPath.endsWith("/") ? realPath : `${realPath}/`;
  return parseMountTable(mountInfo)
    .map(({ folder }) => folder)
    .filter((folder) => `${folder}/`.startsWith(prefix));
}

/** Lines have the form `36 35 98:0 /root /folder options … - type source superOptions`. */
export function parseMountTable(text: string): readonly MountEntry[] {
  return text.split("\n").flatMap((line) => {
    const [before = "", after = ""] = line.split(" - ");
    const [, , , root = "", folder, options = ""] = before.split(" ").map(unescapeOctal);
    const [type = "", , superOptions = ""] = after.split(" ");
    if (folder === undefined) return [];
    return {
      root,
      folder,
      type,
      options: options.split(","),
      superOptions: superOptions.split(","),
    };
  });
}

/** The kernel writes spaces, tabs, newlines and backslashes as octal numbers, such as \040. */
function unescapeOctal(text: string): string {
  return text.replaceAll(/\\(\d{3})/g, (_, code: string) =>
    String.fromCharCode(Number.parseInt(code, 8)),
  );
}
