import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { repositoryRoot } from "./repository-root.ts";
import { run } from "./tools.ts";

export interface ReadableCheckout {
  /** Path of the `sagong` program. */
  readonly program: string;
  remove(): void;
}

/**
 * Returns this checkout if another user can run it. Otherwise copies the built files to a folder
 * that the user can read.
 */
export async function readableCheckout(asUser: readonly string[]): Promise<ReadableCheckout> {
  const program = "packages/cli/bin/sagong.mjs";
  const here = join(repositoryRoot(), program);
  const [command, ...words] = [...asUser, process.execPath, here, "version"];
  if ((await run(command, words)).code === 0) return { program: here, remove: () => {} };
  const copy = mkdtempSync(join(tmpdir(), "sagong-checkout-"));
  chmodSync(copy, 0o755);
  const parts = ["package.json", "node_modules", "packages"].map((one) =>
    join(repositoryRoot(), one),
  );
  // Hard links cost no time or space, but do not work across disks.
  const linked = await run("cp", ["-a", "--link", ...parts, copy]);
  const { code, stderr } = linked.code === 0 ? linked : await run("cp", ["-a", ...parts, copy]);
  if (code !== 0) throw new Error(stderr);
  return {
    program: join(copy, program),
    remove: () => rmSync(copy, { recursive: true, force: true }),
  };
}
