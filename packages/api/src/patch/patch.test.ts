import { describe, expect, it } from "vitest";
import { parseJson } from "../codec/parse-json.ts";
import { jsonPatch } from "./json-patch.ts";
import { compareFields } from "../managed-fields/compare-fields.ts";
import { mergePatch, mergePatchBetween } from "./merge-patch.ts";
import { unmarkWholeFloats, markWholeFloats } from "./whole-floats.ts";

it("mergePatch() removes fields set to null, and replaces lists", () => {
  expect(
    mergePatch({ a: 1, b: { c: 2, d: 3 }, e: [1] }, { a: null, b: { c: null }, e: [2] }),
  ).toEqual({
    b: { d: 3 },
    e: [2],
  });
});

it("mergePatch() keeps null items but drops null fields in items, like kube-apiserver", () => {
  const merged = mergePatch({ a: [1] }, { a: [null, 2, { b: null, c: 3 }] });
  expect(merged).toEqual({ a: [null, 2, { c: 3 }] });
});

describe("a field named like an Object.prototype property", () => {
  const [without, withField] = [{ data: {} }, { data: { constructor: "x" } }];

  it("jsonPatch() finds the field only if the document has it", () => {
    const remove = [{ op: "remove", path: "/data/constructor" }];
    expect(jsonPatch(withField, remove)).toEqual(without);
    expect(() => jsonPatch(without, remove)).toThrow("does not exist");
    const copy = [{ op: "copy", from: "/data/constructor", path: "/data/a" }];
    expect(jsonPatch(without, copy)).toMatchObject({ data: { a: null } });
  });

  it("mergePatchBetween() adds and removes the field", () => {
    expect(mergePatchBetween(without, withField)).toEqual(withField);
    expect(mergePatchBetween(withField, without)).toEqual({ data: { constructor: null } });
  });

  it("compareFields() detects that the field was added or removed", () => {
    const map = { type: "map", items: { type: "whole" } } as const;
    const step = { "f:constructor": {} };
    expect(compareFields(map, without.data, withField.data).written).toEqual(step);
    expect(compareFields(map, withField.data, without.data).removed).toEqual(step);
  });
});

describe("jsonPatch()", () => {
  it("applies each operation of RFC 6902", () => {
    const patch = [
      { op: "test", path: "/a", value: 1 },
      { op: "add", path: "/list/1", value: "x" },
      { op: "add", path: "/list/-", value: "end" },
      { op: "replace", path: "/a", value: 2 },
      { op: "move", from: "/old", path: "/new~1key" },
      { op: "copy", from: "/a", path: "/b" },
      { op: "remove", path: "/list/0" },
    ];
    expect(jsonPatch({ a: 1, list: [1, 2], old: "o" }, patch)).toEqual({
      a: 2,
      b: 2,
      list: ["x", 2, "end"],
      "new/key": "o",
    });
  });

  it("rejects operations that do not apply to the document", () => {
    expect(() => jsonPatch({ a: 1 }, [{ op: "test", path: "/a", value: 2 }])).toThrow(
      "testing value /a failed",
    );
    expect(() => jsonPatch({ a: [1] }, [{ op: "add", path: "/a/5", value: 2 }])).toThrow(
      "does not exist",
    );
    expect(() => jsonPatch({}, [{ op: "jump", path: "/a" }])).toThrow('unknown operation "jump"');
  });
});

it("unmarkWholeFloats() finds where a JSON patch has put a float such as 1.0 in the object", () => {
  const { value: patch, wholeFloats } = parseJson(
    '[{"op":"add","path":"/list/0","value":{"n":1.0}},{"op":"copy","from":"/list/0/n","path":"/m"},' +
      '{"op":"add","path":"/list/0","value":1e3},{"op":"add","path":"/whole","value":1}]',
  );
  const kept = { n: 1 };
  const patched = jsonPatch({ list: [], kept }, markWholeFloats(patch, wholeFloats));
  const found = unmarkWholeFloats(patched);
  expect(found.value).toEqual({ list: [1000, { n: 1 }], m: 1, whole: 1, kept });
  expect((found.value as { kept: unknown }).kept).toBe(kept);
  expect(Object.fromEntries(found.wholeFloats)).toEqual({
    "list[0]": "1e3",
    "list[1].n": "1.0",
    m: "1.0",
  });
});
