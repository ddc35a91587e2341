/** Finds sibling folders that import each other, directly or through other siblings. */
import { dirname, join } from "node:path";

/** Returns one line per folder that is part of a ring. Files beside the folders do not count. */
export function findFolderCycles(
  sources: readonly string[],
  read: (path: string) => string,
): readonly string[] {
  const imports = new Map<string, Set<string>>();
  for (const path of sources) {
    for (const [, specifier = ""] of read(path).matchAll(/(?:from |import\()"(\.[^"]+)"/g)) {
      const from = dirname(path).split("/");
      const to = dirname(join(dirname(path), specifier)).split("/");
      const depth = from.findIndex((name, index) => name !== to[index]) + 1;
      if (depth === 0 || depth > to.length) continue;
      const folder = from.slice(0, depth).join("/");
      imports.set(folder, (imports.get(folder) ?? new Set()).add(to.slice(0, depth).join("/")));
    }
  }
  return [...imports].flatMap(([folder, direct]) => {
    const back = [...direct].filter((next) => reachableFolders(next, imports).has(folder));
    return back.length > 0 ? [`${folder} is in a ring through ${back.join(", ")}`] : [];
  });
}

function reachableFolders(
  start: string,
  imports: ReadonlyMap<string, ReadonlySet<string>>,
): ReadonlySet<string> {
  const found = new Set([start]);
  for (const folder of found) for (const next of imports.get(folder) ?? []) found.add(next);
  return found;
}
