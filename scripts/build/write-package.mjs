// @ts-check
/**
 * Writes the bundled program with its dependencies to the folder in the first argument, so that it
 * runs without the clone. It needs a build, and changes nothing in the clone, where tests may run.
 */
import { cpSync, readFileSync, rmSync } from "node:fs";
import { copyFiles, programFiles } from "../../packages/cli/dist/in-container/program-files.js";
import { bundlePrograms } from "./bundle/bundle-programs.mjs";
import { root } from "../lib/prepare.mjs";

const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error("Expected the folder for the package as argument");
const { dependencies, peerDependencies } = JSON.parse(readFileSync(`${root}package.json`, "utf8"));
const external = Object.keys({ ...dependencies, ...peerDependencies });
const codeDir = `${folder}/bundle`;
await bundlePrograms({ root, folder: codeDir, external });
copyFiles(programFiles({ packageDir: root, codeDir, arch: process.arch }), folder);
rmSync(codeDir, { recursive: true });
cpSync(`${root}bin`, `${folder}/bin`, { recursive: true });
