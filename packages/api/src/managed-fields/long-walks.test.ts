/**
 * Walking a large object pauses so that other requests can run. Walking a normal object does not
 * pause.
 */
import { describe, expect, it } from "vitest";
import { MAX_DEPTH_LEVELS } from "../limits.ts";
import { loadSchema } from "../load-schema.ts";
import { runWithPauses, type Steps } from "../steps.ts";
import { appliedFieldsInSteps } from "./applied-fields.ts";
import { compareFieldsInSteps } from "./compare-fields.ts";
import { FieldShapes } from "./field-shape.ts";

const pod = new FieldShapes(loadSchema()).ofObject("io.k8s.api.core.v1.Pod");
const untyped = new FieldShapes(loadSchema()).ofObject(undefined);

async function countPauses(steps: Steps<unknown>): Promise<number> {
  let pauses = 0;
  await runWithPauses(steps, () => void pauses++);
  return pauses;
}

const names = (count: number): string[] => Array.from({ length: count }, (_, i) => `k${i}`);
const keys = (count: number, value: unknown): object =>
  Object.fromEntries(names(count).map((name) => [name, value]));
const containers = (count: number, image: string) => names(count).map((name) => ({ name, image }));

describe.each([
  ["a map", pod, (n: number, text: string) => ({ metadata: { labels: keys(n, text) } })],
  ["a list", pod, (n: number, text: string) => ({ spec: { containers: containers(n, text) } })],
  [
    "many small maps",
    untyped,
    (n: number, text: string) => ({ spec: keys(n / 10, keys(10, text)) }),
  ],
])("the fields of %s", (_name, shape, make) => {
  it.each([
    ["applied", (n: number) => appliedFieldsInSteps(shape, make(n, "a"))],
    ["created", (n: number) => compareFieldsInSteps(shape, {}, make(n, "a"))],
    ["changed", (n: number) => compareFieldsInSteps(shape, make(n, "a"), make(n, "b"))],
    ["removed", (n: number) => compareFieldsInSteps(shape, make(n, "a"), make(10, "a"))],
  ])("are computed with pauses for other requests if many fields are %s", async (_verb, walk) => {
    expect(await countPauses(walk(100))).toBe(0);
    expect(await countPauses(walk(6_000))).toBeGreaterThanOrEqual(2);
  });
});

it("walks a value of the maximum allowed depth", async () => {
  const deep = (value: number): object => {
    const levels = MAX_DEPTH_LEVELS - 1;
    return JSON.parse(`${'{"a":'.repeat(levels)}${value}${"}".repeat(levels)}`) as object;
  };
  const [one, two] = [{ spec: deep(1) }, { spec: deep(2) }];
  const pause = () => undefined;
  const applied = await runWithPauses(appliedFieldsInSteps(untyped, one), pause);
  const changed = await runWithPauses(compareFieldsInSteps(untyped, one, two), pause);
  const created = await runWithPauses(compareFieldsInSteps(untyped, {}, two), pause);
  for (const set of [applied, changed.written, created.written])
    expect(JSON.stringify(set).split("f:a")).toHaveLength(MAX_DEPTH_LEVELS);
});
