import { expect, it } from "vitest";
import { repositoryRoot } from "../../support/repository-root.ts";
import { run } from "../../support/tools.ts";
import { findAdvice } from "./advice.ts";

const SEEDS = 3;
const TIMEOUT_MS = 240_000;

/** The simulation replaces the clocks of its process. */
function simulate(first: number, count: number) {
  const script = `${repositoryRoot()}/scripts/verify/simulate-year.mjs`;
  const words = [script, `--seed=${first}`, `--seeds=${count}`];
  return run(process.execPath, words, { timeoutMs: TIMEOUT_MS });
}

it(
  "generated histories keep the promises of sagong deploy",
  async () => {
    const first = (Number(process.env["TEST_SEED"] ?? 1) - 1) * SEEDS + 1;
    const { stdout, stderr } = await simulate(first, SEEDS);
    expect(stdout + stderr).toMatch(
      new RegExp(`^${SEEDS} of ${SEEDS} histories kept all promises`),
    );
  },
  TIMEOUT_MS,
);

it(
  "a release that is taken back waits for the successor of a database's ending pod",
  async () => {
    const { stdout, stderr } = await simulate(268, 1);
    expect(stdout + stderr).toMatch(/^1 of 1 histories kept all promises/);
  },
  TIMEOUT_MS,
);

it("findAdvice() ends a command with its sentence", () => {
  const text =
    "a fails: see sagong why a. Then run `sagong backup now` and wait.\nThe next sagong deploy cleans up.";
  expect(findAdvice(text)).toEqual([
    ["why", "a"],
    ["backup", "now"],
  ]);
});
