/** A few changes of `npm run verify -- plan`, which compares predictions with a real cluster. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { repositoryRoot } from "../support/repository-root.ts";
import { run } from "../support/tools.ts";

const LIMIT_MS = 300_000;

it.runIf(process.platform === "linux")(
  "sagong plan predicts the creation of a shop and an edit as they really happen",
  async () => {
    const script = join(repositoryRoot(), "scripts/verify/plan.mjs");
    const flags = "--no-build --seed 1 --changes 3 --clusters 1 --patience 60 --port-offset 8500";
    const words = [script, ...flags.split(" "), "--", "--single"];
    const { code, stdout, stderr } = await run(process.execPath, words, { timeoutMs: LIMIT_MS });
    expect(stdout + stderr).toMatch(/^3 changes of 3 kinds: .*\nChanges with differences: 0$/m);
    expect(code).toBe(0);
  },
  LIMIT_MS,
);
