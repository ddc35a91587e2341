import * as fc from "fast-check";
import { expect, it } from "vitest";
import { MAX_PATCH_OPERATIONS } from "../limits.ts";
import { jsonPatch } from "./json-patch.ts";

it("reads each field of the document a fixed number of times, however long the patch is", () => {
  let reads = 0;
  const get = (): string => String(++reads);
  const data = Object.defineProperty({}, "counted", { get, enumerable: true });
  for (let i = 0; i < 15_000; i++) Object.assign(data, { [`old${i}`]: "" });
  // Copying the map for each operation would copy 150 million fields.
  const patch = Array.from({ length: MAX_PATCH_OPERATIONS }, (_, i) =>
    i % 2 === 0
      ? { op: "add", path: `/data/new${i}`, value: "" }
      : { op: "remove", path: `/data/old${i}` },
  );
  const result = jsonPatch({ data }, patch) as { data: object };
  expect(Object.keys(result.data)).toHaveLength(15_001);
  expect(reads).toBe(1);
});

it("mutates neither document nor patch, and matches applying operations one by one", async () => {
  const path = fc
    .array(fc.constantFrom("a", "b", "0"), { minLength: 1, maxLength: 3 })
    .map((steps) => `/${steps.join("/")}`);
  const operation = fc.record({
    op: fc.constantFrom("add", "remove", "replace", "move", "copy"),
    path,
    from: path,
    value: fc.constantFrom(1, deepFreeze({ a: { b: 1 } }), deepFreeze([[2]])),
  });
  const document = deepFreeze({ a: { a: [1], b: { a: 1 } }, b: [{ a: 1 }] });
  await fc.assert(
    fc.property(fc.array(operation, { minLength: 30, maxLength: 40 }), (operations) => {
      let expected: unknown = document;
      const fitting = operations.filter((one) => {
        try {
          expected = deepFreeze(jsonPatch(expected, [one]));
          return true;
        } catch (error) {
          if (!String(error).includes("does not exist")) throw error;
          return false;
        }
      });
      expect(jsonPatch(document, fitting)).toEqual(expected);
    }),
    { numRuns: 40 },
  );
});

it("rejects copy operations that keep doubling the document's size", () => {
  const patch = Array.from({ length: 60 }, () => ({ op: "copy", from: "/a", path: "/a/-" }));
  expect(() => jsonPatch({ a: ["x".repeat(1_000)] }, patch)).toThrow("the limit 3145728");
});

it.each(["the patched object", "the copied value"])(
  "refuses moves that nest %s too deep",
  (what) => {
    const deeper = [
      { op: "add", path: "/b", value: { x: { x: { x: { x: {} } } } } },
      { op: "move", from: "/a", path: "/b/x/x/x/x/x" },
      { op: "move", from: "/b", path: "/a" },
    ];
    const copy = what === "the copied value" ? [{ op: "copy", from: "/a", path: "/c" }] : [];
    const patch = [...Array.from({ length: 3_000 }, () => deeper).flat(), ...copy];
    expect(() => jsonPatch({ a: 1 }, patch)).toThrow(`${what} exceeded max depth`);
  },
);

it.each([
  [
    { op: "replace", path: "/b", value: 3 },
    { a: [1, 2], b: 3 },
  ],
  [{ op: "test", path: "/b", value: null }, { a: [1, 2] }],
  [{ op: "test", path: "/__proto__", value: null }, { a: [1, 2] }],
  [{ op: "add", path: "/a/-1", value: 3 }, { a: [1, 2, 3] }],
  [{ op: "replace", path: "/a/-2", value: 3 }, { a: [3, 2] }],
  [{ op: "remove", path: "/a/-1" }, { a: [1] }],
])("accepts %j, as Kubernetes does", (operation, expected) => {
  expect(jsonPatch({ a: [1, 2] }, [operation])).toEqual(expected);
});

it.each(["/b/c", "/a/2", "/a/-3", "/a/-"])("refuses to replace or test %s", (path) => {
  for (const op of ["replace", "test"])
    expect(() => jsonPatch({ a: [1, 2] }, [{ op, path, value: null }])).toThrow("does not exist");
});

it("treats __proto__ in a path as a field", () => {
  const polluting = [{ op: "add", path: "/__proto__/x", value: 1 }];
  expect(() => jsonPatch({}, polluting)).toThrow("does not exist");
  const result = jsonPatch({}, [{ op: "add", path: "/__proto__", value: { x: 1 } }]);
  expect(Object.getPrototypeOf(result)).toBe(Object.prototype);
});

function deepFreeze<T>(value: T): T {
  if (typeof value === "object" && value !== null) Object.values(value).forEach(deepFreeze);
  return Object.freeze(value);
}
