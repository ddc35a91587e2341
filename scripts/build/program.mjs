// @ts-check
/** Builds and bundles the clone's program, so that the next script runs the bundle, as users do. */
import { prepare } from "../lib/prepare.mjs";
import { bundleProgram } from "./bundled-program.mjs";

prepare();
await bundleProgram();
