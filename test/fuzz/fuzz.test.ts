/** A short run of each target of `npm run fuzz`, with fixed seeds. */
import { readdirSync } from "node:fs";
import { expect, it } from "vitest";
import { SHORT_CASES } from "./all-targets.js";
import { findingText } from "./report.js";
import { runTarget, targetModule } from "./run-target.js";

it.each(Object.entries(SHORT_CASES))("fuzzing %s finds no bug in %i cases", async (name, cases) => {
  const result = await runTarget(targetModule(name), { seed: 1, cases, isLong: false });
  expect(result.findings.map((finding) => findingText(name, finding))).toEqual([]);
  expect(result.cases).toBe(cases);
  // The inputs must reach both the parser's results and its errors.
  expect(result.accepted / cases).toBeGreaterThan(0.1);
  expect(result.accepted / cases).toBeLessThan(0.9);
});

it("runs every file in targets/", () => {
  const files = readdirSync(new URL("targets", import.meta.url));
  expect(files.toSorted()).toEqual(
    Object.keys(SHORT_CASES)
      .map((name) => `${name}.ts`)
      .toSorted(),
  );
});

it("shrinks a failing input, reports a hang with its input, and continues", async () => {
  const options = { seed: 7, cases: 4, isLong: false, hangMs: 300 };
  const { cases, findings } = await runTarget(targetModule("../faulty-target"), options);
  expect(
    findings.map(({ kind, seed, input }) => [kind, seed, Buffer.from(input).toString()]),
  ).toEqual([
    ["throws TypeError in test/dist/fuzz/faulty-target.js", 8, "!"],
    ["hangs", 9, "loop"],
  ]);
  expect(cases).toBe(4);
});
