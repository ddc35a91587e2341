// @ts-check
/** Finds the libraries whose code is part of the bundle. The package must contain their licences. */
import { existsSync, readdirSync, readFileSync } from "node:fs";

/**
 * @typedef {object} Library
 * @property {string} name
 * @property {string} version
 * @property {string} license An SPDX expression.
 * @property {ReadonlySet<string>} notices Its licence files, and further copyright lines of its code.
 */

const LIBRARY_FOLDER = /.*[\\/]node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)(?=[\\/])/;

/**
 * The library that a module's path belongs to; undefined for Sagong's own modules.
 * @param {string} path
 */
export function packageOf(path) {
  return LIBRARY_FOLDER.exec(path)?.[1];
}

/**
 * Returns the libraries among `modules`, and those that they embed, sorted by name. Throws if a
 * library has no licence.
 * @param {string} root
 * @param {readonly string[]} modules Paths.
 * @returns {readonly Library[]}
 */
export function findLibraries(root, modules) {
  /** @type {Map<string, ReturnType<typeof readLibrary>>} */
  const libraries = new Map();
  const add = (/** @type {ReturnType<typeof readLibrary>} */ library) => {
    const id = `${library.name} ${library.version}`;
    const first = libraries.get(id) ?? library;
    libraries.set(id, first);
    return first;
  };
  for (const path of modules.toSorted()) {
    const folder = LIBRARY_FOLDER.exec(path)?.[0];
    if (folder === undefined) continue;
    const code = readFileSync(path, "utf8");
    const { notices } = add(readLibrary(folder));
    // The bundler drops most comments.
    for (const line of code.match(/(?<=^[ /*]+)Copyright .+/gm) ?? []) notices.add(line);
    for (const source of sourcesOf(path, code).filter(packageOf)) {
      // The licence comes from the installed copy. pnpm's paths have the embedded version.
      const installed = readLibrary(`${root}node_modules/${packageOf(source)}`);
      const version = /\/\.pnpm\/@?[^@]+@([^_/]+)/.exec(source)?.[1] ?? installed.version;
      add({ ...installed, version });
    }
  }
  return [...libraries.keys()].sort().flatMap((id) => libraries.get(id) ?? []);
}

/** @param {readonly Library[]} libraries */
export function formatLicences(libraries) {
  const texts = libraries.map(
    ({ name, version, notices }) => `${name} ${version}\n\n${[...notices].join("\n\n")}\n`,
  );
  return `Parts of these libraries are in the files beside this one.\n\n${texts.join("\n---\n\n")}`;
}

/** @param {string} folder @returns {Library & { notices: Set<string> }} */
function readLibrary(folder) {
  const read = (/** @type {string} */ file) => readFileSync(`${folder}/${file}`, "utf8").trim();
  const { name, version, license } = JSON.parse(read("package.json"));
  const files = readdirSync(folder).filter((file) => /^(?:licen[cs]e|notice)/i.test(file));
  if (files.length === 0 || typeof license !== "string")
    throw new Error(`Cannot bundle ${name}: expected a licence file and the field "license"`);
  return { name, version, license, notices: new Set(files.sort().map(read)) };
}

/**
 * A library may be a bundle itself. Its source map or its comments name its source files.
 * @param {string} path @param {string} code @returns {readonly string[]}
 */
function sourcesOf(path, code) {
  const map = `${path}.map`;
  const mapped = existsSync(map) ? JSON.parse(readFileSync(map, "utf8")).sources : [];
  return [...mapped, ...(code.match(/(?<=^\/\/#region ).+/gm) ?? [])];
}
