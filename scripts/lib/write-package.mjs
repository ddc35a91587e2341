// @ts-check
/**
 * Writes the bundled program with its dependencies to the folder in the first argument, so that it
 * runs without the clone. It needs a build, and changes nothing in the clone, where tests may run.
 */
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { bundlePrograms } from "../bundle/bundle-programs.mjs";
import { root } from "./prepare.mjs";

const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error("Expected the folder for the package as argument");
const { dependencies, peerDependencies } = JSON.parse(readFileSync(`${root}package.json`, "utf8"));
const external = Object.keys({ ...dependencies, ...peerDependencies });
await bundlePrograms({ root, folder: `${folder}/dist`, external });
const selector = Object.keys(dependencies).map((name) => `#${name}, #${name} *`);
/** @type {{ location: string }[]} */
const installed = JSON.parse(
  execFileSync("npm", ["query", selector.join(", ")], { cwd: root, encoding: "utf8" }),
);
for (const path of ["package.json", "bin", ...installed.map(({ location }) => location)])
  cpSync(`${root}${path}`, `${folder}/${path}`, { recursive: true });
