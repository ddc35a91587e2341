import { describe, expect, it } from "vitest";
import { Remarks } from "../source/remarks.ts";
import { interpolate, interpolateTree } from "./interpolate.ts";

const missing: string[] = [];
const fill = (text: string) =>
  interpolate(
    text,
    { SET: "a", EMPTY: "", OTHER: "b" },
    { path: "services.web.image", onMissing: (name) => missing.push(name) },
  );

describe("interpolate()", () => {
  it.each([
    ["$SET:${OTHER}", "a:b"],
    ["${NONE:-x}${EMPTY:-y}${EMPTY-z}${SET:-w}", "xya"],
    ["${NONE:-${OTHER}-${NONE-c}}", "b-c"],
    ["${SET:+x}${EMPTY:+y}${EMPTY+z}${NONE+w}", "xz"],
    ["${SET:?must be set}", "a"],
    ["$$SET $${SET} $(date) 5$", "$SET ${SET} $(date) 5$"],
    ['${SET:-{"a":1}}|${NONE:-{"a":1}}', 'a|{"a":1}'],
    ["${SET:-x}}${NONE:-{}}", "a}{}"],
    ["${NONE:-a:b/c?d=e}", "a:b/c?d=e"],
  ])("expands %s to %s", (text, value) => {
    expect(fill(text)).toBe(value);
  });

  it("treats an unset variable as empty, and reports it", () => {
    missing.length = 0;
    expect(fill("[$NONE]${SET:-$OTHERS}")).toBe("[]a");
    expect(missing).toEqual(["NONE"]);
  });

  it.each([
    ["${NONE:?say which}", "services.web.image needs the variable NONE: say which"],
    ["${SET", "services.web.image has an unknown form of a variable after ${ (write $$"],
    [
      "${NONE:-x",
      'services.web.image has a variable without the closing "}" (write $$ for a dollar sign)',
    ],
    [
      "${A:-".repeat(30) + "}".repeat(30),
      "services.web.image has variables that are nested deeper than 20",
    ],
  ])("rejects %s with a clear error", (text, message) => {
    expect(() => fill(text)).toThrow(message);
  });
});

it("interpolateTree() counts substituted characters across all values", () => {
  const tree = { command: Array.from({ length: 9 }, () => "$BIG") };
  const variables = { BIG: "a".repeat(1024 * 1024) };
  expect(() => interpolateTree(tree, variables, { path: "", remarks: new Remarks() })).toThrow(
    "command[8] uses the variable BIG, which exceeds the limit",
  );
});
