import { execFileSync } from "node:child_process";
import { basename, join } from "node:path";
import { repositoryRoot } from "../../../support/repository-root.ts";

/**
 * Compiles a C file of the repository into `folder`, and returns the result's path. Throws with the
 * error output of the compiler.
 */
export function compileC(source: string, folder: string, flags: readonly string[]): string {
  const result = join(folder, basename(source, ".c"));
  const words = [
    "-O2",
    "-Wall",
    "-Wextra",
    "-Werror",
    "-o",
    result,
    join(repositoryRoot(), source),
  ];
  execFileSync("cc", [...words, ...flags], { stdio: ["ignore", "ignore", "pipe"] });
  return result;
}
