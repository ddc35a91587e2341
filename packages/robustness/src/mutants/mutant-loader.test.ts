import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { MUTANT_MARK } from "./mutant-loader.ts";

const LOADER = new URL("mutant-loader.ts", import.meta.url).href;
const QUORUM = new URL("../../../raft/src/core/quorum.ts", import.meta.url).href;

/**
 * Runs a separate process. Returns the commit index computed from three members' answers, and the
 * mutant's marker.
 */
async function runMutantInSubprocess(mutant: string | undefined): Promise<unknown> {
  const script = `
    import { useMutant } from "${LOADER}";
    const mutant = ${JSON.stringify(mutant) ?? "undefined"};
    if (mutant) useMutant(mutant);
    const { quorumIndex } = await import("${QUORUM}");
    const mark = globalThis[Symbol.for("${MUTANT_MARK}")] ?? null;
    console.log(JSON.stringify({ index: quorumIndex([5, 3, 1]), mark }));
  `;
  const args = ["--input-type=module", "--eval", script];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  return JSON.parse(stdout);
}

describe("mutant-loader", () => {
  it("mutates the code of a process that requests it, and leaves a marker", async () => {
    const mutated = await runMutantInSubprocess("ack-before-quorum");

    expect(mutated).toEqual({ index: 5, mark: "ack-before-quorum" });
  });

  it("leaves other processes and other files unchanged", async () => {
    const [unchanged, other] = await Promise.all([
      runMutantInSubprocess(undefined),
      runMutantInSubprocess("renewal-forgotten"),
    ]);

    expect(unchanged).toEqual({ index: 3, mark: null });
    expect(other).toEqual({ index: 3, mark: null });
  });
});
