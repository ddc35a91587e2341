// @ts-check
/**
 * `npm run verify -- stress-port`: sends bad requests and floods to the port of a store, and measures the
 * effect on other clients. Flags: `--help`.
 */
import { prepare } from "../lib/prepare.mjs";

prepare();
// Imported after the build, which creates these modules.
await import("../../test/store/port/main.ts");
