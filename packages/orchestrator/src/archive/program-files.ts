/**
 * Lists the files that Sagong needs on another Linux machine: its own code, and its dependencies as
 * installed here. This machine may have another operating system, so addons that were compiled here
 * are omitted. The libraries ship prebuilt addons for Linux.
 */
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
} from "node:fs";
import { dirname, join, posix } from "node:path";
import { fileURLToPath } from "node:url";

/** Absolute paths on this machine, by their relative path in the copy. */
export type ProgramFiles = ReadonlyMap<string, string>;

export interface ProgramLocation {
  /** Folder with the package.json. */
  readonly packageDir: string;
  /** Folder with the code. Its name in the copy is `dist`. */
  readonly codeDir: string;
  /** Processor of the other machine, as in `process.arch`. Default: any. */
  readonly arch?: string | undefined;
}

/** Fields of a package.json. npm defines them. */
interface Manifest {
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
  readonly os?: readonly string[];
  readonly cpu?: readonly string[];
}

/** Types, source maps and caches, and the output of node-gyp. */
const UNUSED =
  /\.(?:[cm]?ts|tsx|map|tsbuildinfo)$|^compile-cache$|(?:^|\/)node_modules$|^build\/(?:Release|Debug)$/;

/** Finds the running program. `entry` is the module in `codeDir` that starts it. */
export function findOwnProgram(): ProgramLocation & { readonly entry: string } {
  // This module is in a chunk of the bundle, or in the source of a clone, which has a bundle.
  const codeDir = ancestors(fileURLToPath(import.meta.url), dirname)
    .flatMap((folder) => [folder, join(folder, "node_modules/.cache/sagong")])
    .find((folder) => ["main.js", "program.js"].every((name) => existsSync(join(folder, name))));
  if (codeDir === undefined) throw new Error("Cannot find the folder of the running program");
  const packageDir = ancestors(codeDir, dirname).find((one) =>
    existsSync(join(one, "package.json")),
  );
  return { packageDir: packageDir ?? codeDir, codeDir, entry: "program.js" };
}

/** Throws if a dependency is not installed. */
export function programFiles({ packageDir, codeDir, arch }: ProgramLocation): ProgramFiles {
  const files = new Map([["package.json", join(packageDir, "package.json")]]);
  const add = (target: string, folder: string): void => {
    for (const path of usedFiles(folder, arch)) files.set(`${target}/${path}`, join(folder, path));
  };
  add("dist", codeDir);
  for (const [target, folder] of placeDependencies(packageDir, arch)) add(target, folder);
  return files;
}

/** All users can read the copies, whatever the umask is. */
export function copyFiles(files: ProgramFiles, folder: string): void {
  const folders = new Set<string>();
  for (const [path, source] of files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    copyFileSync(source, join(folder, path));
    chmodSync(join(folder, path), 0o644);
    for (const parent of ancestors(posix.dirname(path))) folders.add(parent);
  }
  for (const path of folders) chmodSync(join(folder, path), 0o755);
}

/**
 * Maps each path in the copy to an installed folder. A second version of a package is nested in the
 * package that depends on it.
 */
function placeDependencies(packageDir: string, arch?: string): ReadonlyMap<string, string> {
  const placed = new Map([[".", realpathSync(packageDir)]]);
  // The loop also visits the entries that it adds.
  for (const [place, folder] of placed) {
    for (const [name, installed] of dependenciesOf(folder, arch)) {
      const modulePathIn = (parent: string): string => posix.join(parent, "node_modules", name);
      const visible = ancestors(place).find((parent) => placed.has(modulePathIn(parent)));
      if (visible === undefined) placed.set(modulePathIn("."), installed);
      else if (placed.get(modulePathIn(visible)) !== installed)
        placed.set(modulePathIn(place), installed);
    }
  }
  placed.delete(".");
  return placed;
}

function dependenciesOf(folder: string, arch?: string): readonly (readonly [string, string])[] {
  const { dependencies, optionalDependencies = {} } = readManifest(folder);
  return Object.keys({ ...dependencies, ...optionalDependencies }).flatMap((name) => {
    const found = ancestors(folder, dirname)
      .map((parent) => join(parent, "node_modules", name))
      .find((path) => existsSync(join(path, "package.json")));
    if (found === undefined) {
      if (name in optionalDependencies) return [];
      throw new Error(`Cannot find the package ${name}, which ${folder} needs`);
    }
    const { os = ["linux"], cpu } = readManifest(found);
    const fits = os.includes("linux") && (arch === undefined || (cpu?.includes(arch) ?? true));
    return fits || !(name in optionalDependencies) ? [[name, realpathSync(found)] as const] : [];
  });
}

function usedFiles(folder: string, arch?: string, below: string = "."): readonly string[] {
  return readdirSync(join(folder, below), { withFileTypes: true }).flatMap((entry) => {
    const path = posix.join(below, entry.name);
    if (UNUSED.test(path)) return [];
    const isOfLinux = new RegExp(`^linux-${arch ?? ".*"}$`).test(entry.name);
    if (below === "prebuilds" && !isOfLinux) return [];
    return entry.isDirectory() ? usedFiles(folder, arch, path) : [path];
  });
}

/** The path itself, and all folders above it. */
export function ancestors(
  path: string,
  parentOf: (path: string) => string = (one) => posix.dirname(one),
): readonly string[] {
  const parent = parentOf(path);
  return parent === path ? [path] : [path, ...ancestors(parent, parentOf)];
}

function readManifest(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as Manifest; // npm has read it.
}
