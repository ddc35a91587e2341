import * as fc from "fast-check";
import { expect, test } from "vitest";
import { SharedParts } from "./shared-parts.ts";

const pod = (name: string, image = "web:1") => ({
  metadata: { name, labels: { app: "web" } },
  spec: { containers: [{ image, env: [{ name: "A", value: "1" }] }] },
});

test("objects share their equal parts", () => {
  const parts = new SharedParts();
  const first = parts.share(pod("a"));
  const second = parts.share(pod("b"));
  const other = parts.share(pod("c", "web:2"));
  expect(second.spec).toBe(first.spec);
  expect(second.metadata.labels).toBe(first.metadata.labels);
  expect(other.spec.containers[0]?.env).toBe(first.spec.containers[0]?.env);
  expect(other).toEqual(pod("c", "web:2"));
});

test("the given object is not modified", () => {
  const parts = new SharedParts();
  parts.share(pod("a"));
  const given = pod("b");
  const { spec } = given;
  expect(parts.share(given).spec).not.toBe(spec);
  expect(given.spec).toBe(spec);
});

test("equal parts of one object stay separate", () => {
  const { list, more } = new SharedParts().share({ list: [{ a: 1 }, { a: 1 }], more: { a: 1 } });
  expect(new Set([...list, more]).size).toBe(3);
});

test("large parts are not retained", () => {
  const parts = new SharedParts();
  const large = () => ({ data: { text: "x".repeat(10_000) } });
  expect(parts.share(large()).data).not.toBe(parts.share(large()).data);
});

test("values with the same hash keep their types", () => {
  const parts = new SharedParts();
  for (const value of [0, -0, 0.5, 0n, false, null, undefined, "", [], {}])
    expect(parts.share({ part: { value } })).toStrictEqual({ part: { value } });
});

test("a new version shares its unchanged parts with the previous one, however large they are", () => {
  const parts = new SharedParts();
  const version = (phase: string) => ({ spec: { text: "x".repeat(10_000) }, status: { phase } });
  const first = parts.share(version("Pending"));
  expect(parts.share(version("Running"), first).spec).toBe(first.spec);
  expect(parts.share(version("Pending"), first)).toBe(first);
});

test("the JSON of similar objects stays the same, with its order of fields", async () => {
  const parts = new SharedParts();
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(0, 1, true, null, "", "Aa", "BB"),
      fc.array(tie("value"), { maxLength: 2 }),
      fc.dictionary(fc.constantFrom("Aa", "BB", "fieldsV1", "__proto__", "length"), tie("value"), {
        maxKeys: 3,
      }),
    ),
  }));
  await fc.assert(
    fc.property(value, value, (spec, next) => {
      const first = parts.share({ spec });
      const second = parts.share({ spec: next }, first);
      expect(JSON.stringify([first, second])).toBe(JSON.stringify([{ spec }, { spec: next }]));
    }),
    { numRuns: 2_000 },
  );
});
