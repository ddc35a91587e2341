#!/usr/bin/env node
// The program of the package `sagong`. A clone has its own entry point.
import { checkNode } from "./check-node.mjs";

checkNode();
// An `import` would load all of its streams.
const { existsSync } = process.getBuiltinModule("node:fs");
const workspace = new URL("../packages/cli/bin/sagong.mjs", import.meta.url);
await import(existsSync(workspace) ? workspace.href : "../dist/program.js");
