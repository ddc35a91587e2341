// @ts-check
/**
 * Copies the clone's bundled program with its dependencies to the folder in the first argument, so
 * that it runs without the clone.
 */
import { cpSync } from "node:fs";
import { copyFiles, programFiles } from "../../packages/orchestrator/src/archive/program-files.ts";
import { BUNDLE_FOLDER, bundleProgram } from "./bundled-program.mjs";
import { root } from "../lib/prepare.mjs";

const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error("Expected the folder for the package as argument");
await bundleProgram();
copyFiles(programFiles({ packageDir: root, codeDir: BUNDLE_FOLDER, arch: process.arch }), folder);
cpSync(`${root}bin`, `${folder}/bin`, { recursive: true });
