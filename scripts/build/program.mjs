// @ts-check
/** Bundles the clone's program, so that the next script runs the bundle, as users do. */
import { install } from "../lib/prepare.mjs";
import { bundleProgram } from "./bundled-program.mjs";

install();
await bundleProgram();
