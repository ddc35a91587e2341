#!/usr/bin/env node
// Entry point in a clone of the repository. Runs the last output of `npm run build` or `npm start`.
import { statSync } from "node:fs";
import { checkNode } from "../../../bin/check-node.mjs";

checkNode();
const cache = new URL("../../../node_modules/.cache/", import.meta.url);
const timeOf = (url) => statSync(url, { throwIfNoEntry: false })?.mtimeMs ?? 0;
const built = new URL("../dist/program.js", import.meta.url);
const bundle = new URL("sagong/program.js", cache);
const builtMs = timeOf(built) && Math.max(timeOf(built), timeOf(new URL("sagong-build", cache)));
if (!builtMs && !timeOf(bundle)) {
  console.error("sagong is not built yet: run `npm run build` in the repository first");
  process.exit(1);
}
await import(timeOf(bundle) > builtMs ? bundle.href : built.href);
