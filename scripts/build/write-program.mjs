// @ts-check
/** Writes the bundle of the clone's program to the folder in the first argument. See bundled-program.mjs. */
import { readFileSync, writeFileSync } from "node:fs";
import { bundlePrograms } from "./bundle/bundle-programs.mjs";
import { root } from "../lib/prepare.mjs";

const [folder, flag] = process.argv.slice(2);
if (folder === undefined) throw new Error("Expected the folder for the bundle as argument");
const { dependencies, peerDependencies } = JSON.parse(readFileSync(`${root}package.json`, "utf8"));
const external = Object.keys({ ...dependencies, ...peerDependencies });
await import("./page.mjs");
const isQuick = flag === "--quick";
await bundlePrograms({ root, folder, external, isQuick });
if (isQuick) writeFileSync(`${folder}/quick`, "");
