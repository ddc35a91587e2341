// @ts-check
/** Checks Raft's model within small bounds. `npm run verify -- model` adds the full ones. */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { buildChecker, hasSpin, MODEL, NAMES, runChecker } from "./checker.mjs";
import { SMALL_CHECKS } from "./checks.mjs";

/** Long enough for a busy machine. */
const TIMEOUT_MS = 240_000;
const canRun = hasSpin() || process.env["CI"] === "true";

describe("the model of Raft", () => {
  it("has a check for each guard and goal", () => {
    const checked = SMALL_CHECKS.flatMap(({ without, goal }) => without ?? goal ?? []);
    expect(["none", ...checked].toSorted()).toEqual(NAMES.toSorted());
  });

  it("names only files that exist", () => {
    const paths = MODEL.match(/packages\/[\w./-]+\.ts/g) ?? [];
    expect(paths).not.toEqual([]);
    const root = new URL("../../../", import.meta.url);
    expect(paths.filter((path) => !existsSync(new URL(path, root)))).toEqual([]);
  });
});

describe.skipIf(!canRun)(`Spin${canRun ? "" : " (skipped: needs spin)"}`, () => {
  let folder = "";
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "sagong-model-"));
    return buildChecker(folder, { isOptimized: false });
  }, TIMEOUT_MS);
  afterAll(() => rmSync(folder, { recursive: true }));

  it.each(SMALL_CHECKS)(
    "ends the check $name with $expected",
    async (check) => {
      const { outcome, steps } = await runChecker(folder, check);
      // `npm run verify -- model NAME` prints the steps of an unexpected violation.
      expect(outcome).toBe(check.expected);
      expect(steps.length > 0).toBe(outcome !== "holds");
    },
    TIMEOUT_MS,
  );
});
