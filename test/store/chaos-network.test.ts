/**
 * Runs `npm run verify -- chaos` as its users do: members in their own namespaces, faults of every group, all
 * checks. A second run has more faults than any store can survive, and must report a violation.
 * Both runs end after a number of faults and not after a time, so that they only take longer on a
 * busy machine.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import type { ChaosSummary } from "./chaos/report.ts";
import { isChaosPossible } from "./chaos/requirements.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { type Outcome, run } from "../support/tools.ts";
import { TEST_SEED } from "../support/test-seed.ts";

/** Faults during which the other members must acknowledge writes. */
const PROGRESS_FAULTS = [
  "leader-disk-hangs",
  "leader-disk-fills",
  "leader-stops",
  "leader-cannot-receive",
];
/** One or two faults of each other group. */
const FAULTS = [
  ...PROGRESS_FAULTS,
  "kill-leader",
  "half-open",
  "strobe",
  "full-leader",
  "write-error",
  "power-loss-all",
  "slow-watchers",
  "rolling-restart-with-changed-flags",
];
/** Timeout for a run that hangs. An idle machine needs a minute. */
const LIMIT_MS = 600_000;

describe.skipIf(!isChaosPossible())("npm run verify -- chaos", { timeout: LIMIT_MS }, () => {
  const folder = mkdtempSync(join(tmpdir(), "sagong-chaos-test-"));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  /** Runs each of these faults once. */
  async function runFaultsOnce(
    faults: readonly string[],
  ): Promise<Outcome & { readonly summary: ChaosSummary }> {
    const json = join(folder, `${faults.length}.json`);
    const flags = { rounds: 1, faults: faults.join(), json, seed: TEST_SEED };
    const words = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    const program = join(repositoryRoot(), "scripts/verify/chaos.mjs");
    const outcome = await run(
      process.execPath,
      [program, "--no-build", "--untimed", "--plain", ...words],
      {
        timeoutMs: LIMIT_MS,
      },
    );
    console.log(`${outcome.stderr}${outcome.stdout}`);
    // The chaos program has written this JSON, so the cast is safe.
    const summary = JSON.parse(readFileSync(json, "utf8")) as ChaosSummary;
    return { ...outcome, summary };
  }

  it("finds no incorrect response, and sees progress during and after faults", async () => {
    const { code, summary } = await runFaultsOnce(FAULTS);
    expect(summary.violations).toEqual([]);
    expect(code).toBe(0);
    expect(summary.faults).toBe(FAULTS.length);
    expect(Object.keys(summary.outagesMsByKind)).toHaveLength(PROGRESS_FAULTS.length);
    expect(summary.acknowledgedWrites).toBeGreaterThan(100);
    expect(summary.eventsWatched).toBeGreaterThan(100);
  });

  it("detects lost acknowledged writes when all disks ignore fsync and lose power", async () => {
    const { code, stdout, summary } = await runFaultsOnce(["lying-sync-everywhere"]);
    expect(code).toBe(1);
    const violated = new Set(summary.violations.map(({ guarantee }) => guarantee));
    expect([...violated]).toEqual(
      expect.arrayContaining(["linearizable", "no-acknowledged-write-lost"]),
    );
    // All disks are copies from the same moment, so no member can notice the loss, and all members
    // restart.
    expect([...violated]).not.toContain("no-crash");
    const [kept = ""] = /\/\S*sagong-chaos-\w+/.exec(stdout) ?? [];
    expect(readFileSync(join(kept, "history.jsonl"), "utf8")).toContain('{"operation":');
    rmSync(kept, { recursive: true, force: true });
  });
});
