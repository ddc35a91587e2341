// @ts-check
/**
 * `npm run verify -- stress-port`: sends bad requests and floods to the port of a store, and measures the
 * effect on other clients. Flags: `--help`.
 */
import { prepare } from "../lib/prepare.mjs";

prepare();
// Imported after the installation, which links the packages.
await import("../../test/store/port/main.ts");
