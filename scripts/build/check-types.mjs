// @ts-check
/** `npm run build`: checks the types of the source. With `--scripts`, also of scripts and examples. */
import { spawnSync } from "node:child_process";
import * as ts from "typescript/sync";
import { root, TSC } from "../lib/prepare.mjs";

const WITHOUT_NODE = ["tsconfig.pure.json", "tsconfig.browser.json"];
const parts = [...WITHOUT_NODE];
if (process.argv.includes("--scripts")) parts.push("scripts/tsconfig.json");

const node = spawnSync(process.execPath, [TSC, "-p", "tsconfig.node.json"], {
  cwd: root,
  stdio: "inherit",
});
process.exitCode = node.status === 0 && parts.map(checkPart).every(Boolean) ? 0 : 1;

/**
 * Checks a project without the packages' files that it only imports. Pure code imports types from
 * modules that need Node, and `tsc` would report their errors too. Returns whether it has passed.
 * @param {string} name
 */
function checkPart(name) {
  const config = `${root}${name}`;
  using api = new ts.API({ cwd: root });
  const project = api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config);
  if (project === undefined) throw new Error(`Cannot open ${name}`);
  const { program, parsedCommandLine } = project;
  const loaded = program.getSourceFileNames();
  const seesNode = loaded.some((file) => file.includes("/@types/node/"));
  if (seesNode && WITHOUT_NODE.includes(name))
    throw new Error(
      `${name} loads the types of Node. Find out why: npx tsc -p ${name} --explainFiles`,
    );
  const scripts = loaded.filter((file) => file.endsWith(".mjs"));
  const files = [...new Set([...parsedCommandLine.fileNames, ...scripts])];
  const errors = [
    ...program.getConfigFileParsingDiagnostics(),
    ...program.getProgramDiagnostics(),
    ...program.getSyntacticDiagnostics(files),
    ...program.getSemanticDiagnostics(files),
  ];
  if (errors.length > 0) console.error(`${name}:\n${ts.formatDiagnostics(errors, api)}`);
  return errors.length === 0;
}
