/**
 * Finds imports from TypeScript projects that are not referenced by the importing project. Without
 * the reference, `tsc -b` may compile the importing project first, and a fresh clone fails to build.
 */
import { basename, dirname, join, normalize } from "node:path";

type ReadFile = (path: string) => string;

interface Project {
  readonly path: string;
  readonly references: readonly string[];
  has(file: string): boolean;
}

/** @param tracked Paths of all files of the repository. */
export function findMissingReferences(
  tracked: readonly string[],
  read: ReadFile,
): readonly string[] {
  const projects = tracked
    .filter((path) => /^packages\/[^/]+\/tsconfig[a-z.]*\.json$/.test(path))
    .map((path) => readProject(path, read));
  /** Each source file, and the projects that compile it. */
  const owners = new Map(
    tracked
      .filter((path) => /^packages\/[^/]+\/src\/.*\.tsx?$/.test(path))
      .map((file) => [file, projects.filter((project) => project.has(file))]),
  );
  const exports = readExports(tracked, read);
  const missing = new Set<string>();
  for (const [file, [project]] of owners) {
    if (project === undefined) continue;
    const built = withReferences(project, projects);
    for (const [, specifier = ""] of read(file).matchAll(/^(?:import|export|\}).* from "(.+)"/gm)) {
      const source = sourceOf(specifier, file, exports);
      const targets = source === undefined ? undefined : owners.get(source);
      if (targets?.some((owner) => built.has(owner)) ?? true) continue;
      missing.add(`${project.path}: reference the project of ${source}, which ${file} imports`);
    }
  }
  return [...missing];
}

/** Returns the project and all projects that it references, directly or indirectly. */
function withReferences(project: Project, projects: readonly Project[]): ReadonlySet<Project> {
  const found = new Set([project]);
  for (const { references } of found) {
    for (const one of projects) if (references.includes(one.path)) found.add(one);
  }
  return found;
}

function readProject(path: string, read: ReadFile): Project {
  const {
    include,
    exclude = [],
    references = [],
  } = JSON.parse(read(path)) as {
    readonly include: readonly string[];
    readonly exclude?: readonly string[];
    readonly references?: readonly { readonly path: string }[];
  }; // The compiler has validated this file.
  const folder = dirname(path);
  const included = include.map((glob) => patternOf(join(folder, glob)));
  const excluded = exclude.map((glob) => patternOf(join(folder, glob)));
  return {
    path,
    references: references.map((reference) => {
      const target = normalize(join(folder, reference.path));
      return target.endsWith(".json") ? target : `${target}/tsconfig.json`;
    }),
    has: (file) =>
      included.some((pattern) => pattern.test(file)) &&
      !excluded.some((pattern) => pattern.test(file)),
  };
}

/** Matches the files that a path of `include` or `exclude` names. A folder names all its files. */
function patternOf(glob: string): RegExp {
  const pattern = glob
    .replaceAll(".", "\\.")
    .replaceAll(/\*\*\/|\*/g, (stars) => (stars === "*" ? "[^/]*" : "(?:.*/)?"));
  return new RegExp(`^${pattern}(?:/|$)`);
}

/** Maps the import names of packages to their source files. `*` stands for any file. */
function readExports(tracked: readonly string[], read: ReadFile): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const path of tracked) {
    if (!/^packages\/[^/]+\/package\.json$/.test(path)) continue;
    const { name, exports } = JSON.parse(read(path)) as {
      readonly name: string;
      readonly exports: Readonly<Record<string, { readonly "sagong-source": string }>>;
    }; // Node has validated this file.
    for (const [key, { "sagong-source": source }] of Object.entries(exports)) {
      found.set(join(name, key), join(dirname(path), source));
    }
  }
  return found;
}

/** Path of the source file behind an import; undefined if it is a library. */
function sourceOf(
  specifier: string,
  file: string,
  exports: ReadonlyMap<string, string>,
): string | undefined {
  if (specifier.startsWith(".")) {
    return normalize(join(dirname(file), specifier));
  }
  const pattern = exports.get(`${dirname(specifier)}/*`);
  return exports.get(specifier) ?? pattern?.replace("*", basename(specifier));
}
