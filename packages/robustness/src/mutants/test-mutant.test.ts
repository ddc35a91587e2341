import { describe, expect, it } from "vitest";
import { mutantNamed } from "./all-mutants.ts";
import { testMutant, type RunRequest, type SeedRun } from "./test-mutant.ts";

const mutant = mutantNamed("read-before-applied");
const limits = { seeds: 5, budgetMs: 1_000 };
const violation = { guarantee: "linearizable", text: "a read saw what was overwritten" };

/**
 * A fake runner. `found` says which seeds catch the mutant. `control` returns the violations of the
 * unchanged code.
 */
function fakeRunner(
  found: (seed: number) => boolean,
  control: (seed: number) => SeedRun["violations"] = () => [],
) {
  const requests: RunRequest[] = [];
  const run = async (request: RunRequest): Promise<readonly SeedRun[]> => {
    requests.push(request);
    const runs: SeedRun[] = [];
    for (const seed of request.seeds) {
      const isMutant = request.mutant !== undefined;
      const violations = isMutant ? (found(seed) ? [violation] : []) : control(seed);
      runs.push({ seed, violations, digest: isMutant && seed % 2 === 0 ? "other" : "same" });
      if (violations.length > 0) break;
    }
    return runs;
  };
  return { run, requests };
}

describe("testMutant()", () => {
  it("reports the guarantee and seed that caught a mutant, and checks the original code", async () => {
    const { run, requests } = fakeRunner((seed) => seed === 3);

    const verdict = await testMutant(mutant, run, limits);

    expect(verdict).toEqual({ kind: "caught", seed: 3, ...violation });
    expect(requests.map((request) => [request.mutant, request.seeds])).toEqual([
      [mutant.name, [1, 2, 3, 4, 5]],
      [undefined, [3]],
    ]);
  });

  it("ignores a violation that the original code also has, and keeps searching", async () => {
    const never = await testMutant(
      mutant,
      fakeRunner(
        () => true,
        () => [violation],
      ).run,
      limits,
    );
    const inSeed4 = fakeRunner(
      (seed) => seed % 2 === 0,
      (seed) => (seed === 2 ? [violation] : []),
    );
    const later = await testMutant(mutant, inSeed4.run, limits);

    expect(never).toEqual({ kind: "unsound", seed: 1, guarantee: "linearizable" });
    expect(later).toEqual({ kind: "caught", seed: 4, ...violation });
  });

  it("distinguishes an undetected mutant from one that changes nothing", async () => {
    const { run } = fakeRunner(() => false);

    const seen = await testMutant(mutant, run, limits);
    const idle = await testMutant(mutant, run, { ...limits, seeds: 1 });

    expect(seen).toEqual({ kind: "survived", seeds: 5, isAlive: true });
    expect(idle).toEqual({ kind: "survived", seeds: 1, isAlive: false });
  });

  it("reports a mutant that cannot be applied", async () => {
    const verdict = await testMutant(
      mutant,
      () => Promise.reject(new Error("text not found")),
      limits,
    );

    expect(verdict).toEqual({ kind: "failed", error: "text not found" });
  });
});
