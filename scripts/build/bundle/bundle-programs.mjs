// @ts-check
/**
 * Bundles the JavaScript of the package into readable modules with shared chunks. The command line
 * still loads code per command. Small libraries of plain JavaScript are included.
 */
import { createHash } from "node:crypto";
import { basename, join, resolve, sep } from "node:path";
import { build, rolldown } from "rolldown";
import { commitOf, withCommitStamp } from "../stamp-commit.mjs";
import { allowBundling, OLD_NODE_WARNING } from "./host-entries.mjs";
import { packageOf } from "./libraries.mjs";
import { mergeChunks } from "./merge-chunks.mjs";
import { unfakedGlobals, unfakedModulesPlugin } from "./unfaked-platform.mjs";

/** Entry that users import → its source file. */
const LIBRARY_ENTRIES = {
  index: "packages/orchestrator/src/index.ts",
  client: "packages/orchestrator/src/client/index.ts",
  testing: "packages/orchestrator/src/testing/index.ts",
  operator: "packages/operator/src/index.ts",
};
const ENTRIES = { ...LIBRARY_ENTRIES, main: "packages/cli/src/main.ts" };

/** The imports on demand that a script may share with the other commands. */
const SCRIPT_LIBRARIES = new Set(["ws", "tinyglobby", "./socks-client.ts"]);

const APPS_IMPORT = /const (\{[\w, ]+\}) = await import\(("@sagong\/apps\/\w+")\);/g;
const BUILTIN_IMPORT = /^import (\{[\w, ]+\}) from ("node:\w+");$/gm;

/** Matches the files of the page that `sagong chaos` writes. */
const TIMELINE_PAGE = /report[\\/]page[\\/]/;
/** Matches the URL of a worker thread's program, such as `./job-worker.ts`. */
const WORKER_URL = /new URL\("([\w./-]+-worker\.ts)", import\.meta\.url\)/;

/**
 * Writes the modules and returns the paths of all included modules.
 * @param {{ root: string, folder: string, external: readonly string[], isQuick?: boolean }} options
 * `external`: packages that are installed as dependencies and not included.
 * `isQuick`: keeps the small chunks. Bundling takes half the time, but commands start later.
 * @returns {Promise<readonly string[]>}
 */
export async function bundlePrograms({ root, folder, external, isQuick = false }) {
  /** @type {import("rolldown").InputOptions} */
  const common = {
    cwd: root,
    platform: "node",
    external: [...external],
    // Sagong's modules have no side effects when they are loaded. Therefore a command loads only
    // the code that it uses, not everything in the same `index.ts`. As a result, `sagong node`
    // loads half as much code, and `sagong kv` a sixth. Each command would also load 35 kB of
    // unused decoders from @exodus/bytes.
    treeshake: {
      moduleSideEffects: (id) => !id.startsWith(join(root, "packages/")) && !id.includes("@exodus"),
    },
    resolve: { conditionNames: ["node", "import", "default"] },
  };
  const bundle = await rolldown({
    ...common,
    input: ENTRIES,
    transform: { inject: unfakedGlobals(root) },
    // Copies files that are read with `new URL("…", import.meta.url)` and corrects their paths.
    experimental: { resolveNewUrlToAsset: true },
    // Chunk groups that omit some of their imported modules need this option. The entries still
    // export the same names.
    preserveEntrySignatures: "allow-extension",
    plugins: [
      commitPlugin(root),
      workersPlugin(common),
      lazyEntriesPlugin(root),
      unfakedModulesPlugin(root),
      tidyOutputPlugin(),
    ],
    onLog: (level, log) => {
      throw new Error(`Cannot bundle: ${level}: ${log.message}`);
    },
  });
  /** @type {import("rolldown").OutputOptions} */
  const options = {
    format: "es",
    // V8 keeps the source text of loaded modules. A single non-Latin character makes it use two
    // bytes per character.
    charset: "ascii",
    comments: { legal: true, annotation: false, jsdoc: false },
    banner: ({ isEntry, name }) => (isEntry && name in LIBRARY_ENTRIES ? OLD_NODE_WARNING : ""),
    entryFileNames: "[name].js",
    chunkFileNames: (chunk) => `chunks/${chunkName(chunk)}.js`,
    assetFileNames: ({ originalFileNames: [source = ""] }) =>
      `${TIMELINE_PAGE.test(source) ? "timeline/" : ""}[name][extname]`,
  };
  const { output } = await bundle.write({
    ...options,
    // A process may load a chunk after its package was replaced. The hash keeps it from loading a
    // chunk of another version.
    chunkFileNames: (chunk) => `chunks/${chunkName(chunk)}-[hash:8].js`,
    hashCharacters: "hex",
    dir: folder,
    cleanDir: true,
    ...(isQuick ? { minify: false } : { codeSplitting: await planFiles(bundle, options) }),
  });
  await bundle.close();
  const chunks = output.filter((part) => part.type === "chunk");
  await bundleStart(common, folder, chunks);
  return chunks.flatMap(({ moduleIds }) => moduleIds);
}

