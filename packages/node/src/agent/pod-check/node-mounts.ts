/** The machine's files that Node.js needs in a container whose image is empty. */
import { existsSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Mount } from "../runtime/runtime.js";

/** Places of the loader and of libraries, including the stores of Nix and Guix. */
const SYSTEM_PATHS: readonly string[] = [
  "/usr",
  "/lib",
  "/lib64",
  "/etc/ld.so.cache",
  "/nix/store",
  "/gnu/store",
];

export function nodeMounts(): readonly Mount[] {
  return nodePaths(process.execPath, readFileSync("/proc/self/maps", "utf8"))
    .filter((path) => existsSync(path))
    .map((path) => ({ containerPath: path, hostPath: path, readOnly: true }));
}

/**
 * `maps` lists the files that this process has loaded (proc_pid_maps(5)). A library needs its whole
 * folder, because the loader finds it by a link. No path of the result lies below another one.
 */
export function nodePaths(program: string, maps: string): readonly string[] {
  const libraries = maps.match(/(?<= )\/.+\.so(?:\.\d+)*$/gm) ?? [];
  const all = [...new Set([...SYSTEM_PATHS, program, ...libraries.map((one) => dirname(one))])];
  return all.filter((path) => !all.some((other) => path.startsWith(`${other}/`)));
}
