// @ts-check
/** `npm run fuzz`: sends generated and damaged input to our parsers. Flags: `--help`. */
import { install } from "../lib/prepare.mjs";

install();
// Imported after the installation, which links the packages.
await import("../../test/fuzz/main.ts");
