// @ts-check
/** Makes the package usable from CommonJS, from Jest without ES modules, and from a user's bundler. */
import { writeFileSync } from "node:fs";
import { NODE_MAJOR_MIN } from "../../../bin/check-node.mjs";

/** An import only warns, because parts of the library also work on older Nodes, Deno and Bun. */
export const OLD_NODE_WARNING = `if (Number.parseInt(process.versions.node, 10) < ${NODE_MAJOR_MIN})
  process.emitWarning("Sagong needs Node ${NODE_MAJOR_MIN} or later; this is " + process.version);`;

/**
 * Jest's own `require` cannot load ES modules. Node's can, so the package is loaded outside Jest's
 * sandbox. `callerGlobal()` then leads back to the test's environment.
 */
const LOADER = `"use strict";
const outer = require("node:vm").runInThisContext("globalThis");
if (outer !== globalThis) outer[Symbol.for("sagong.caller")] = globalThis;
module.exports = outer.process.getBuiltinModule("node:module").createRequire(__filename);
`;

/**
 * @param {string} folder
 * @param {readonly string[]} entries File names such as `testing.cjs`.
 */
export function writeCommonJsEntries(folder, entries) {
  writeFileSync(`${folder}/load.cjs`, LOADER);
  for (const name of entries) {
    const module = name.replace(/\.cjs$/, ".js");
    writeFileSync(`${folder}/${name}`, `module.exports = require("./load.cjs")("./${module}");\n`);
  }
  // TypeScript lets both kinds of module import the types of CommonJS, but not the other way round.
  writeFileSync(`${folder}/types/package.json`, '{ "type": "commonjs" }\n');
}

/**
 * Prepares a chunk for a user's bundler. esbuild copies no file that is read by its URL, but it
 * includes a file that is required. In its CommonJS output, `import.meta` is empty.
 * @param {string} code
 */
export function allowBundling(code) {
  // In Node's ES modules, `require` is undefined, or is the global of `node --eval`.
  const isBundled = 'typeof require === "function" && require !== globalThis.require';
  return code
    .replaceAll(
      /\bread(?:\$\d+)?\(new URL\(("[./\w-]+\.json"), import\.meta\.url\)\)/g,
      (read, path) => `${isBundled} ? require(${path}) : ${read}`,
    )
    .replaceAll(/(?<=\b_*createRequire(?:\$\d+)?\(import\.meta\.url)\)/g, " ?? __filename)");
}
