/**
 * Compares two ways to load the package's modules: as scripts from the compiled-code cache, and
 * with Node.js' own loader. Scripts differ from modules in their imports, exports, `import()` and
 * `import.meta`.
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { inspect } from "node:util";
import { constants, Script } from "node:vm";
import { CodeCache } from "../../../packages/cli/src/code-cache/code-cache.js";
import { ScriptLoader } from "../../../packages/cli/src/code-cache/script-loader.js";

type Exports = Readonly<Record<string, unknown>>;

/**
 * This module loads users' modules with Node's own `import()`, so it is never loaded as a script.
 */
const ONLY_A_MODULE = /operator-command/;

/**
 * `folder` is the program's folder, and `modules` are paths inside it. Returns a line for each
 * difference.
 */
export async function findScriptLoadDifferences(
  folder: string,
  modules: readonly string[],
): Promise<readonly string[]> {
  const both = await loadInBothWays(folder, modules);
  return modules.flatMap((module) => {
    const code = readFileSync(join(folder, module), "utf8");
    const [asScript = {}, asModule = {}] = both.map((loaded) => loaded[module]);
    const names = new Set([...Object.keys(asScript), ...Object.keys(asModule)]);
    const differences = [...names].filter(
      // An undefined export gets its value later, and scripts that import it do not see the change.
      (name) => asModule[name] === undefined || textOf(asScript[name]) !== textOf(asModule[name]),
    );
    return [
      ...differences,
      ...unknownImports(code, folder),
      ...findUnsupportedCode(code, module),
    ].map((difference) => `${module}: ${difference}`);
  });
}

/** Loads all modules as scripts, and then with Node's own loader. */
async function loadInBothWays(
  folder: string,
  modules: readonly string[],
): Promise<readonly Readonly<Record<string, Exports>>[]> {
  const scripts: Record<string, Exports> = {};
  const main = join(folder, "all-modules.js");
  const lines = modules.map((id) => `loaded["${id}"] = await import("${id}");`);
  writeFileSync(main, `const { loaded } = globalThis;\n${lines.join("\n")}\n`);
  Object.assign(globalThis, { loaded: scripts });
  try {
    await new ScriptLoader(
      new CodeCache(join(folder, "all-modules.code-cache"), process.version),
    ).run(main);
  } finally {
    Reflect.deleteProperty(globalThis, "loaded");
    rmSync(main);
  }
  // The test runner would replace `import()` in this file.
  const importModuleDynamically = constants.USE_MAIN_CONTEXT_DEFAULT_LOADER;
  const ownImport: (url: string) => Promise<Exports> = new Script("(url) => import(url)", {
    importModuleDynamically,
  }).runInThisContext();
  const load = async (id: string): Promise<readonly [string, Exports]> => [
    id,
    await ownImport(pathToFileURL(join(folder, id)).href),
  ];
  return [scripts, Object.fromEntries(await Promise.all(modules.map(load)))];
}

/** Returns the source code for a function, and plain text for any other value. */
function textOf(value: unknown): string {
  if (typeof value !== "function") return inspect(value, { depth: 4, maxArrayLength: null });
  return String(value).replaceAll("$import(", "import(").replaceAll("$url", "import.meta.url");
}

/** Imported names that a package lacks when it is loaded with `require()`. */
function unknownImports(code: string, folder: string): readonly string[] {
  const require = createRequire(join(folder, "main.js"));
  return [...code.matchAll(/^import (.*) from "([^."][^"]*)";$/gm)]
    .filter(([, , id = ""]) => !isBuiltin(id))
    .flatMap(([, names = "", id = ""]) => {
      const exports: Exports = require(id);
      const imported = names.replaceAll(/^\{ | \}$/g, "").split(", ");
      return imported
        .map((name) => name.replace(/ as .*/, ""))
        .filter((name) => exports[name] === undefined)
        .map((name) => `imports ${name} from ${id}`);
    });
}

/** Code that scripts cannot express: exported variables that change, and `import()` of a variable. */
function findUnsupportedCode(code: string, module: string): readonly string[] {
  const exported = /^export \{(.*)\}/m.exec(code)?.[1]?.split(/[ ,]+/) ?? [];
  const variables = [...code.matchAll(/^let (\w+)/gm)].map(([, name = ""]) => name);
  const imports = ONLY_A_MODULE.test(module) ? null : code.match(/(?<![.#$\w])import\([^"].*/g);
  return [...variables.filter((name) => exported.includes(name)), ...(imports ?? [])];
}
