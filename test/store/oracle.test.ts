/**
 * Runs the same random programs on a Sagong member and on the original etcd. Both must answer
 * alike, also after each kind of rebuild. `npm run verify -- compare-etcd` runs more programs, and
 * accepts the flags that this test prints for a difference.
 */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { compareServers } from "./oracle/compare.ts";
import { type ServerPair, startPair } from "./oracle/pair.ts";
import { REBUILDS } from "./oracle/step.ts";
import { findTool } from "../support/tools.ts";

const etcd = findTool("etcd");

describe.skipIf(etcd === undefined)("the original etcd (skipped: needs etcd)", () => {
  let pair: ServerPair | undefined;

  beforeAll(async () => {
    pair = await startPair(etcd ?? "");
  });

  afterAll(async () => {
    await pair?.stop();
  });

  // Program 2n + 1 has the nth kind of rebuild.
  it.each(REBUILDS)(
    "responds as Sagong does, even after Sagong's state is rebuilt by %s",
    async (how) => {
      if (!pair) throw new Error("the servers have not started");
      const first = 2 * REBUILDS.indexOf(how) + 1;
      const choice = { seed: 1, first, programs: 1, rebuildEvery: 2, shorteningMs: 0 };
      const { difference, totals } = await compareServers([pair], choice);
      expect(difference).toBeUndefined();
      expect([...totals.rebuilds]).toEqual([[how, 1]]);
    },
  );

  it("the comparison detects an injected bug that appears only after Sagong's state is rebuilt", async () => {
    const mutated = await startPair(etcd ?? "", "restart-orders-by-main-revision");
    onTestFinished(() => mutated.stop());
    // Program 1 is known to find the mutant.
    const choice = { seed: 1, first: 1, programs: 10, rebuildEvery: 1, shorteningMs: 0 };
    const { difference } = await compareServers([mutated], choice);
    expect(difference).toMatch(/rebuilt .*, served /);
  });
});
