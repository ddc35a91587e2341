/** Loads the package's modules as scripts, so that their compiled code can be cached. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { CodeCache } from "./code-cache.js";
import { moduleToScript } from "./script-of-module.js";

type Exports = Readonly<Record<string, unknown>>;

type ModuleFunction = (
  exports: Exports,
  require: (id: string) => unknown,
  importModule: (id: string) => Promise<unknown>,
  url: string,
) => Promise<void> | undefined;

export class ScriptLoader {
  readonly #cache: CodeCache;
  readonly #loaded = new Map<string, Exports>();
  readonly #requireOther = createRequire(import.meta.url);

  constructor(cache: CodeCache) {
    this.#cache = cache;
  }

  /** Runs a module that no other module imports. Resolves when the module has finished. */
  async run(path: string): Promise<void> {
    await this.#run(path, {});
  }

  #load(path: string): Exports {
    const known = this.#loaded.get(path);
    if (known) return known;
    const exports = {};
    void this.#run(path, exports);
    this.#loaded.set(path, exports); // Last, because a module that failed must not seem to be loaded.
    return exports;
  }

  #run(path: string, exports: Exports): Promise<void> | undefined {
    const script = this.#cache.compile(path, moduleToScript(readModule(path)));
    const run: ModuleFunction = script.runInThisContext();
    const require = (id: string): unknown =>
      id.startsWith(".") ? this.#load(join(dirname(path), id)) : this.#requireOther(id);
    // Only Node's own import() creates the default export of a CommonJS package.
    const importModule = (id: string): Promise<unknown> =>
      id.startsWith(".") ? Promise.resolve(id).then(require) : import(id);
    return run(exports, require, importModule, pathToFileURL(path).href);
  }
}

function readModule(path: string): string {
  try {
    // The bundler writes only ASCII. Each character of such a text takes one byte of memory.
    return readFileSync(path, "latin1");
  } catch (error) {
    // File names change whenever the file content changes.
    const advice = "If sagong was replaced while it ran, restart it.";
    throw new Error(`Cannot load the module ${path} of sagong. ${advice}`, { cause: error });
  }
}
