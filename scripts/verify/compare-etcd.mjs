// @ts-check
/**
 * `npm run verify -- compare-etcd`: runs random programs on the original etcd and on the Sagong store, and
 * compares the answers. Flags: `--help`.
 */
import { prepare } from "../lib/prepare.mjs";

prepare();
// Imported after the installation, which links the packages.
await import("../../test/store/oracle/main.ts");
