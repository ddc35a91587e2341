import { describe, expect, it } from "vitest";
import { FilePatterns, patternLines } from "./file-patterns.ts";

describe("FilePatterns", () => {
  it.each([
    ["node_modules/", "node_modules/a/b.js", true],
    ["node_modules", "web/node_modules/a", false],
    ["**/node_modules", "web/node_modules/a", true],
    ["**/node_modules", "node_modules", true],
    ["*.log", "a.log", true],
    ["*.log", "logs/a.log", false],
    ["**/*.log", "logs/deep/a.log", true],
    ["*/temp*", "a/temporary.txt", true],
    ["temp?", "tempa", true],
    ["temp?", "temp", false],
    ["./src/**", "src/a/b", true],
    ["/src", "src", true],
    ["a+b(c).js", "a+b(c).js", true],
    ["[a-c].js", "b.js", true],
    ["[a-c].js", "d.js", false],
    [String.raw`\*.js`, "a.js", false],
    [String.raw`\*.js`, "*.js", true],
    ["**", "any/thing", true],
    ["/", "a", false],
    ["**.log", "logs/a.log", true],
    ["a/../b", "b", true],
  ])("matches %s against %s: %s", (pattern, path, isMatch) => {
    expect(new FilePatterns([pattern]).matches(path)).toBe(isMatch);
  });

  it("uses the last matching pattern", () => {
    const patterns = new FilePatterns(["docs", "!docs/README.md", "**/*.tmp"]);
    expect(patterns.matches("docs/a.md")).toBe(true);
    expect(patterns.matches("docs/README.md")).toBe(false);
    expect(patterns.matchesWholeFolder("docs")).toBe(false);
    expect(new FilePatterns(["docs", "!src/a"]).matchesWholeFolder("docs")).toBe(true);
    expect(new FilePatterns(["docs", "!**/a"]).matchesWholeFolder("docs")).toBe(false);
    expect(new FilePatterns(["docs"]).matchesWholeFolder("docs/deep")).toBe(true);
  });

  it("reads a file with any line endings", () => {
    expect(patternLines("# all\r\na\r\n\r\n  b  \r\n")).toEqual(["a", "b"]);
  });
});
