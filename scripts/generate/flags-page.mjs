// @ts-check
/**
 * Generates `docs/reference/flags.md` from the table with which `sagong store` parses its flags. The table is
 * TypeScript, so the package is built first if it is out of date. Returns path → text and writes
 * nothing.
 */
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../../", import.meta.url));

/** @returns {Promise<Map<string, string>>} */
export async function flagsPage() {
  const tsc = `${root}node_modules/.bin/tsc`;
  execFileSync(tsc, ["-b", `${root}packages/kv`], { stdio: "inherit" });
  const { storeFlagsPage } = await import(`${root}packages/kv/dist/config/store-flags-page.js`);
  return new Map([["docs/reference/flags.md", storeFlagsPage()]]);
}
