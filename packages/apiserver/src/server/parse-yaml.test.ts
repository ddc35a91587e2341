import { KUBERNETES_YAML, readJson } from "@sagong/api/codec";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { parseYaml } from "./parse-yaml.ts";
import { YamlSyntaxError } from "./yaml-value.ts";

describe("parseYaml()", () => {
  it("returns the written value with sorted keys", async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 4 }), (value) => {
        const json = readJson(JSON.stringify(value));
        expect(parseYaml(stringify(json, KUBERNETES_YAML)).value).toEqual(json);
      }),
    );
    expect(JSON.stringify(parseYaml("b: 1\na: {d: 1, c: 2}\n").value)).toBe(
      '{"a":{"c":2,"d":1},"b":1}',
    );
  });

  it("reads JSON, which is YAML too", async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 4 }), (value) => {
        const text = JSON.stringify(value);
        expect(parseYaml(text).value).toEqual(readJson(text));
      }),
    );
  });

  it("reports duplicate keys with their lines, and keeps the last", () => {
    const text = "a: 1\nb:\n  c: 1\n  c: 2\na: 3\nlist:\n- x: 1\n  x: 2\n";
    expect(parseYaml(text)).toEqual({
      value: { a: 3, b: { c: 2 }, list: [{ x: 2 }] },
      duplicates: [
        'line 4: key "c" already set in map',
        'line 5: key "a" already set in map',
        'line 8: key "x" already set in map',
      ],
    });
  });

  it("accepts a string that only looks deeply nested", () => {
    const text = "[".repeat(5_000);
    expect(parseYaml(`a: "${text}"\nb: |\n  ${text}\n`).value).toEqual({ a: text, b: `${text}\n` });
  });

  it.each([
    ["brackets", "[".repeat(1_000_000)],
    ["braces", "{a: ".repeat(500_000)],
    ["brackets on lines", "[\n".repeat(500_000)],
    ["dashes", "- ".repeat(1_000_000)],
    ["question marks", "? ".repeat(1_000_000)],
    ["colons", ": ".repeat(1_000_000)],
    ["indents", Array.from({ length: 300 }, (_, i) => `${" ".repeat(i)}a:`).join("\n")],
  ])("rejects extremely deep nesting of %s at once", (_name, text) => {
    expect(() => parseYaml(text)).toThrow(
      new YamlSyntaxError("yaml: exceeded max depth: limit is 200 levels"),
    );
  });

  it.each([
    ["keys that are maps", "? {a: 1}\n: 2\n"],
    ["deeply nested keys", "? ".repeat(150)],
    ["keys that are aliases", "a: &x [1]\n*x : 2\n"],
  ])("%s are refused", (_name, text) => {
    expect(() => parseYaml(text)).toThrow(YamlSyntaxError);
  });

  it.each([
    ["errors", "]".repeat(3_000_000)],
    ["lines of one string", `a: |\n${" a\n".repeat(400_000)}`],
  ])("a document of only %s does not block other requests (CVE-2019-11254)", (_name, text) => {
    expect(() => parseYaml(text)).toThrow("exceeds the limit of 400000 tokens of YAML");
  });

  it("resolves any number of aliases if the result stays within the body size limit", () => {
    const text = `a: &a 1\nb: &b [${"*a,".repeat(5_000)}]\nc: *b\n`;
    expect(parseYaml(text).value).toMatchObject({ c: Array(5_000).fill(1) });
  });

  it("refuses aliases that repeat a long text, or contain themselves", () => {
    const text = `a: &a ${"x".repeat(100_000)}\nb: [${"*a,".repeat(90)}]\n`;
    expect(() => parseYaml(text)).toThrow("exceeds the limit of 8388608 characters");
    expect(() => parseYaml("a: &a [*a]\n")).toThrow("unknown anchor");
  });

  it.each([
    "a: &a {x: 1, y: 1}\nb: {x: 2, <<: *a, y: 3}\n",
    "a: &a {x: 1}\nb: &b {x: 2, y: 2}\nc: {<<: [*a, *b]}\n",
    "a: &a 1\nb: *a\nc: &a 2\nd: *a\n",
    "&k a: 1\nb: *k\n'<<': 3\n",
    "1: a\nyes: b\n~: c\nd:\n? e\nf: [g: h]\n",
    "",
  ])("reads %j the same way as in a configuration file", (text) => {
    expect(parseYaml(text).value).toEqual(parse(text, KUBERNETES_YAML));
  });

  it("follows aliases, but limits their expansion (CVE-2019-11253)", () => {
    expect(parseYaml("a: &x {b: 1}\nc: *x\n").value).toEqual({ a: { b: 1 }, c: { b: 1 } });
    const level = (n: number): string =>
      `a${n}: &a${n} [${Array(9)
        .fill(`*a${n - 1}`)
        .join(",")}]`;
    const bomb = ["a0: &a0 [x,x,x,x,x,x,x,x,x]", ...[1, 2, 3, 4, 5].map(level)].join("\n");
    expect(() => parseYaml(bomb)).toThrow("with its aliases exceeds the limit of 250000 values");
    expect(() => parseYaml("a: *nothing\n")).toThrow(YamlSyntaxError);
  });

  it("rejects two documents", () => {
    expect(() => parseYaml("a: 1\n---\nb: 2\n")).toThrow(/^yaml: line \d+: .*multiple documents/);
  });

  it("any text is parsed or rejected without a crash", async () => {
    const noise = fc.array(
      fc.constantFrom(..."[]{}:,-?&*!|>'\"%@`# \n\tab1~".split(""), "- ", ": ", "? ", "\n  "),
      { maxLength: 60 },
    );
    await fc.assert(
      fc.property(noise, (parts) => {
        try {
          parseYaml(parts.join(""));
        } catch (error) {
          if (!(error instanceof YamlSyntaxError)) throw error;
        }
      }),
      { numRuns: 3_000 },
    );
  });
});
