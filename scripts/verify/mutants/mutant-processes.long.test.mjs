// @ts-check
/**
 * Runs a few mutants, so that every change is tested with them before it is merged. Each is in
 * another layer and is caught within seconds. `npm run verify -- simulate-mutants` runs all of them.
 */
import { describe, expect, it } from "vitest";
import { mutantNamed } from "../../../packages/robustness/src/mutants/all-mutants.ts";
import { testMutant } from "../../../packages/robustness/src/mutants/test-mutant.ts";
import { mutantProcesses } from "./mutant-processes.mjs";

const FAST = [
  "acknowledged-before-written",
  "sent-events-stay-in-the-buffer",
  "txn-needs-one-comparison",
  "lease-never-ends",
  // Few seeds catch this one, so a change of the simulator can outdate its seed.
  "elects-by-an-older-group",
];
const LIMITS = { seeds: 10, budgetMs: 120_000 };
/** Long enough for a busy machine. */
const TIMEOUT_MS = 240_000;

describe("mutantProcesses()", () => {
  const run = mutantProcesses();

  it.each(FAST)(
    "catches the mutant %s, but not the original code",
    async (name) => {
      const mutant = mutantNamed(name);

      const verdict = await testMutant(mutant, run, LIMITS);

      expect(verdict.kind).toBe("caught");
    },
    TIMEOUT_MS,
  );

  it("rejects if a mutant cannot be applied", async () => {
    const request = {
      mutant: "no-such",
      simulation: "store",
      seeds: [1],
      options: {},
      budgetMs: 1,
    };
    await expect(run(/** @type {const} */ (request))).rejects.toThrow("the mutant no-such");
  });
});
