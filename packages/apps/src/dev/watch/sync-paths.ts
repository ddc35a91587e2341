/** Copies changed paths of a `sync` rule to the folders that a service's containers mount. */
import { lstatSync, mkdirSync, realpathSync, rmSync, type Stats } from "node:fs";
import { join, relative } from "node:path";
import { errorText } from "@sagong/base";
import { removeTreeSync } from "@sagong/base/real";
import type { WatchRule } from "@sagong/compose";
import { copyPath, type StagedFiles, stagedPath } from "./copy-path.ts";
import { ifPresent } from "./if-present.ts";

export interface SyncResult {
  /**
   * Whether a mounted folder has become a file, or the reverse. An existing mount cannot follow
   * such a change.
   */
  readonly needsNewMount: boolean;
  /** A sentence for each path that could not be copied. */
  readonly errors: readonly string[];
}

/** A path below a folder. */
interface RootedPath {
  readonly root: string;
  readonly path: string;
}

/** `paths` are relative to the rule's path. */
export function syncPaths(
  { path: given, target = "" }: Pick<WatchRule, "path" | "target">,
  staged: readonly StagedFiles[],
  paths: readonly string[],
): SyncResult {
  const errors: string[] = [];
  let needsNewMount = false;
  for (const path of paths) {
    const inContainer = join(target, path);
    const mount = staged.find((one) => stagedPath([one], inContainer) !== undefined);
    if (!mount) continue;
    try {
      const from = { root: ifPresent(() => realpathSync(given)) ?? given, path };
      const to = { root: mount.source, path: relative(mount.target, inContainer) };
      if (!syncPath(from, to)) needsNewMount = true;
    } catch (error) {
      errors.push(`cannot copy ${join(given, path)}: ${errorText(error)}`);
    }
  }
  return { needsNewMount, errors };
}

/** Returns false if the mount has the wrong kind. */
function syncPath(from: RootedPath, to: RootedPath): boolean {
  const found = statsWithoutLinks(from);
  const [source, copy] = [join(from.root, from.path), join(to.root, to.path)];
  const isFolderMount = lstatSync(to.root).isDirectory();
  if (to.path === "") {
    // Never remove a mounted path, because containers would keep the deleted inode.
    if (found && found.isDirectory() !== isFolderMount) return false;
    if (found?.isFile()) copyPath(source, copy, { isMounted: true });
    return true;
  }
  if (!isFolderMount) return !found;
  if (found) {
    for (const folder of ancestorFoldersOf(to)) {
      if (lstatSync(folder, { throwIfNoEntry: false })?.isDirectory()) continue;
      rmSync(folder, { force: true });
      mkdirSync(folder);
    }
    copyPath(source, copy);
  } else if (statsWithoutLinks(to)) removeTreeSync(copy);
  return true;
}

/**
 * Undefined if the path only exists through a link. A link in an image or a container may lead to
 * any place of this machine.
 */
function statsWithoutLinks(place: RootedPath): Stats | undefined {
  return ifPresent(() =>
    ancestorFoldersOf(place).every((folder) => lstatSync(folder).isDirectory())
      ? lstatSync(join(place.root, place.path))
      : undefined,
  );
}

/** The folders between the root and the path, outermost first. */
function ancestorFoldersOf({ root, path }: RootedPath): readonly string[] {
  const names = path.split("/").slice(0, -1);
  return names.map((_name, at) => join(root, ...names.slice(0, at + 1)));
}
