/** Facts about the machine and its user that several checks need. */
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { installCommand } from "@sagong/base/real";
import { canOwnFiles, type RootlessObstacle, rootlessObstacles } from "@sagong/node/runtime";

export interface MachineFacts {
  readonly isLinux: boolean;
  readonly isRoot: boolean;
  /** Whether the user is root and may mount. Nodes of other users run in a user namespace. */
  readonly mayMount: boolean;
  /** Empty if the user needs no user namespace. */
  readonly obstacles: readonly RootlessObstacle[];
  /** Returns the command that installs packages. */
  readonly install: (packages: string) => string;
}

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

/** The path itself, or the nearest one above it that exists. A start would create the others there. */
export function nearestExisting(path: string): string {
  return existsSync(path) || path === dirname(path) ? path : nearestExisting(dirname(path));
}
