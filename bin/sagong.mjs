#!/usr/bin/env node
// The program of the package `sagong`. A clone runs its workspace's build, as current as `npm run build`.
import { existsSync } from "node:fs";
import { checkNode } from "./check-node.mjs";

checkNode();
const workspace = new URL("../packages/cli/bin/sagong.mjs", import.meta.url);
await import(existsSync(workspace) ? workspace.href : "../dist/program.js");
