import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  difference,
  type FieldSet,
  hasPath,
  intersection,
  isEmptySet,
  pathsOf,
  union,
  unionOfAll,
} from "./field-set.ts";
import { canonicalStep, keyStep, pathText, sortSteps, valueStep } from "./path-element.ts";

const STEPS = ["f:a", "f:b", 'k:{"name":"x"}', 'v:"y"'];

/** Random sets with a few fields, some of them nested, as lists of paths. */
const paths = fc.array(fc.array(fc.constantFrom(...STEPS), { minLength: 1, maxLength: 4 }), {
  maxLength: 12,
});

function setOf(wanted: readonly (readonly string[])[]): FieldSet {
  return wanted
    .map((path) => path.reduceRight<FieldSet>((below, step) => ({ [step]: below }), {}))
    .reduce((all, one) => union(all, one), {});
}

const listOf = (set: FieldSet): string[] =>
  [...pathsOf(set)].map((path) => path.join(" ")).toSorted();
const uniquePaths = (wanted: readonly (readonly string[])[]): string[] =>
  [...new Set(wanted.map((path) => path.join(" ")))].toSorted();

describe("sets of fields", () => {
  it("union(), difference() and intersection() match the set operations on their paths", async () => {
    await fc.assert(
      fc.property(paths, paths, (left, right) => {
        const [a, b] = [setOf(left), setOf(right)];
        const [inA, inB] = [uniquePaths(left), uniquePaths(right)];
        expect(listOf(a)).toEqual(inA);
        expect(listOf(union(a, b))).toEqual([...new Set([...inA, ...inB])].toSorted());
        expect(listOf(difference(a, b))).toEqual(inA.filter((path) => !inB.includes(path)));
        expect(listOf(intersection(a, b))).toEqual(inA.filter((path) => inB.includes(path)));
        expect(isEmptySet(difference(a, a))).toBe(true);
        for (const path of left) expect(hasPath(a, path)).toBe(true);
      }),
      { seed: 1, numRuns: 300 },
    );
  });

  it("unionOfAll() gives the same text as one union() after another", async () => {
    await fc.assert(
      fc.property(fc.array(paths), (lists) => {
        const all = unionOfAll(lists.map(setOf));
        expect(JSON.stringify(all)).toBe(JSON.stringify(setOf(lists.flat())));
      }),
      { seed: 1, numRuns: 300 },
    );
  });

  it("an operation that changes nothing returns the same set", () => {
    const set = setOf([["f:a", "f:b"], ["f:a"]]);
    expect(union(set, setOf([["f:a", "f:b"]]))).toBe(set);
    expect(difference(set, setOf([["f:b"]]))).toBe(set);
  });
});

describe("steps", () => {
  it("are serialized and displayed as in Kubernetes", () => {
    expect(keyStep({ containerPort: 80 }, ["containerPort", "protocol"])).toBe(
      'k:{"containerPort":80,"protocol":"TCP"}',
    );
    expect(valueStep("a<b")).toBe('v:"a\\u003cb"');
    expect(pathText(["f:spec", 'k:{"name":"web"}', "f:image"])).toBe('.spec[name="web"].image');
    expect(pathText(["f:finalizers", 'v:"x"', "i:1"])).toBe('.finalizers[="x"][1]');
  });

  it("canonicalStep() normalizes every spelling of a step", () => {
    expect(canonicalStep('k:{ "protocol": "TCP", "port": 80 }')).toBe(
      'k:{"port":80,"protocol":"TCP"}',
    );
    expect(canonicalStep("x:a")).toBeUndefined();
    expect(canonicalStep("i:one")).toBeUndefined();
  });

  it("sortSteps() sorts fields first, then keys by value, so 9 precedes 10", () => {
    const steps = ["i:1", 'v:"a"', 'k:{"port":10}', 'k:{"port":9}', "f:b", "f:a", "."];
    expect(sortSteps(steps)).toEqual([
      ".",
      "f:a",
      "f:b",
      'k:{"port":9}',
      'k:{"port":10}',
      'v:"a"',
      "i:1",
    ]);
  });
});
