/** One short run of `npm run verify -- disks`. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { repositoryRoot } from "../../support/repository-root.ts";
import { run } from "../../support/tools.ts";
import { missingForDisks } from "./loop-disk.ts";

const LIMIT_MS = 300_000;

const missing = missingForDisks();
const isSkipped = missing.length > 0 && process.env["CI"] !== "true";
if (isSkipped) console.log(`skipped: needs ${missing.join(", ")}`);

it.skipIf(isSkipped)(
  "a member on ext4 keeps all acknowledged writes when the power is cut",
  async () => {
    const script = join(repositoryRoot(), "scripts/verify/disks.mjs");
    const args = [script, "--no-build", "--fills=0", "--power-cuts=1", "--seed=4"];
    const { code, stdout, stderr } = await run(process.execPath, args, { timeoutMs: LIMIT_MS });
    expect(stdout + stderr).toContain("ext4, power cut during load: ok");
    expect(code).toBe(0);
  },
  LIMIT_MS,
);
