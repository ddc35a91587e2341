// @ts-check
/**
 * Builds the page of the web console: one script that is loaded at once, and others that are loaded
 * when they are needed.
 */
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { rolldown } from "rolldown";

const root = fileURLToPath(new URL("../..", import.meta.url));
const source = join(root, "packages/console/src/page");
const folder = `${root}node_modules/.cache/sagong-page`;

/**
 * Writes the files, and returns the paths of all included modules.
 * @returns {Promise<readonly string[]>}
 */
export async function buildPage() {
  const bundle = await rolldown({
    cwd: root,
    input: { console: `${source}/main.tsx` },
    platform: "browser",
    // Skips the unused icons of lucide, which are most of the modules.
    experimental: { lazyBarrel: true },
    // Only the page's own modules have side effects when loaded. From all other modules, only the
    // used code is bundled.
    treeshake: {
      moduleSideEffects: (id) =>
        id.startsWith(source) ||
        !(id.startsWith(join(root, "packages/")) || id.includes(`${sep}lucide-`)),
    },
    resolve: { conditionNames: ["browser", "import", "default"] },
    tsconfig: `${root}tsconfig.browser.json`,
    onLog: (level, log) => {
      throw new Error(`Cannot build the console's page: ${level}: ${log.message}`);
    },
  });
  const { output } = await bundle.write({
    dir: folder,
    format: "es",
    cleanDir: true,
    minify: true,
    entryFileNames: "[name].js",
    chunkFileNames: "[name].js",
    codeSplitting: { groups: [{ name: "shared", minShareCount: 2 }] },
  });
  await bundle.close();
  checkServed(output.map(({ fileName }) => fileName));
  mkdirSync(folder, { recursive: true });
  const styles = readdirSync(`${source}/styles`).sort();
  const files = [
    `${root}node_modules/@xterm/xterm/css/xterm.css`,
    `${root}node_modules/uplot/dist/uPlot.min.css`,
    ...styles.map((name) => `${source}/styles/${name}`),
  ];
  const css = files.map((path) => readFileSync(path, "utf8")).join("\n");
  writeFileSync(`${folder}/console.css`, css);
  for (const name of ["console.html", "icon.svg"])
    copyFileSync(`${source}/${name}`, `${folder}/${name}`);
  return output.flatMap((part) => (part.type === "chunk" ? part.moduleIds : []));
}

/**
 * Throws if the console's server does not know one of the scripts. The page would stay empty.
 * @param {readonly string[]} names
 */
function checkServed(names) {
  const list = "packages/console/src/server/page-files.ts";
  const served = readFileSync(`${root}${list}`, "utf8");
  const missing = names.filter((name) => !served.includes(`"/${name}"`));
  if (missing.length > 0) throw new Error(`Add ${missing.join(" and ")} to ${list}`);
}
