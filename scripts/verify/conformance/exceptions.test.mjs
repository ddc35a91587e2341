// @ts-check
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { EXCEPTIONS } from "./exceptions.mjs";

it("the docs list the same exceptions as the report", () => {
  const page = readFileSync(
    new URL("../../../docs/reference/conformance.md", import.meta.url),
    "utf8",
  );
  const rows = page.split("\n").map((line) => line.split("|").map((cell) => cell.trim()));
  const shown = rows.flatMap(([, test = "", reason = ""]) => {
    const name = test.replaceAll("`", "");
    return name.endsWith("[Conformance]") ? [[name, reason]] : [];
  });
  // Markdown merges double spaces.
  const expected = [...EXCEPTIONS].map(([name, reason]) => [name.replaceAll("  ", " "), reason]);
  expect(shown).toEqual(expected);
});
