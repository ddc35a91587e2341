/** Facts about the machine and its user that several checks need. */
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { installCommand } from "@sagong/base/real";
import { canOwnFiles, rootlessObstacles } from "@sagong/node/runtime";
import type { MachineFacts } from "../rules/machine-facts.js";

export function readMachineFacts(): MachineFacts {
  const isLinux = process.platform === "linux";
  const isRoot = process.getuid?.() === 0;
  const mayMount = isLinux && isRoot && canOwnFiles();
  return {
    isLinux,
    isRoot,
    mayMount,
    obstacles: isLinux && !mayMount ? rootlessObstacles() : [],
    install: (packages) => installCommand(packages) ?? `sudo apt-get install ${packages}`,
  };
}

/**
 * Returns the path, or its nearest existing parent. A start would create the missing folders there.
 */
export function nearestExisting(path: string): string {
  return existsSync(path) || path === dirname(path) ? path : nearestExisting(dirname(path));
}
