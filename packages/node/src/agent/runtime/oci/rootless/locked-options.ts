/**
 * Restrictions of a mount are locked for root of a user namespace (mount_namespaces(7)): a folder
 * from this mount can only be mounted elsewhere with the same restrictions.
 */
import { parseMountPoints } from "../../mounts.js";

const LOCKED: readonly string[] = ["nosuid", "nodev", "noexec", "ro"];

/**
 * Returns the restrictions of the mount that contains `path`, which must not contain links.
 * `mountInfo` is the content of /proc/self/mountinfo.
 */
export function lockedOptions(path: string, mountInfo: string): readonly string[] {
  const lengths = parseMountPoints(mountInfo).map((point) =>
    point === "/" || path === point || path.startsWith(`${point}/`) ? point.length : 0,
  );
  // If several mounts are at the same place, the last one is visible.
  const nearest = mountInfo.split("\n")[lengths.lastIndexOf(Math.max(...lengths))];
  const options = nearest?.split(" ")[5]?.split(",") ?? []; // The sixth field (proc(5)).
  return LOCKED.filter((option) => options.includes(option));
}
