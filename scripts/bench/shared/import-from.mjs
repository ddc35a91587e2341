// @ts-check
import { existsSync } from "node:fs";

/**
 * Imports a package's module from a checkout. The source of 0.3.0 runs only after its build.
 * @param {string} checkout
 * @param {string} name The package's folder, such as `base`.
 * @param {string} path The module's path in `src`, without its extension.
 */
export function importFrom(checkout, name, path) {
  const folder = `${checkout}/packages/${name}`;
  const isCompiled = existsSync(`${folder}/tsconfig.json`);
  return import(isCompiled ? `${folder}/dist/${path}.js` : `${folder}/src/${path}.ts`);
}
