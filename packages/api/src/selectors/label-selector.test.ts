import { describe, expect, it } from "vitest";
import { matchesLabels, parseLabelSelector, selectorText } from "./label-selector.ts";

describe("parseLabelSelector()", () => {
  it.each<readonly [string, Readonly<Record<string, string>>, boolean]>([
    ["", {}, true],
    ["a=b", { a: "b" }, true],
    ["a==b,c!=d", { a: "b" }, true],
    ["a=b,c!=d", { a: "b", c: "d" }, false],
    ["a in (b, c)", { a: "c" }, true],
    ["a notin (b,c),x", { x: "" }, true],
    ["a notin (b,c)", { a: "b" }, false],
    ["!a", {}, true],
    ["! a", { a: "" }, false],
    ["example.com/x=y", { "example.com/x": "y" }, true],
    // The operators > and < compare numbers, not text
    ["ver>4", { ver: "10" }, true],
    ["ver > 4 , ver < 10", { ver: "10" }, false],
    ["ver<4", { ver: "3" }, true],
    ["ver>4", { ver: "v5" }, false],
    ["ver>4", {}, false],
    // Empty values are valid
    ["a=", { a: "" }, true],
    ["a= ,b", { a: "", b: "c" }, true],
    ["a!=", { a: "" }, false],
    ["a in ()", { a: "" }, true],
    ["a in (b,)", { a: "" }, true],
    ["a in (,b)", { a: "b" }, true],
    ["a notin ()", { a: "b" }, true],
    // Operator words can be used as keys or values
    ["in in (notin,in)", { in: "in" }, true],
    ["notin=in", { notin: "in" }, true],
    // Four characters count as spaces
    ["\ra\tnotin\n (b)", { a: "c" }, true],
    ["constructor", {}, false],
  ])("%j matched against %j is %s", (selector, labels, expected) => {
    expect(parseLabelSelector(selector)(labels)).toBe(expected);
  });

  it.each([
    [
      "ver>a",
      `values[0]: Invalid value: "a": for 'Gt', 'Lt' operators, the value must be an integer`,
    ],
    [
      "ver<",
      `values[0]: Invalid value: "": for 'Gt', 'Lt' operators, the value must be an integer`,
    ],
    ["ver>=4", "found '=', expected: identifier"],
    ["a=b c", "found 'c', expected: ',' or 'end of string'"],
    ["a=b=c", "found '=', expected: ',' or 'end of string'"],
    ["!a=b", "found '=', expected: ',' or 'end of string'"],
    ["a,,b", "found ',', expected: identifier after ','"],
    ["a,", "found '', expected: identifier after ','"],
    [",a", "found ',', expected: !, identifier, or 'end of string'"],
    ["a b", "found 'b', expected: in, notin, =, ==, !=, gt, lt"],
    ["a in b", "found 'b' expected: '('"],
    ["a in (", "found '', expected: ',', ')' or identifier"],
    ["a in (b c)", "found 'c', expected: ',' or ')'"],
    ["a in (b,(", "found '(', expected: ',', or identifier"],
    ["!", "found '', expected: identifier"],
    ["-a=b", `<nil>: Invalid value: "-a": name part must consist of alphanumeric characters`],
    ["/a", `<nil>: Invalid value: "/a": prefix part must be non-empty`],
    ["a/b/c", `<nil>: Invalid value: "a/b/c": a valid label key must consist of`],
    ["a=-b", `values[0][a]: Invalid value: "-b": a valid label must be an empty string or`],
    [`a=${"b".repeat(64)}`, "must be no more than 63 bytes"],
    ["a in (-b,-c)", `[values[0][a]: Invalid value: "-b": a valid label`],
  ])("rejects %j with Kubernetes' message", (selector, message) => {
    expect(() => parseLabelSelector(selector)).toThrow(
      expect.objectContaining({ code: 400, message: expect.stringContaining(message) }),
    );
  });
});

describe("selectorText()", () => {
  const selector = {
    matchLabels: { b: "2", app: "web" },
    matchExpressions: [
      { key: "tier", operator: "In", values: ["b", "a"] },
      { key: "old", operator: "DoesNotExist" },
      { key: "new", operator: "Exists" },
    ],
  };

  it("sorts keys and values", () => {
    expect(selectorText(selector)).toBe("app=web,b=2,new,!old,tier in (a,b)");
  });

  it.each([
    { app: "web", b: "2", new: "", tier: "a" },
    { app: "web", b: "2", new: "" },
    { app: "web", b: "2", new: "", tier: "b", old: "" },
  ])("selects the same labels as the selector object: %j", (labels) => {
    expect(parseLabelSelector(selectorText(selector))(labels)).toBe(
      matchesLabels(selector, labels),
    );
  });
});
