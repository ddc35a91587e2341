// @ts-check
/**
 * Derives the files that a step exercises. It starts at the step's script, and follows each path
 * and package that the code names. In doubt, a file counts. Pure.
 */
import { posix } from "node:path";

/**
 * @typedef {object} Sources
 * @property {ReadonlySet<string>} paths all files, and all folders with a final slash
 * @property {(path: string) => string} read
 */

const ENTRY = /(?:npm run (verify) --|scripts\/(bench)\.mjs) ([\w-]+)/;
const TEST = /\.test\.\w+$|^packages\/[^/]+\/test\/.*\.ts$/;
/** These files count only for the steps that reach them. All others count for every step. */
const OPTIONAL =
  /^(?:packages|test|docs|examples|site)\/|^scripts\/(?!build\/)|^\.(?:ci|git|ox)|^vitest\./;
/** Folders of unrelated files, which never count as a whole. */
const MIXED_FOLDER = /^(?:packages|scripts|scripts\/(?:bench|lib|verify)|test|test\/support)\/$/;
const COMMENT_LINE = /^\s*(?:\/\/.*|\/\*\*|\* .*|\/\*\*.*\*\/)$/gm;

/**
 * Returns a test of whether the step exercises a path, which may be that of a deleted file.
 * @param {import("./steps.mjs").Step} step @param {Sources} sources
 * @returns {(path: string) => boolean}
 */
export function exercisedFiles({ command, summary }, sources) {
  const [, verify, bench, name] = ENTRY.exec(command) ?? [];
  const entry = `scripts/${verify ?? bench}/${name}.mjs`;
  if (!sources.paths.has(entry)) return () => true;
  // A set's loop also visits the items that are added meanwhile.
  const reached = new Set([entry, ...findReferences(entry, command, sources)]);
  for (const path of reached) for (const next of findNext(path, sources)) reached.add(next);
  // The script's own folders count as a whole, because it may load their files by computed names.
  const own = findNext(entry, sources).map((path) => path.replace(/[^/]*$/, ""));
  const folders = [...own, ...reached].filter(
    (path) => path.endsWith("/") && !MIXED_FOLDER.test(path),
  );
  return (path) => {
    // System tests also run the docs and the examples.
    if (summary === "tests") return reached.has(path) || !/\.test\.\w+$/.test(path);
    if (TEST.test(path) || path.endsWith(".md")) return false;
    if (reached.has(path) || !OPTIONAL.test(path)) return true;
    return folders.some((folder) => path.startsWith(folder));
  };
}

/** @param {string} path of a file, or of a folder with a final slash @param {Sources} sources */
function findNext(path, sources) {
  if (/^packages\/[^/]+\/$/.test(path)) {
    const { dependencies = {} } = JSON.parse(sources.read(`${path}package.json`));
    return findReferences(path, Object.keys(dependencies).join(" "), sources);
  }
  if (MIXED_FOLDER.test(path) || TEST.test(path)) return [];
  if (path.endsWith("/"))
    return [...sources.paths].filter((one) => one.startsWith(path) && !TEST.test(one));
  // Every step builds all packages with this script, also those that it never runs.
  if (path === "scripts/lib/prepare.mjs") return [];
  if (path.startsWith("scripts/build/")) return ["packages/cli/"];
  if (!/^(?:scripts|test)\/.*\.(?:m?js|ts|sh)$/.test(path)) return [];
  return findReferences(path, sources.read(path), sources);
}

/** @param {string} from @param {string} text @param {Sources} sources */
function findReferences(from, text, { paths }) {
  const code = text.replaceAll(COMMENT_LINE, "");
  const packages = [...code.matchAll(/(?:@sagong|packages)\/([\w-]+)/g)]
    .map(([, name]) => `packages/${name}/`)
    .filter((folder) => paths.has(`${folder}package.json`));
  const named = [...new Set(code.match(/[\w./-]+/g))]
    .filter((word) => /\w\/|\.(?:m?js|json|ts|sh|yaml)$/.test(word))
    .flatMap((word) => [posix.join(".", word), posix.join(from, "..", word)])
    .map((path) => path.replace(/^test\/dist\//, "test/").replace(/\/$/, ""))
    .flatMap((path) => [path, path.replace(/\.js$/, ".ts"), `${path}/`])
    .filter((path) => paths.has(path));
  return [...packages, ...named];
}
