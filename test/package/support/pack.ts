import { repositoryRoot } from "../../support/repository-root.ts";
import { run } from "../../support/tools.ts";

/** Packing compiles and bundles, while other tests run. */
export const PACK_LIMIT_MS = 300_000;

export interface PackResult {
  readonly filename: string;
  readonly size: number;
  readonly unpackedSize: number;
  readonly files: readonly { readonly path: string; readonly size: number }[];
}

/** Writes the package `sagong` to `folder`. Rejects with npm's output. */
export async function pack(folder: string): Promise<PackResult> {
  const args = ["pack", "--json", "--pack-destination", folder];
  const options = { cwd: repositoryRoot(), timeoutMs: PACK_LIMIT_MS };
  const { code, stdout, stderr } = await run("npm", args, options);
  if (code !== 0) throw new Error(`npm pack failed:\n${stderr}`);
  const [packed] = JSON.parse(stdout) as [PackResult]; // npm documents this format.
  return packed;
}
