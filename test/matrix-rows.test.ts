/** The machines of the matrix agree with their page. `test/matrix` runs them. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { describeMachine, drawMachine, QUIRKS } from "./matrix/draw-machine.ts";
import { DIMENSIONS, ROWS, valuesOf } from "./matrix/rows.ts";
import { repositoryRoot } from "./support/repository-root.ts";

describe("the rows of the matrix", () => {
  /** Returns the cells of the table in docs/reference/platforms.md that begins with this column. */
  function tableWithColumn(column: string): readonly (readonly string[])[] {
    const page = readFileSync(`${repositoryRoot()}/docs/reference/platforms.md`, "utf8");
    const table = page.split("\n\n").find((block) => block.startsWith(`| ${column} `)) ?? "";
    const lines = table.split("\n").slice(2);
    return lines.map((line) => line.match(/[^|`\s][^|`]*(?<! )/g) ?? []);
  }

  it("cover every value of every dimension", () => {
    expect(new Set(ROWS.flatMap(valuesOf))).toEqual(new Set(Object.values(DIMENSIONS).flat()));
  });

  it("match the rows in docs/reference/platforms.md", () => {
    expect(tableWithColumn("Node")).toEqual(ROWS.map(valuesOf));
  });
});

describe("drawMachine()", () => {
  const machines = Array.from({ length: 90 }, (_, index) => drawMachine(index + 1));

  it("draws the same machine from the same seed", () => {
    expect(describeMachine(drawMachine(10))).toBe(
      "26,recent,root,pods,drop,far path=spaces ipv6=off",
    );
  });

  it.each(Object.entries(QUIRKS))(
    "draws each value of %s within the first 90 seeds",
    (name, values) => {
      const drawn = machines.map(({ quirks }) => Reflect.get(quirks, name));
      expect(new Set(drawn)).toEqual(new Set(values));
    },
  );
});
