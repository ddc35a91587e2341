/**
 * Plans the read-only mounts of a host process. Each volume is mounted onto itself, so it is also
 * protected at its path on the machine.
 */
import { existsSync, realpathSync } from "node:fs";
import { join } from "node:path";
import type { Mount } from "../../model/container-config.ts";

export interface MountAccess {
  readonly path: string;
  readonly mode: "ro" | "rw";
}

/**
 * Returns the paths to mount, inner ones first. Writable volumes and the container's `root` folder
 * are listed if they lie in a read-only volume.
 */
export function planMountAccess(mounts: readonly Mount[], root: string): readonly MountAccess[] {
  const pathsOf = (readOnly: boolean): readonly string[] =>
    mounts
      .filter((one) => one.readOnly === readOnly && existsSync(one.hostPath))
      .map(({ hostPath }) => realpathSync(hostPath));
  const writable = new Set([...pathsOf(false), realpathSync(root)]);
  const readOnly = [...new Set(pathsOf(true)).difference(writable)];
  const inner = [...writable].filter((path) =>
    readOnly.some((one) => path.startsWith(join(one, "/"))),
  );
  return [
    ...readOnly.map((path) => ({ path, mode: "ro" }) as const),
    ...inner.map((path) => ({ path, mode: "rw" }) as const),
  ].toSorted((a, b) => b.path.length - a.path.length);
}
