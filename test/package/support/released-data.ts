/**
 * Data folders of released versions, which every later version must open completely. They are
 * stored beside the repository in `shared/data`. Tests that need them are skipped with a message if
 * they are missing.
 */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { repositoryRoot } from "../../support/repository-root.ts";

/**
 * Path of a release's folder; undefined if it is neither beside the clone nor in a folder above it.
 */
export function findReleasedData(commit: string): string | undefined {
  for (let beside = dirname(repositoryRoot()); ; beside = dirname(beside)) {
    const found = join(beside, "shared", "data", commit);
    if (existsSync(found)) return found;
    if (beside === dirname(beside)) break;
  }
  console.log(`skipped: needs shared/data/${commit}`);
  return undefined;
}
