/** Measures the code that a command of the bundle loads before it runs. */
import { readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";

const IMPORT = /^(?:import|export) [^"\n]+ from "(\.[^"]+)";$/gm;

/** `folder` has the bundle. Code that the command imports on demand does not count. */
export function loadedBytes(folder: string, command: string): number {
  const main = join(folder, "main.js");
  const loader = new RegExp(`^\\t"?${command}"?: async .*?import\\("([^"]+)"\\)`, "m");
  for (const file of withImports([main])) {
    const [, path] = loader.exec(readFileSync(file, "utf8")) ?? [];
    if (path === undefined) continue;
    const files = withImports([main, join(dirname(file), path)]);
    return [...files].reduce((sum, one) => sum + statSync(one).size, 0);
  }
  throw new Error(`The bundle in ${folder} has no command "${command}"`);
}

function withImports(entries: readonly string[]): ReadonlySet<string> {
  const files = new Set(entries);
  for (const file of files) {
    for (const [, path = ""] of readFileSync(file, "utf8").matchAll(IMPORT))
      files.add(join(dirname(file), path));
  }
  return files;
}
