/**
 * The root user of a user namespace cannot lift a mount's restrictions (mount_namespaces(7)). A
 * folder from such a mount can only be mounted elsewhere with the same restrictions.
 */
import { parseMountTable } from "@sagong/base/real";

const LOCKED: readonly string[] = ["nosuid", "nodev", "noexec", "ro"];

/**
 * Returns the restrictions of the mount that contains `path`. The path must not contain symlinks.
 * `mountInfo` is the content of /proc/self/mountinfo.
 */
export function lockedOptions(path: string, mountInfo: string): readonly string[] {
  const mounts = parseMountTable(mountInfo);
  const lengths = mounts.map(({ folder }) =>
    folder === "/" || path === folder || path.startsWith(`${folder}/`) ? folder.length : 0,
  );
  // If several mounts are at the same place, the last one is visible.
  const nearest = mounts[lengths.lastIndexOf(Math.max(...lengths))];
  return LOCKED.filter((option) => nearest?.options.includes(option));
}
