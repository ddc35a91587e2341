/**
 * The program that our members run in a comparison: `sagong`, with the mutant named by
 * SAGONG_MUTANT. Its key table has a known seed. Otherwise test programs could not contain
 * colliding keys.
 */
import { register } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { repositoryRoot } from "../../support/repository-root.js";

const urlOf = (path: string): string => pathToFileURL(join(repositoryRoot(), path)).href;

const mutant = process.env["SAGONG_MUTANT"];
if (mutant !== undefined) {
  register(`${urlOf("packages/robustness/dist/mutants/mutant-loader.js")}?mutant=${mutant}`);
}
// Imported late, because the loader changes only modules that are imported after this point.
const { KeyTable } = await import("@sagong/kv/testing");
const { HASH_SEED } = await import("./key-sets.js");

// oxlint-disable-next-line unbound-method -- it is called with its object below
const { add } = KeyTable.prototype;
// A table is empty before its first key, so its seed can still change.
KeyTable.prototype.add = function (key) {
  if (this.seed !== HASH_SEED) Object.assign(this, { seed: HASH_SEED });
  return add.call(this, key);
};
await import(urlOf("packages/cli/dist/main.js"));
