// @ts-check
/**
 * Lets tests import the compiled code instead of the source. Node loads that code without vitest's
 * transform. This saves the time to transform it, and avoids vitest's slow access to imported
 * names.
 */
import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";

/** The modules that vitest leaves to Node. */
export const BUILT_MODULES = /\/packages\/[^/]+\/dist\//;

/**
 * Returns a plugin that resolves relative imports of a package's source to its `dist` folder.
 * Imports by package name get there through the package's exports.
 * @returns {import("vitest/config").Plugin}
 */
export function builtCodePlugin() {
  return {
    name: "built-code",
    enforce: "pre",
    resolveId(specifier, importer) {
      if (importer === undefined || !/^\..*\.ts$/.test(specifier)) return null;
      const source = resolve(dirname(importer), specifier);
      const built = source.replace(/(\/packages\/[^/]+)\/src\//, "$1/dist/").replace(/ts$/, "js");
      // The console's page is bundled, so its modules have no files of their own.
      return built.includes("/dist/") && existsSync(built) && existsSync(`${built}.map`)
        ? built
        : null;
    },
  };
}
