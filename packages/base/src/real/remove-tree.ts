/**
 * Recursive removal that never crosses a mount, because mounted files belong to somebody else. Only
 * the mount table shows all mounts: a bind mount from the same file system has its parent's device
 * number, so `rm --one-file-system` and `find -xdev` enter it.
 */
import { lstatSync, realpathSync, rmSync } from "node:fs";
import { rm } from "node:fs/promises";
import { ifExistsSync } from "../error-code.ts";
import { MOUNT_INFO, mountsBelow } from "./mount-table.ts";

/** Removes a file, link or folder, if it exists. Throws and removes nothing if it holds a mount. */
export function removeTreeSync(path: string): void {
  checkNoMounts(path);
  rmSync(path, { recursive: true, force: true });
}

/** Like `removeTreeSync()`. */
export async function removeTree(path: string): Promise<void> {
  checkNoMounts(path);
  await rm(path, { recursive: true, force: true });
}

/** Throws if a recursive removal of the path would reach a mount. */
export function checkNoMounts(path: string): void {
  const folder = findRealFolder(path);
  const [mounted] = folder === undefined ? [] : mountsBelow(folder);
  if (mounted !== undefined)
    throw new Error(`Cannot remove ${path}: ${mounted} is mounted; unmount it first`);
}

/**
 * The same removal for shells that run without Sagong's code:
 *
 * - `remove_tree PATH` is `removeTreeSync()`. It also fails if it cannot read the mount table.
 * - `each_mount PATH COMMAND…` calls the command with each mount point at or below the path.
 *
 * `printf %b` needs a zero before each octal number. The added slash protects a final newline.
 */
export const REMOVE_TREE_SHELL: string = `
each_mount() (
  [ -d "$1" ] && [ ! -L "$1" ] && [ -e ${MOUNT_INFO} ] || exit 0
  CDPATH= cd -P -- "$1" && top=\${PWD%/} && cd / && shift || exit
  table=$(LC_ALL=C sed 's/\\\\/\\\\0/g' ${MOUNT_INFO}) || exit
  printf '%s\\n' "$table" | {
    result=0
    while read -r _ _ _ _ place _; do
      case $place in *\\\\*) place=$(printf '%b/' "$place") || exit ;; *) place=$place/ ;; esac
      case $place in "$top"/*) "$@" "\${place%/}" || result=1 ;; esac
    done
    exit $result
  }
)
refuse_mount() { printf 'Cannot remove %s: %s is mounted; unmount it first\\n' "$1" "$2" >&2; return 1; }
remove_tree() { each_mount "$1" refuse_mount "$1" && rm -rf -- "$1"; }
`;

/**
 * The same removal for `node --eval`, of a folder with a unique name. `removeTree(path)` does nothing
 * if the mount table has that name. Windows keeps a file until its process has ended, so it retries.
 */
export const REMOVE_TREE_NODE: string = `
const [fs, path] = [require("node:fs"), require("node:path")];
function removeTree(folder) {
  const table = fs.existsSync("${MOUNT_INFO}") ? fs.readFileSync("${MOUNT_INFO}", "utf8") : "";
  if (!table.includes(path.basename(folder))) fs.rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
}`;

/** Undefined unless the path is a folder. A removal does not follow a link. */
function findRealFolder(path: string): string | undefined {
  return ifExistsSync(() =>
    lstatSync(path).isDirectory() ? realpathSync.native(path) : undefined,
  );
}