/**
 * Writes program.js and the scripts of the short commands. They share no chunks, because each
 * further module costs a millisecond.
 * @param {import("rolldown").InputOptions} options
 * @param {string} folder
 * @param {readonly import("rolldown").OutputChunk[]} chunks
 */
async function bundleStart(options, folder, chunks) {
  /** @type {import("rolldown").OutputOptions} */
  const output = { charset: "ascii", comments: { legal: true, annotation: false, jsdoc: false } };
  await build([
    {
      ...options,
      input: "packages/cli/src/program.ts",
      external: ["./main.ts"],
      makeAbsoluteExternalsRelative: false,
      // An `import` of Node's modules evaluates their lazy exports, such as all streams of `fs`.
      plugins: [
        {
          name: "builtins",
          renderChunk: (code) =>
            code.replaceAll(BUILTIN_IMPORT, "const $1 = process.getBuiltinModule($2);"),
        },
      ],
      output: { ...output, file: `${folder}/program.js`, paths: { "./main.ts": "./main.js" } },
    },
    ...["kv", "objects"].map((name) => ({
      ...options,
      input: `packages/cli/src/${name}-main.ts`,
      experimental: { resolveNewUrlToAsset: true },
      makeAbsoluteExternalsRelative: false,
      plugins: [scriptPlugin(chunks)],
      output: {
        ...output,
        dir: folder,
        entryFileNames: `${name}.cjs`,
        assetFileNames: "[name][extname]",
        format: /** @type {const} */ ("cjs"),
        codeSplitting: false,
        strict: true,
        // The global loads ten modules.
        intro:
          "const performance = { now: () => process.uptime() * 1000, timeOrigin: Date.now() - process.uptime() * 1000 };",
      },
    })),
  ]);
}

/**
 * Makes a script for cached-script.ts. The script loads rarely needed libraries from the chunks.
 * Our own lazy imports are bundled into the script, so that `instanceof` sees one class for each error.
 * @param {readonly import("rolldown").OutputChunk[]} chunks
 * @returns {import("rolldown").Plugin}
 */
