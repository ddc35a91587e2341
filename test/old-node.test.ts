import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";
import { repositoryRoot } from "./support/repository-root.js";

const AS_NODE_24 =
  'data:text/javascript,Object.defineProperty(process.versions, "node", { value: "24.16.0" })';

it.each(["bin/sagong.mjs", "packages/cli/bin/sagong.mjs", "scripts/start.mjs"])(
  "%s refuses an old Node",
  (program) => {
    const args = ["--import", AS_NODE_24, join(repositoryRoot(), program), "--version"];
    const { status, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
    expect(stderr).toContain("Sagong needs Node 26 or later");
    expect(status).toBe(1);
  },
);
