import { KUBERNETES_YAML } from "@sagong/api/codec";
import { expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { TURN } from "./media.ts";
import { yamlBytes, yamlParts } from "./yaml-parts.ts";

it("writes a typical object in one chunk, with the same output as the YAML library", () => {
  const value = { a: [1, { b: "x\ny\n" }], c: {} };
  expect([...yamlParts(value)]).toEqual([stringify(value, KUBERNETES_YAML)]);
});

it("writes large maps and lists in small chunks that parse to the original value", () => {
  const texts = ["a\n\n b\n\n", " leading\nblank", "word ".repeat(30), "\u2028", "yes", ""];
  const list = [...texts, ...Array.from({ length: 2_100 }, (_, i) => i), ...texts];
  const value = { before: texts, ["long key ".repeat(150)]: [1, list, { list }], after: texts[0] };
  const parts = [...yamlParts(value)];
  expect(Math.max(...parts.map((part) => part.split("\n").length))).toBeLessThan(2_050);
  expect(parse(parts.join(""), KUBERNETES_YAML)).toEqual(value);
});

it("lets other requests run after each large chunk", () => {
  const countTurns = (length: number): number =>
    [...yamlBytes({ list: Array.from({ length }, () => 1) })].filter((part) => part === TURN)
      .length;
  expect(countTurns(100)).toBe(0);
  expect(countTurns(6_000)).toBe(3);
});

it("writes a value that has the maximum nesting depth of a request body", () => {
  const value = JSON.parse(`${'{"a":'.repeat(1_000)}1${"}".repeat(1_000)}`) as { a: unknown };
  expect([...yamlParts(value)].join("")).toMatch(/\n {1998}a: 1\n$/);
});
