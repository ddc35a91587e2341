/** One scenario on the kinds of machines that people have. `npm run verify -- matrix` runs other rows. */
import { readFileSync, rmSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { describeMachine, drawMachine, QUIRKS } from "./draw-machine.js";
import { canRunMatrix, makeKit } from "./kit.js";
import { DIMENSIONS, nameOf, ROWS, valuesOf } from "./rows.js";
import { runRow } from "./run-row.js";
import { RUNS } from "./vm/guest-names.js";
import { repositoryRoot } from "../support/repository-root.js";

const LIMIT_MS = 600_000;

describe.skipIf(!canRunMatrix())("the matrix", () => {
  let kit: string;

  beforeAll(async () => {
    kit = await makeKit();
  }, LIMIT_MS);
  afterAll(() => rmSync(kit, { recursive: true }));

  it.each(ROWS.map((row) => [nameOf(row), row] as const))(
    "runs pods and leaves nothing behind on the machine %s",
    (_name, row) => runRow(kit, row),
    LIMIT_MS,
  );
});

describe("the rows of the matrix", () => {
  /**
   * Returns the cells of the first table below a heading in docs/reference/platforms.md, without
   * the header row.
   */
  function tableBelowHeading(heading: string): readonly (readonly string[])[] {
    const page = readFileSync(`${repositoryRoot()}/docs/reference/platforms.md`, "utf8");
    const [table = ""] = /^(?:\|.*\n)+/m.exec(page.split(`\n## ${heading}\n`)[1] ?? "") ?? [];
    const lines = table.trim().split("\n").slice(2);
    return lines.map((line) => line.match(/[^|`\s][^|`]*(?<! )/g) ?? []);
  }

  it("cover every value of every dimension", () => {
    expect(new Set(ROWS.flatMap(valuesOf))).toEqual(new Set(Object.values(DIMENSIONS).flat()));
  });

  it("match the rows in docs/reference/platforms.md", () => {
    expect(tableBelowHeading("The matrix")).toEqual(ROWS.map(valuesOf));
    const runs = tableBelowHeading("A freshly booted machine").map((cells) => cells.slice(0, 2));
    expect(runs).toEqual(Object.entries(RUNS));
  });
});

describe("drawMachine()", () => {
  const machines = Array.from({ length: 40 }, (_, index) => drawMachine(index + 1));

  it("draws the same machine from the same seed", () => {
    expect(describeMachine(drawMachine(10))).toBe(
      "26,recent,root,pods,drop,far path=spaces ipv6=off",
    );
  });

  it.each(Object.entries(QUIRKS))(
    "draws each value of %s within the first 40 seeds",
    (name, values) => {
      const drawn = machines.map(({ quirks }) => Reflect.get(quirks, name));
      expect(new Set(drawn)).toEqual(new Set(values));
    },
  );
});
