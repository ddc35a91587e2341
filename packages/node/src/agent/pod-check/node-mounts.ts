/** Lists the host files that Node.js needs to run in a container with an empty image. */
import { existsSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Mount } from "../runtime/model/container-config.ts";

/** Locations of the dynamic loader and libraries, including the Nix and Guix stores. */
const SYSTEM_PATHS: readonly string[] = [
  "/usr",
  "/lib",
  "/lib64",
  "/etc/ld.so.cache",
  "/nix/store",
  "/gnu/store",
];

export function nodeMounts(): readonly Mount[] {
  return nodeRuntimePaths(process.execPath, readFileSync("/proc/self/maps", "utf8"))
    .filter((path) => existsSync(path))
    .map((path) => ({ containerPath: path, hostPath: path, readOnly: true }));
}

/**
 * `maps` lists the files that this process has loaded (proc_pid_maps(5)). A library needs its whole
 * folder, because the loader finds it through a symlink. No returned path is inside another
 * returned path.
 */
export function nodeRuntimePaths(program: string, maps: string): readonly string[] {
  const libraries = maps.match(/(?<= )\/.+\.so(?:\.\d+)*$/gm) ?? [];
  const all = [...new Set([...SYSTEM_PATHS, program, ...libraries.map((one) => dirname(one))])];
  return all.filter((path) => !all.some((other) => path.startsWith(`${other}/`)));
}
