import { describe, expect, it, onTestFinished, vi } from "vitest";
import { jsonValue } from "../json-values.ts";
import { mutationEnvironment } from "../mutations.ts";
import { compile, type Result } from "./compile.ts";
import { PlainMap } from "./values.ts";

const COST_MAX = 100_000;
const numbers = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

function evaluate(text: string): Result {
  const compiled = compile(text, mutationEnvironment(false));
  if ("error" in compiled) throw new Error(compiled.error);
  const object = (): unknown => ({ spec: { items: numbers(5_000) } });
  const inputs = { object: jsonValue(object()), oldObject: jsonValue(object()) };
  return compiled.program.evaluate(inputs, COST_MAX);
}

/** A list that contains `item` 2 ** `times` times. */
function repeatedListText(item: string, times: number, pair = "[x, x]"): string {
  return `[${item}]${`.map(x, ${pair})`.repeat(times)}`;
}

describe("the cost of shared values", () => {
  it("is counted without visiting each copy", () => {
    const get = vi.spyOn(PlainMap.prototype, "get");
    onTestFinished(() => get.mockRestore());
    const text = `${repeatedListText("{'a': 7}", 40, "[1, 2, 3].map(y, x)")}.flatten(99)`;
    expect(() => evaluate(text)).toThrow("cost limit exceeded");
    expect(get.mock.calls.length).toBeLessThan(1_000);
  });

  it("stays low for distinct(), which hashes each shared value only once", () => {
    const get = vi.spyOn(PlainMap.prototype, "get");
    onTestFinished(() => get.mockRestore());
    const text = `[${repeatedListText("{'a': 7}", 12)}, [], [], [], []].distinct().size()`;
    expect(evaluate(text).value).toBe(2n);
    expect(get.mock.calls.length).toBeLessThan(10);
  });

  it.each([
    [
      "a map of the input",
      `${repeatedListText("object", 9)} == ${repeatedListText("oldObject", 9)}`,
    ],
    ["long bytes", `${repeatedListText(`b'${"a".repeat(5_000)}'`, 12)} == []`],
    ["a long key", `${repeatedListText(`{'${"a".repeat(5_000)}': 1}`, 12)} == []`],
    ["a list in the result", repeatedListText("1", 40)],
    ["a map in the result", repeatedListText("1", 40, "{'a': x, 'b': x}")],
    ["an object in the result", repeatedListText("Object{}", 40, "Object{a: x, b: x}")],
    [
      "a field of the result",
      `JSONPatch{op: 'add', path: '/a', value: ${repeatedListText("1", 40)}}`,
    ],
    ["short strings in the result", repeatedListText(`'${"a".repeat(999)}'`, 15)],
  ])("includes each copy of %s", (_, text) => {
    expect(() => evaluate(text)).toThrow("cost limit exceeded");
  });

  it("includes the nesting depth of a shared value that was already counted", () => {
    const deepen = `.map(x, dyn(${"[".repeat(50)}x${"]".repeat(50)}))`.repeat(12);
    expect(() => evaluate(`[1]${deepen}.map(a, [a] == [a]${deepen})`)).toThrow("cost limit");
  });

  it.each([
    ["object == oldObject", 3],
    ["[object, oldObject]", 12],
    ["[[1, 2]].map(x, [x, x])", 55],
  ])("equals the cost that Kubernetes computes for %s", (text, cost) => {
    expect(evaluate(text).cost).toBe(cost);
  });
});