function scriptPlugin(chunks) {
  return {
    name: "script",
    transform: {
      filter: { id: /[\\/]session\.ts$/ },
      handler(code) {
        const imports = [...code.matchAll(APPS_IMPORT)].map(
          ([, names, source]) => `import ${names} from ${source};\n`,
        );
        return code.replaceAll(APPS_IMPORT, "") + imports.join("");
      },
    },
    async resolveDynamicImport(source, importer) {
      const library = SCRIPT_LIBRARIES.has(source) && (await this.resolve(source, importer));
      const chunk = library && chunks.find(({ facadeModuleId }) => facadeModuleId === library.id);
      // If it were not external, even an unused import would keep its modules.
      return { id: chunk ? `./${chunk.fileName}` : source, external: true };
    },
    renderChunk(code, { fileName }) {
      const script = code.replaceAll('import("./chunks/', 'importModule("./chunks/');
      const [lacking] =
        /\bimport\(.*|\bperformance\.(?!now|timeOrigin)|\brequire\("(?!node:|url"|process"|buffer").*/.exec(
          script,
        ) ?? [];
      if (lacking) this.error(`${fileName} cannot use ${lacking}`);
      // Commander would spend a millisecond on this class, and our flags are ASCII.
      return script.replace(String.raw`/\p{ID_Continue}\.\.\.`, String.raw`/\w\.\.\.`);
    },
  };
}

/**
 * Runs the bundler once to learn its chunks, and returns the groups that merge them.
 * @param {import("rolldown").RolldownBuild} bundle
 * @param {import("rolldown").OutputOptions} options
 * @returns {Promise<import("rolldown").CodeSplittingOptions>}
 */
async function planFiles(bundle, options) {
  const { output: split } = await bundle.generate({ ...options, minify: false });
  const files = mergeChunks(
    split
      .filter((part) => part.type === "chunk")
      // The bundler's own objects have slow getters.
      .map(({ fileName, code, moduleIds, facadeModuleId }) => ({
        fileName,
        code,
        moduleIds,
        facadeModuleId,
      })),
  );
  const fileOf = new Map(
    files.flatMap((chunks) => {
      const longest = chunks.reduce((a, b) => (b.code.length > a.code.length ? b : a));
      const name = longest.fileName.replace(/^chunks\/|\.js$/g, "");
      return chunks.flatMap(({ moduleIds }) => moduleIds.map((id) => [id, name]));
    }),
  );
  return {
    groups: [{ debugName: "files", name: (id) => fileOf.get(id) ?? null }],
    includeDependenciesRecursively: false,
  };
}

/** @param {string} root @returns {import("rolldown").Plugin} */
function commitPlugin(root) {
  const versions = /[\\/]base[\\/]src[\\/]versions\.ts$/;
  return {
    name: "commit",
    transform: {
      filter: { id: versions },
      handler: (code) => withCommitStamp(code, commitOf(root)),
    },
  };
}

/**
 * Bundles the program of each worker thread into one file, so that a worker loads only its own code.
 * @param {import("rolldown").InputOptions} options
 * @returns {import("rolldown").Plugin}
 */
function workersPlugin(options) {
  /** Both runs of the bundler need the same code. @type {Map<string, string>} */
  const sources = new Map();
  return {
    name: "workers",
    transform: {
      // The bundler searches a text much faster than a pattern.
      filter: { code: '-worker.ts", import.meta.url' },
      async handler(code, id) {
        const [url = "", path = ""] = WORKER_URL.exec(code) ?? [];
        const input = resolve(id, "..", path);
        const source = sources.get(input) ?? (await bundleWorker({ ...options, input }));
        sources.set(input, source);
        const hash = createHash("sha256").update(source).digest("hex").slice(0, 8);
        const file = this.emitFile({
          type: "asset",
          fileName: `chunks/${basename(path, ".ts")}-${hash}.js`,
          source,
        });
        return code.replace(url, `new URL(import.meta.ROLLUP_FILE_URL_${file})`);
      },
    },
  };
}

/** @param {import("rolldown").InputOptions} options */
async function bundleWorker(options) {
  const bundle = await rolldown(options);
  const { output } = await bundle.generate({ codeSplitting: false, comments: { jsdoc: false } });
  await bundle.close();
  return output[0].code;
}

/**
 * Gives each `import("@sagong/…")` a module of its own, which re-exports that package entry. If the
 * entry itself were loaded on demand, the bundler would count all of its modules as needed by every
 * command that imports one name from it, and would put them into the same chunks.
 * @param {string} root
 * @returns {import("rolldown").Plugin}
 */
function lazyEntriesPlugin(root) {
  /** Added module → source file of the entry. @type {Map<string, string>} */
  const entries = new Map();
  return {
    name: "lazy-entries",
    resolveId: {
      filter: { id: /^@sagong\// },
      async handler(source, importer, { kind }) {
        if (kind !== "dynamic-import") return null;
        const entry = await this.resolve(source, importer);
        if (!entry) return null;
        const id = join(
          root,
          `packages/lazy-${source.replace("@sagong/", "").replaceAll("/", "-")}.js`,
        );
        entries.set(id, entry.id);
        return id;
      },
    },
    load: {
      filter: { id: /\/packages\/lazy-[^/]+$/ },
      handler: (id) => `export * from ${JSON.stringify(entries.get(id))};`,
    },
  };
}

/**
 * Removes imports that bind no name. They only run the other chunk's
 * code, and our modules have no side effects when loaded.
 * @returns {import("rolldown").Plugin}
 */
function tidyOutputPlugin() {
  return {
    name: "printed",
    generateBundle(_, bundle) {
      for (const part of Object.values(bundle)) {
        if (part.type !== "chunk") continue;
        part.code = allowBundling(part.code.replaceAll(/^import "\.[^"]*";\n/gm, ""));
      }
    },
  };
}

/**
 * Names a chunk after its last module, which imports the others. If that module is an `index.ts` or
 * belongs to a library, the chunk has the name of the package.
 * @param {{ name: string, moduleIds: readonly string[] }} chunk
 */
function chunkName({ name, moduleIds }) {
  const last = (moduleIds.at(-1) ?? "").replaceAll(sep, "/");
  const [, owner] = /\/packages\/([^/]+)\/src\/index\.ts$/.exec(last) ?? [];
  return owner ?? packageOf(last)?.replaceAll(/[@/]+/g, "-").replace(/^-/, "") ?? name;
}
