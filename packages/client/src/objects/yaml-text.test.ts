import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { withoutManagedFields, formatReadableYaml, yamlText } from "./yaml-text.ts";

describe("yamlText()", () => {
  it("sorts fields, does not indent lists, and quotes ambiguous strings", () => {
    const value = {
      kind: "X",
      apiVersion: "v1",
      list: [{ b: 1, a: "1" }, "yes", []],
      octal: "0644",
      sixties: "1:30",
      time: "2026-01-01T00:00:00Z",
      colon: "a: b",
      empty: "",
      block: "one\ntwo\n",
      nothing: null,
      map: {},
    };
    expect(yamlText(value)).toBe(
      [
        "apiVersion: v1",
        "block: |",
        "  one",
        "  two",
        "colon: 'a: b'",
        'empty: ""',
        "kind: X",
        "list:",
        '- a: "1"',
        "  b: 1",
        '- "yes"',
        "- []",
        "map: {}",
        "nothing: null",
        'octal: "0644"',
        'sixties: "1:30"',
        'time: "2026-01-01T00:00:00Z"',
        "",
      ].join("\n"),
    );
  });

  it("writes text that YAML 1.1 and 1.2 parsers read as the same value", async () => {
    const misread = fc.constantFrom(
      "y",
      "off",
      "010",
      "0x1f",
      "1e3",
      "~",
      "null",
      "<<",
      "=",
      "0o7",
    );
    const json = fc.dictionary(
      fc
        .oneof(fc.string({ minLength: 1, maxLength: 8 }), misread)
        .filter((key) => key !== "__proto__"),
      fc.oneof(
        fc.string(),
        misread,
        fc.integer(),
        fc.boolean(),
        fc.constant(null),
        fc.array(misread),
      ),
    );
    await fc.assert(
      fc.property(json, (value) => {
        for (const version of ["1.1", "1.2"] as const) {
          expect(parse(yamlText(value), { version, merge: false })).toEqual(value);
        }
      }),
      { numRuns: 200 },
    );
  });
});

it("withoutManagedFields() strips managedFields from an object and from list items", () => {
  const object = { metadata: { name: "a", managedFields: [{}] } };
  expect(withoutManagedFields(object)).toEqual({ metadata: { name: "a" } });
  expect(withoutManagedFields({ items: [object] })).toEqual({
    items: [{ metadata: { name: "a" } }],
  });
});

it("formatReadableYaml() does not let values or comments spill onto other lines", () => {
  const text = "a\u2028kind: Other\rb\u0085";
  const escaped = String.raw`a\u2028kind: Other\rb\u0085`;
  expect(formatReadableYaml({ a: text }, text)).toBe(`# ${escaped}\na: "${escaped}"\n`);
});

// kubectl refused each of these texts without quotes, or read it as a map or a number.
it.each([":9001", "a?b", "0X1F", "-0o7", "1_e3"])(
  "formatReadableYaml() quotes %s in a list",
  (text) => {
    expect(formatReadableYaml(["a", text], "")).toBe(`[a, "${text}"]\n`);
  },
);
