// @ts-check
/**
 * Writes the type declarations that the package's entries need. Each import
 * points directly to the file that declares the name. An `index.ts` only re-exports names, so only
 * the entries' own `index.ts` files are shipped. Declarations that only other `index.ts` files need
 * are left out, too.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import * as ts from "typescript/sync";
import { root } from "../../lib/prepare.mjs";

/** @typedef {(path: string) => string} Read Returns the declarations of a source file in `packages`. */

/** Matches `import type { A, B as C } from "x";` on one or several lines. */
const STATEMENT = /^(import|export)( type)? \{([^}]*)\} from "([^"]+)";$/gm;
/** Matches a module whose only statement re-exports all names of another module. */
const WHOLE = /^export \* from "([^"]+)";$/m;
/** Matches all other references to modules outside of comments. */
const OTHER = /^(?:import|export \*)[^{\n]*"[^"]+";$|^[^*\n]*\bimport\("[^"]+"\)/m;

/** Types that a compiler for ES2022 to ES2025 knows only with an additional library. */
const DISPOSABLE = /\b(?:Async)?Disposable\b|\bSymbol\.(?:asyncDispose|dispose)\b/;
const DISPOSABLE_LIBRARY = '/// <reference lib="esnext.disposable" />\n';

/** @param {string} folder Gets the content of the package's `dist/types`. */
export function writeDeclarations(folder) {
  using api = new ts.API({ cwd: root });
  const config = `${root}tsconfig.node.json`;
  const project = api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config);
  /** @type {Map<string, string>} */
  const texts = new Map();
  /** @type {Read} */
  const emit = (path) => {
    const output = project?.program.getDeclarationEmit([`${root}packages/${path}`]);
    const [file] = output?.outputFiles.values() ?? [];
    if (file === undefined)
      throw new Error(`Cannot declare the types of ${path}: run npm run build`);
    return file.text;
  };
  /** @type {Read} */
  const read = (path) => texts.getOrInsertComputed(path, emit);
  const { exports } = JSON.parse(readFileSync(`${root}package.json`, "utf8"));
  /** @type {string[]} */
  const waiting = Object.values(exports).flatMap(
    ({ types }) => types?.replace(/^\.\/dist\/types\/(\w+)(.+)\.d\.ts$/, "$1/src$2.ts") ?? [],
  );
  const seen = new Set(waiting);
  for (const path of waiting) {
    const text = read(path);
    const rewritten = text.replaceAll(STATEMENT, (statement, verb, type = "", names, specifier) => {
      if (specifier.startsWith("node:")) return statement;
      const found = findDeclarations(read, resolve(path, specifier), names);
      return [...found]
        .map(([target, items]) => {
          if (!seen.has(target)) waiting.push(target);
          seen.add(target);
          const from = relativeTo(packagePathOf(path), packagePathOf(target));
          return `${verb}${type} { ${items.join(", ")} } from "${from}";`;
        })
        .join("\n");
    });
    const [other] = OTHER.exec(rewritten) ?? [];
    if (other)
      throw new Error(`Cannot ship the types of ${path}: expected named imports: ${other}`);
    const place = join(folder, packagePathOf(path));
    mkdirSync(dirname(place), { recursive: true });
    writeFileSync(place, (DISPOSABLE.test(rewritten) ? DISPOSABLE_LIBRARY : "") + rewritten);
  }
}

/**
 * Finds the files that declare the names in a list such as `type A, B as C`. Returns each file with
 * its part of the list.
 * @param {Read} read
 * @param {string} path File that the names are imported from.
 * @param {string} names
 * @returns {Map<string, string[]>}
 */
function findDeclarations(read, path, names) {
  /** @type {Map<string, string[]>} */
  const found = new Map();
  for (const item of names.split(",").map((name) => name.trim())) {
    if (item === "") continue;
    const [, type = "", name = "", alias = name] = /^(type )?(\w+)(?: as (\w+))?$/.exec(item) ?? [];
    const [target, original] = declarationOf(read, path, name);
    const renamed = original === alias ? original : `${original} as ${alias}`;
    found.set(target, [...(found.get(target) ?? []), `${type}${renamed}`]);
  }
  return found;
}

/**
 * Follows the re-exports of a name. Returns the file that declares it, and its name there.
 * @param {Read} read
 * @param {string} path
 * @param {string} name
 * @returns {readonly [path: string, name: string]}
 */
function declarationOf(read, path, name) {
  const text = read(path);
  for (const [, verb, , names = "", specifier = ""] of text.matchAll(STATEMENT)) {
    const item = new RegExp(`(?:^|[\\s,])(?:(\\w+) as )?${name}(?:,|\\s*$)`).exec(names);
    if (verb !== "export" || !item) continue;
    return declarationOf(read, resolve(path, specifier), item[1] ?? name);
  }
  const [, whole] = WHOLE.exec(text) ?? [];
  if (whole !== undefined) return declarationOf(read, resolve(path, whole), name);
  return [path, name];
}

/**
 * @param {string} from
 * @param {string} specifier
 */
function resolve(from, specifier) {
  if (specifier.startsWith(".")) return join(dirname(from), specifier);
  const [, name, subpath = ""] = /^@sagong\/([^/]+)(\/.+)?$/.exec(specifier) ?? [];
  if (name !== undefined) return exportOf(name, `.${subpath}`);
  throw new Error(`Cannot ship the types of ${from}: a user has no "${specifier}" for them`);
}

/**
 * @param {string} name
 * @param {string} subpath
 */
function exportOf(name, subpath) {
  const { exports } = JSON.parse(readFileSync(`${root}packages/${name}/package.json`, "utf8"));
  const source = exports[subpath] ?? exports["./gen/*"];
  return join(name, source.replace("*", subpath.slice("./gen/".length)));
}

/**
 * Path in the package: `kv/src/client/index.ts` becomes `kv/client/index.d.ts`.
 * @param {string} path
 */
function packagePathOf(path) {
  return path.replace("/src/", "/").replace(/ts$/, "d.ts");
}

/**
 * @param {string} from
 * @param {string} to
 */
function relativeTo(from, to) {
  const path = relative(dirname(from), to).replace(/\.d\.ts$/, ".js");
  return path.startsWith(".") ? path : `./${path}`;
}
