/** Facts about the machine and its user that several checks need. */
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { findExecutable, installCommand, IS_LINUX, toolFolders } from "@sagong/base/real";
import type { MachineFacts } from "@sagong/insight/doctor";
import { canOverrideFiles, findRootlessProblems } from "@sagong/node/runtime";

export function readMachineFacts(): MachineFacts {
  const isRoot = process.getuid?.() === 0;
  const mayMount = IS_LINUX && isRoot && canOverrideFiles();
  return {
    isLinux: IS_LINUX,
    isRoot,
    mayMount,
    hasUnshare: findExecutable("unshare", toolFolders()) !== undefined,
    obstacles: IS_LINUX && !mayMount ? findRootlessProblems() : [],
    install: (packages) => installCommand(packages) ?? `sudo apt-get install ${packages}`,
  };
}

/**
 * Returns the path, or its nearest existing parent. A start would create the missing folders there.
 */
export function nearestExistingPath(path: string): string {
  return existsSync(path) || path === dirname(path) ? path : nearestExistingPath(dirname(path));
}
