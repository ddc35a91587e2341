import { describe, expect, it } from "vitest";
import { computePairChanges } from "./change-metadata.ts";
import { parsePairs } from "./pair-arguments.ts";

describe("parsePairs", () => {
  it("parses leading words as objects, and KEY=VALUE or KEY- as changes", () => {
    expect(parsePairs(["pod", "web-", "a=b=c", "d=", "e-"], "label")).toEqual({
      objects: ["pod"],
      changes: { set: { a: "b=c", d: "" }, removed: ["web", "e"] },
    });
    expect(parsePairs(["pod/web", "team.example.com/x=1"], "label").objects).toEqual(["pod/web"]);
  });

  it.each([
    [["pod", "a=1", "b"], "all resources must be specified before label changes: b"],
    [["pod", "a=1", "a-"], "can not both modify and remove a label in the same command"],
  ])("refuses %j", (words, sentence) => {
    expect(() => parsePairs(words, "label")).toThrow(sentence);
  });
});

describe("computePairChanges", () => {
  const present = { a: "1", b: "2" };

  it("omits values that are already set", () => {
    const changes = { set: { a: "1", c: "3" }, removed: ["b", "x"] };
    expect(computePairChanges(present, changes, false)).toEqual({
      patch: { c: "3", b: null },
      missing: ["x"],
    });
  });

  it("overwrites only on request", () => {
    const changes = { set: { a: "9" }, removed: [] };
    expect(() => computePairChanges(present, changes, false)).toThrow(
      "'a' already has a value (1), and --overwrite is false",
    );
    expect(computePairChanges(present, changes, true).patch).toEqual({ a: "9" });
  });
});
