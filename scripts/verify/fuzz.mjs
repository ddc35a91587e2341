// @ts-check
/** `npm run fuzz`: sends generated and damaged input to our parsers. Flags: `--help`. */
import { prepare } from "../lib/prepare.mjs";

prepare();
// Imported after the build, which creates these modules.
await import("../../test/fuzz/main.ts");
