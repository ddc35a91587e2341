// @ts-check
/**
 * `npm run build`: checks the types of the source, and that each part of it imports only what can
 * run there. With `--scripts`, it also checks scripts and examples.
 */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import * as ts from "typescript/sync";
import { root } from "../lib/prepare.mjs";

const TSC = `${root}node_modules/typescript/bin/tsc`;
const NODE = "tsconfig.node.json";
const PURE = "tsconfig.pure.json";
const BROWSER = "tsconfig.browser.json";
const OWN_IMPORT = /^(?:import|export) (?:[^;=]*? from )?"((?:\.|@sagong\/)[^"]+)";/gm;
/** The console shows these packages' results. Its bundle takes only their pure modules. */
const SHOWN_IN_CONSOLE = /^@sagong\/(?:client|insight)\//;

const { status } = spawnSync(process.execPath, [TSC, "-p", NODE], { cwd: root, stdio: "inherit" });
if (status !== 0) process.exit(1);
using api = new ts.API({ cwd: root });
const faults = [
  ...findForeignImports(NODE),
  ...findForeignImports(PURE),
  ...findForeignImports(BROWSER, PURE),
  ...findTypeErrors(PURE),
  ...findTypeErrors(BROWSER),
  ...(process.argv.includes("--scripts") ? findTypeErrors("scripts/tsconfig.json") : []),
];
for (const fault of faults) console.error(fault);
process.exitCode = faults.length === 0 ? 0 : 1;

/** @param {[project: string, ...importable: string[]]} names */
function* findForeignImports(...names) {
  const allowed = new Set(names.flatMap(filesOf));
  for (const file of filesOf(names[0])) {
    const isConsole = file.startsWith(resolve(root, "packages/console"));
    for (const [, path] of readFileSync(file, "utf8").matchAll(OWN_IMPORT)) {
      const target = path.startsWith(".")
        ? resolve(file, "..", path)
        : fileURLToPath(import.meta.resolve(path));
      if (allowed.has(target) || (isConsole && SHOWN_IN_CONSOLE.test(path))) continue;
      yield `${file} imports "${path}": expected a file of ${names.join(" or ")}`;
    }
  }
}

/** @param {string} name */
function filesOf(name) {
  return api.parseConfigFile(`${root}${name}`).fileNames.map((file) => resolve(file));
}

/**
 * Checks a project without the packages' files that it only imports. The console imports types from
 * modules that need Node, and `tsc` would report their errors too.
 * @param {string} name
 */
function* findTypeErrors(name) {
  const config = `${root}${name}`;
  const project = api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config);
  if (project === undefined) throw new Error(`Cannot open ${name}`);
  const { program, parsedCommandLine } = project;
  const loaded = program.getSourceFileNames();
  if ([PURE, BROWSER].includes(name) && loaded.some((file) => file.includes("/@types/node/")))
    yield `${name} loads the types of Node. To see why, run npx tsc -p ${name} --explainFiles`;
  const scripts = loaded.filter((file) => file.endsWith(".mjs"));
  const files = [...new Set([...parsedCommandLine.fileNames, ...scripts])];
  const errors = [
    ...program.getConfigFileParsingDiagnostics(),
    ...program.getProgramDiagnostics(),
    ...program.getSyntacticDiagnostics(files),
    ...program.getSemanticDiagnostics(files),
  ];
  if (errors.length > 0) yield `${name}:\n${ts.formatDiagnostics(errors, api)}`;
}
