import { describe, expect, it } from "vitest";
import { FieldErrors } from "../validation/field-errors.ts";
import type { JSONSchemaProps, ValidationRule } from "./json-schema-props.ts";
import { structuralNode } from "./structural-node.ts";
import { ValidationRules } from "./cel-validation-rules.ts";

const PORTS: JSONSchemaProps = {
  type: "array",
  items: { type: "object", properties: { name: { type: "string" }, to: { type: "integer" } } },
};
const PROPERTIES: NonNullable<JSONSchemaProps["properties"]> = {
  min: { type: "integer" },
  max: { type: "integer" },
  name: { type: "string" },
  until: { type: "string", format: "date-time" },
  port: { "x-kubernetes-int-or-string": true },
  "class-name": { type: "string" },
  tags: { type: "array", "x-kubernetes-list-type": "set", items: { type: "string" } },
  ports: { ...PORTS, "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"] },
  others: PORTS,
  labels: { type: "object", additionalProperties: { type: "string" } },
};

function errorsOf(
  rule: ValidationRule | string,
  spec: unknown,
  before?: unknown,
): readonly string[] {
  const rules = [typeof rule === "string" ? { rule } : rule];
  const schema = { type: "object", properties: PROPERTIES, "x-kubernetes-validations": rules };
  const root = structuralNode({ type: "object", properties: { spec: schema } });
  const errors = new FieldErrors();
  new ValidationRules(root).check(
    { spec },
    before === undefined ? undefined : { spec: before },
    errors,
  );
  return errors.causes.map(({ field, message }) => `${field}: ${message}`);
}

describe("ValidationRules", () => {
  it.each<[string, unknown]>([
    ["self.min <= self.max", { min: 1, max: 2 }],
    ["!has(self.name) || self.name.startsWith('a')", {}],
    ["self.until > timestamp('2024-01-01T00:00:00Z')", { until: "2024-06-01T00:00:00Z" }],
    ["type(self.port) == int ? self.port < 100 : self.port == 'http'", { port: "http" }],
    ["self.class__dash__name == 'a'", { "class-name": "a" }],
    ["self.tags == ['b', 'a'] && self.tags + ['a', 'c'] == ['a', 'b', 'c']", { tags: ["a", "b"] }],
    ["size(self.tags + ['c', 'c']) == 3 && self.tags != ['a', 'a']", { tags: ["a", "b"] }],
    ["self.tags + ['c'] + ['c', 'd'] == ['d', 'c', 'a']", { tags: ["a"] }],
    [
      "(self.ports + dyn(self.others)).map(one, one.to) == [3]",
      { ports: [{ to: 1 }], others: [{ to: 2 }, { to: 3 }] },
    ],
    [
      "(self.ports + dyn(self.others)).map(one, one.to) == [1, 2, 3]",
      { ports: [{ name: "a", to: 1 }], others: [{ to: 2 }, { to: 3 }] },
    ],
    [
      "(self.ports + dyn(self.others) + dyn(self.others)).map(one, one.to) == [2, 3]",
      { ports: [], others: [{ to: 2 }, { to: 3 }] },
    ],
    ["self.labels.all(key, self.labels[key] != '')", { labels: { a: "b" } }],
    ["self.?name.orValue('none') == 'none'", {}],
  ])("%s is true for %j", (rule, spec) => {
    expect(errorsOf(rule, spec)).toEqual([]);
  });

  it("treats a null field as absent", () => {
    expect(errorsOf("!has(self.name)", { name: null })).toEqual([]);
  });

  it.each<[ValidationRule | string, unknown, string]>([
    [
      "self.min <= self.max",
      { min: 2, max: 1 },
      "spec: Invalid value: failed rule: self.min <= self.max",
    ],
    [
      { rule: "self.min <= self.max", message: "min is too large", fieldPath: ".min" },
      { min: 2, max: 1 },
      "spec.min: Invalid value: min is too large",
    ],
    [
      {
        rule: "self.min > 0",
        messageExpression: "'min is ' + string(self.min)",
        reason: "FieldValueForbidden",
      },
      { min: 0 },
      "spec: Forbidden: min is 0",
    ],
    [
      "self.min / self.max > 0",
      { min: 1, max: 0 },
      'spec: Invalid value: "object": division by zero evaluating rule: self.min / self.max > 0',
    ],
    [
      "self.name == 'a'",
      {},
      `spec: Invalid value: "object": no such key: name evaluating rule: self.name == 'a'`,
    ],
  ])("the rule %j rejects %j with: %s", (rule, spec, error) => {
    expect(errorsOf(rule, spec)).toEqual([error]);
  });

  it("evaluates a transition rule only on updates", () => {
    const rule = "self.min == oldSelf.min";
    expect(errorsOf(rule, { min: 2 })).toEqual([]);
    expect(errorsOf(rule, { min: 2 }, { min: 1 })).toHaveLength(1);
    const optional = { rule: "oldSelf.hasValue() || self.min == 0", optionalOldSelf: true };
    expect(errorsOf(optional, { min: 2 })).toHaveLength(1);
    expect(errorsOf(optional, { min: 2 }, { min: 1 })).toEqual([]);
  });

  it("does not reject a value that an update leaves unchanged", () => {
    expect(errorsOf("self.min > 5", { min: 1 }, { min: 1 })).toEqual([]);
    expect(errorsOf("self.min > 5", { min: 1, max: 1 }, { min: 1 })).toHaveLength(1);
  });

  it("a rule that would run for minutes is stopped", () => {
    const tags = Array.from({ length: 3_000 }, (_, i) => `tag-${i}`);
    const [error = ""] = errorsOf("self.tags.all(a, self.tags.all(b, a != b + 'x'))", { tags });
    expect(error).toContain(
      "'operation cancelled: actual cost limit exceeded': no further validation rules will be run",
    );
  });
});
