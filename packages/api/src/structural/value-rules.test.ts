import { describe, expect, it } from "vitest";
import { FieldErrors } from "../validation/field-errors.ts";
import type { JSONSchemaProps } from "./json-schema-props.ts";
import { checkValue, ValueRules } from "./value-rules.ts";

function errorsOf(field: JSONSchemaProps, value: unknown, before?: unknown): readonly string[] {
  const rules = new ValueRules({ type: "object", properties: { a: field } });
  const errors = new FieldErrors();
  const was = before === undefined ? undefined : { value: { a: before } };
  for (const error of checkValue({ a: value }, rules, { path: "", before: was }).errors)
    error.addTo(errors);
  return errors.causes.map((cause) => `${cause.field}: ${cause.message}`);
}

describe("checkValue()", () => {
  it.each<[JSONSchemaProps, unknown, string]>([
    [
      { type: "integer" },
      "one",
      'a: Invalid value: "string": a in body must be of type integer: "string"',
    ],
    [
      { type: "string" },
      1,
      'a: Invalid value: "integer": a in body must be of type string: "integer"',
    ],
    [
      { type: "string" },
      null,
      'a: Invalid value: "null": a in body must be of type string: "null"',
    ],
    [
      { type: "integer", minimum: 1 },
      0,
      "a: Invalid value: 0: a in body should be greater than or equal to 1",
    ],
    [
      { type: "number", maximum: 1.5, exclusiveMaximum: true },
      1.5,
      "a: Invalid value: 1.5: a in body should be less than 1.5",
    ],
    [
      { type: "number", multipleOf: 0.1 },
      0.35,
      "a: Invalid value: 0.35: a in body should be a multiple of 0.1",
    ],
    [{ type: "string", maxLength: 2 }, "한국어", "a: Too long: may not be more than 2 bytes"],
    [
      { type: "string", minLength: 2 },
      "a",
      'a: Invalid value: "a": a in body should be at least 2 chars long',
    ],
    [
      { type: "string", pattern: "^b+$" },
      "a",
      `a: Invalid value: "a": a in body should match '^b+$'`,
    ],
    [
      { type: "string", enum: ["x", "y"] },
      "a",
      'a: Unsupported value: "a": supported values: "x", "y"',
    ],
    [{ type: "array", maxItems: 1 }, [1, 2], "a: Too many: 2: must have at most 1 item"],
    [
      { type: "array", minItems: 1 },
      [],
      "a: Invalid value: 0: a in body should have at least 1 items",
    ],
    [{ type: "object", required: ["b"] }, {}, "a.b: Required value"],
    [{ type: "object", maxProperties: 0 }, { b: 1 }, "a: Too many: 1: must have at most 0 items"],
    [
      { type: "object", additionalProperties: { type: "string" } },
      { b: true },
      'a.b: Invalid value: "boolean": a.b in body must be of type string: "boolean"',
    ],
    [
      { type: "array", items: { type: "string" } },
      ["b", 1],
      'a[1]: Invalid value: "integer": a[1] in body must be of type string: "integer"',
    ],
    [
      { type: "string", format: "ipv4" },
      "1.2.3",
      'a: Invalid value: "1.2.3": a in body must be of type ipv4: "1.2.3"',
    ],
    [
      { type: "integer", format: "int32" },
      2 ** 31,
      '<nil>: Invalid value: "": Checked value must be of type integer with format int32 in a',
    ],
    [
      { type: "number", format: "float" },
      1e39,
      '<nil>: Invalid value: "": Checked value must be of type number with format float in a',
    ],
  ])("%j refuses %j", (schema, value, error) => {
    expect(errorsOf(schema, value)).toEqual([error]);
  });

  it.each<[JSONSchemaProps, unknown]>([
    [{ type: "number" }, 1],
    [{ type: "integer" }, 1],
    [{ type: "string", nullable: true }, null],
    [{ "x-kubernetes-int-or-string": true }, "80%"],
    [{ "x-kubernetes-int-or-string": true }, 80],
    [{ type: "number", multipleOf: 0.1 }, 0.3],
    [{ type: "string", format: "none-of-ours" }, "a"],
    [{ type: "string", pattern: "b" }, "abc"],
    [{}, { anything: 1 }],
  ])("%j accepts %j", (schema, value) => {
    expect(errorsOf(schema, value)).toEqual([]);
  });

  const LEFT = { properties: { left: { minimum: 1 } }, required: ["left"] };
  const RIGHT = { properties: { right: { minimum: 1 } }, required: ["right"] };
  it.each<[JSONSchemaProps, unknown, readonly string[]]>([
    [
      { oneOf: [LEFT, RIGHT] },
      {},
      [
        '<nil>: Invalid value: "": "a" must validate one and only one schema (oneOf). Found none valid',
        "a.left: Required value",
      ],
    ],
    [
      { oneOf: [LEFT, RIGHT] },
      { left: 1, right: 1 },
      [
        '<nil>: Invalid value: "": "a" must validate one and only one schema (oneOf). Found 2 valid alternatives',
      ],
    ],
    [
      { anyOf: [LEFT, RIGHT] },
      { right: 0 },
      [
        '<nil>: Invalid value: "": "a" must validate at least one schema (anyOf)',
        "a.right: Invalid value: 0: a.right in body should be greater than or equal to 1",
      ],
    ],
    [
      { allOf: [LEFT, RIGHT] },
      { left: 1 },
      [
        "a.right: Required value",
        '<nil>: Invalid value: "": "a" must validate all the schemas (allOf)',
      ],
    ],
    [
      { not: LEFT },
      { left: 1 },
      ['<nil>: Invalid value: "": "a" must not validate the schema (not)'],
    ],
    [{ oneOf: [LEFT, RIGHT] }, { left: 1 }, []],
  ])("evaluates the combined schemas %j against %j", (schema, value, errors) => {
    expect(errorsOf({ type: "object", ...schema }, value)).toEqual(errors);
  });

  it("evaluates a pattern with catastrophic backtracking quickly", () => {
    expect(errorsOf({ type: "string", pattern: "^(a+)+$" }, `${"a".repeat(50)}!`)).toHaveLength(1);
  });

  it("does not reject a value that an update leaves unchanged", () => {
    const list: JSONSchemaProps = {
      type: "array",
      "x-kubernetes-list-type": "map",
      "x-kubernetes-list-map-keys": ["name"],
      items: { type: "object", properties: { name: {}, size: { type: "integer", maximum: 5 } } },
    };
    const old = { name: "old", size: 9 };
    const added = { name: "new", size: 7 };
    expect(errorsOf(list, [added, old], [old])).toEqual([
      "a[0].size: Invalid value: 7: a[0].size in body should be less than or equal to 5",
    ]);
    expect(errorsOf(list, [{ ...old, size: 8 }], [old])).toHaveLength(1);
    const plain: JSONSchemaProps = { type: "array", items: { maximum: 5 } };
    expect(errorsOf(plain, [9], [9])).toEqual([]);
    expect(errorsOf(plain, [9, 1], [9])).toHaveLength(1);
  });
});
