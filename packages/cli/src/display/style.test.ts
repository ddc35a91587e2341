import {
  COLOURED,
  escapedOutput,
  formatTable,
  wantsColour,
  withoutStyles,
} from "@sagong/base/terminal";
import { expect, it } from "vitest";
import { StreamedTable } from "../objects/output/print-table.ts";

const { bad, good, strong } = COLOURED;

function print(text: string, hasColour = true): string {
  let printed = "";
  const write = (chunk: unknown): void => void (printed += String(chunk));
  escapedOutput({ write, isTerminal: true, hasColour }).text(text);
  return printed;
}

it("prints styles as colours, and escapes the colours of the text inside", () => {
  expect(print(bad("a\u001b[32mb"))).toBe("\u001b[31ma\\u001b[32mb\u001b[0m");
});

it("continues the outer style after an inner one", () => {
  expect(print(bad(`a${strong("b")}c`))).toBe("\u001b[31ma\u001b[1mb\u001b[0m\u001b[31mc\u001b[0m");
});

it("ends a style whose end was cut off", () => {
  expect(print(bad("a\nb").split("\n")[0] ?? "")).toBe("\u001b[31ma\u001b[0m");
});

it("prints no styles to a stream without colours", () => {
  expect(print(bad("a"), false)).toBe("a");
});

it("gives no colour to a mark with another key", () => {
  const forged = `${"\ue000".repeat(6)}\ue01fa`;
  expect(print(forged)).toBe(forged);
});

it("aligns styled cells like plain ones", () => {
  const rows = [
    [strong("NAME"), "STATUS", "AGE"],
    ["web", good("Running"), "1m"],
  ];
  const plain = formatTable(rows.map((row) => row.map(withoutStyles)));
  expect(withoutStyles(formatTable(rows))).toBe(plain);
  expect(withoutStyles(new StreamedTable().addAll(rows))).toBe(plain);
});

it.each([
  [true, {}, true],
  [false, {}, false],
  [true, { NO_COLOR: "1" }, false],
  [true, { NO_COLOR: "" }, true],
  [true, { TERM: "dumb" }, false],
  [false, { FORCE_COLOR: "1" }, true],
  [true, { FORCE_COLOR: "0" }, false],
  [true, { FORCE_COLOR: "1", NO_COLOR: "1" }, false],
])("wantsColour(%s, %o) is %s", (isTerminal, env, expected) => {
  expect(wantsColour(isTerminal, env)).toBe(expected);
});
