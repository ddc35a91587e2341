import { KUBERNETES_YAML } from "@sagong/api/codec";
import { describe, expect, it } from "vitest";
import { parse, Parser } from "yaml";
import { composeYaml } from "./compose-yaml.ts";
import { parseYaml } from "./parse-yaml.ts";

const lines = (count: number, make: (index: number) => string): string =>
  Array.from({ length: count }, (_, i) => `${make(i)}\n`).join("");
const longMap = (count: number): string => lines(count, (i) => `k${i}: v`);
const countPauses = (text: string): number =>
  [...composeYaml([...new Parser().parse(text)], text.length)].length;

describe("composeYaml()", () => {
  it.each([
    ["a map", longMap],
    ["a list of maps", (n: number) => `a:\n${lines(n / 2, (i) => `- name: k${i}`)}b: 1\n`],
    ["many short lists", (n: number) => lines(n / 10, (i) => `k${i}:${"\n  - 1".repeat(9)}`)],
    ["comments", (n: number) => `---\n${lines(n, (i) => `# c\n\nk${i}: # d\n  v # e`)}# f\n`],
    ["aliases", (n: number) => `a: &a\n${lines(n, (i) => `  - &b ${i}`)}b: *a\nc: *b\n`],
    ["empty values", (n: number) => lines(n, (i) => (i % 7 ? `k${i}: |\n  x` : `k${i}:`))],
  ])(
    "yields to the event loop while it reads %s, and returns the same value as the YAML library",
    (_name, make) => {
      expect(countPauses(make(100))).toBe(0);
      const text = make(2_500);
      expect(countPauses(text)).toBe(2);
      expect(parseYaml(text).value).toEqual(parse(text, KUBERNETES_YAML));
    },
  );

  it("keeps the directives of a long document", () => {
    const text = `%TAG !x! tag:yaml.org,2002:\n---\na: !x!str 1\n${longMap(1_500)}`;
    expect(parseYaml(text).value).toMatchObject({ a: "1" });
  });

  it("reports a duplicate key even if the two occurrences are far apart in a long document", () => {
    expect(parseYaml(`${longMap(1_500)}k0: last\n`)).toMatchObject({
      value: { k0: "last" },
      duplicates: ['line 1501: key "k0" already set in map'],
    });
  });

  it.each([0, 999, 1_000, 1_499])(
    "reports only the first error, which follows %i valid lines",
    (good) => {
      const text = lines(1_500, (i) => (i === good || i === 1_499 ? `k${i}: "\\q"` : `k${i}: v`));
      expect(() => parseYaml(text)).toThrow(`yaml: line ${good + 1}: `);
    },
  );
});
