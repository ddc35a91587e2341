/** Runs the suite for Windows under Wine. `npm run verify -- windows` adds `npm start` in a new clone. */
import { expect, it } from "vitest";
import { repositoryRoot } from "../support/repository-root.ts";
import { findTool, run } from "../support/tools.ts";

const LIMIT_MS = 600_000;

it.skipIf(!findTool("wine") || !findTool("node-windows/node.exe"))(
  "the store, the clients and startCluster() work with Node for Windows",
  async () => {
    const args = [`${repositoryRoot()}/scripts/verify/windows.mjs`, "--built"];
    const { code, stdout, stderr } = await run(process.execPath, args, { timeoutMs: LIMIT_MS });
    expect(code, `${stdout}${stderr}`).toBe(0);
    expect(stdout).toMatch(/ pass [1-9]\d+\n.* fail 0\n.* cancelled 0\n.* skipped 0\n/);
  },
  LIMIT_MS,
);
