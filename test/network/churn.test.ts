/** Runs `npm run bench -- network --churn` for some seconds. */
import { join } from "node:path";
import { canCreateNetworkNamespaces } from "@sagong/base/testing";
import { describe, expect, it } from "vitest";
import { repositoryRoot } from "../support/repository-root.ts";
import { run } from "../support/tools.ts";

/** Timeout for one whole cluster per proxy on a busy machine. */
const TIMEOUT_MS = 300_000;

describe.skipIf(!canCreateNetworkNamespaces())("endpoints that are added and removed", () => {
  it("cause no failed connection, with either proxy", { timeout: TIMEOUT_MS }, async () => {
    const program = join(repositoryRoot(), "scripts/bench/network.mjs");
    const words = [program, "--churn", "--seconds=4", "--no-build"];
    const { code, stdout, stderr } = await run(process.execPath, words, { timeoutMs: TIMEOUT_MS });
    expect([code, stderr]).toEqual([0, ""]);
    for (const mode of ["nftables", "userspace"]) {
      expect(stdout).toMatch(
        new RegExp(`^${mode}: [1-9]\\d* changes, [1-9]\\d* new connections`, "m"),
      );
    }
  });
});
