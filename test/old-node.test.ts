import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { NODE_MAJOR_MIN } from "@sagong/base";
import { expect, it } from "vitest";
import { AS_OLD_NODE } from "./support/old-node.ts";
import { repositoryRoot } from "./support/repository-root.ts";

it.each(["bin/sagong.mjs", "packages/cli/bin/sagong.mjs", "scripts/start.mjs"])(
  "%s refuses an old Node",
  (program) => {
    const args = [...AS_OLD_NODE, join(repositoryRoot(), program), "--version"];
    const { status, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
    expect(stderr).toContain(`Sagong needs Node ${NODE_MAJOR_MIN} or later`);
    expect(status).toBe(1);
  },
);
