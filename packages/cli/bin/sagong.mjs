#!/usr/bin/env node
// Entry point in a clone of the repository. Runs the last bundle of `npm start` or `npm test`,
// or else the source.
import { checkNode } from "../../../bin/check-node.mjs";

checkNode();
const { existsSync } = process.getBuiltinModule("node:fs");
const bundle = new URL("../../../node_modules/.cache/sagong/program.js", import.meta.url);
await import(existsSync(bundle) ? bundle.href : "../src/program.ts");
