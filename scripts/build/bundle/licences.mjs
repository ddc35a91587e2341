// @ts-check
/**
 * Collects the licences of the libraries whose code is part of the package. The package must
 * contain them.
 */
import { readdirSync, readFileSync } from "node:fs";

/**
 * The library that a module's path belongs to; undefined for Sagong's own modules.
 * @param {string} path
 */
export function packageOf(path) {
  return /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)\//.exec(path)?.[1];
}

/**
 * Returns one text with the licence of each library among `modules`. Throws if a library has no
 * licence.
 * @param {string} root
 * @param {readonly string[]} modules Paths.
 */
export function licencesOf(root, modules) {
  const paths = modules.filter(packageOf).flatMap((path) => [path, ...embeddedPaths(path)]);
  const names = new Set(paths.map(packageOf).filter((name) => name !== undefined));
  const texts = [...names].sort().map((name) => {
    const folder = `${root}node_modules/${name}`;
    const file = readdirSync(folder).find((entry) => /^licen[cs]e/i.test(entry));
    if (file === undefined) throw new Error(`Cannot bundle ${name}: it has no licence file`);
    const { version } = JSON.parse(readFileSync(`${folder}/package.json`, "utf8"));
    return `${name} ${version}\n\n${readFileSync(`${folder}/${file}`, "utf8").trim()}\n`;
  });
  return `Parts of these libraries are in the files beside this one.\n\n${texts.join("\n---\n\n")}`;
}

/**
 * A library may be a bundle itself. Its bundler names each source file in a comment.
 * @param {string} path
 */
function embeddedPaths(path) {
  return readFileSync(path, "utf8").match(/(?<=^\/\/#region ).+/gm) ?? [];
}
