import { describe, expect, it } from "vitest";
import { kubernetesEnvironment } from "../kubernetes-environment.ts";
import { compile } from "./compile.ts";

function resultOf(text: string): unknown {
  const compiled = compile(text, kubernetesEnvironment());
  return "error" in compiled ? compiled.error : compiled.program.evaluate({}).value;
}

describe("compile()", () => {
  it("accepts thousands of conditions", () => {
    expect(resultOf(Array.from({ length: 10_000 }, () => "1 == 1").join("&&"))).toBe(true);
  });

  it.each([
    ["a sum of thousands of terms", "1+".repeat(20_000) + "1", "nested too deep"],
    ["deeply nested brackets", "(".repeat(5_000), "recursion limit exceeded"],
    ["types that double in size", `[1]${".map(x, {x: x})".repeat(40)}`, "types that are too large"],
    [
      "types that nest ever deeper",
      `[1]${`.map(x, ${"[".repeat(99)}x${"]".repeat(99)})`.repeat(99)}`,
      "types that are too large",
    ],
    ["an unsigned fraction", "1.5u", "Syntax error"],
    ["an unsigned power", "1e3u", "Syntax error"],
    ["an unterminated string", `"${"a".repeat(200_000)}"`, "code point size exceeds limit"],
  ])("refuses %s", (_, text, error) => {
    expect(resultOf(text)).toContain(error);
  });

  it.each(["[x, x]", "{1: x, 2: x}"])(
    "charges for comparing values that grow exponentially by repeating %s",
    (pair) => {
      const doubled = `[1]${`.map(x, ${pair})`.repeat(40)}`;
      const compiled = compile(`${doubled} == ${doubled}`, kubernetesEnvironment());
      expect(() => "program" in compiled && compiled.program.evaluate({}, 10_000)).toThrow(
        "cost limit exceeded",
      );
    },
  );

  it.each([
    ["lists that double", `[[1]]${".map(x, x + x)".repeat(40)}`],
    ["strings that double", `['a']${".map(x, '%s%s'.format([x, x]))".repeat(40)}`],
    [
      "values that nest ever deeper",
      `[1]${`.map(x, dyn(${"[".repeat(50)}x${"]".repeat(50)}))`.repeat(30)}.flatten(9999)`,
    ],
    [
      "a string that is printed often",
      `'%s'.format([lists.range(400).map(x, '${"a".repeat(999)}')])`,
    ],
    ["work after a negative range", "lists.range(-1000000000) + lists.range(20000)"],
  ])("charges for %s", (_, text) => {
    const compiled = compile(text, kubernetesEnvironment());
    const evaluate = (): unknown => "program" in compiled && compiled.program.evaluate({}, 10_000);
    expect(evaluate).toThrow("cost limit exceeded");
  });

  it("provides sign() as a global function for quantities, as kube-apiserver does", () => {
    expect(resultOf("sign(quantity('-1'))")).toBe(-1n);
  });

  it("evaluates the default of an optional only if it is needed", () => {
    expect(resultOf("{'a': 1}.?a.orValue(1 / 0)")).toBe(1n);
    expect(resultOf("{'a': 1}.?a.or(optional.of(1 / 0)).value()")).toBe(1n);
    expect(resultOf("{'a': 1}.?b.orValue(1 / 0)")).toEqual({ message: "division by zero" });
  });

  it("does not expand a chain of optionals exponentially", () => {
    const chain = `optional.of(1)${".optMap(x, x + 1)".repeat(100)}.value()`;
    expect(resultOf(chain)).toBe(101n);
  });

  it("points at the position of an error, even after wide characters", () => {
    expect(resultOf("'한' + nobody")).toBe(
      "ERROR: <input>:1:7: undeclared reference to 'nobody' (in container '')\n | '한' + nobody\n | .．....^",
    );
  });
});
