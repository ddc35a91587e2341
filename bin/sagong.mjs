#!/usr/bin/env node
// The program of the package `sagong`. A clone has its own entry point.
import { existsSync } from "node:fs";
import { checkNode } from "./check-node.mjs";

checkNode();
const workspace = new URL("../packages/cli/bin/sagong.mjs", import.meta.url);
await import(existsSync(workspace) ? workspace.href : "../dist/program.js");
