import { beforeAll, describe, expect, it } from "vitest";
import { FieldErrors } from "../validation/field-errors.ts";
import { checkCustomSchema } from "./check-schema-once.ts";
import { loadSchemaRules } from "./load-schema-rules.ts";
import type { JSONSchemaProps } from "./json-schema-props.ts";

beforeAll(loadSchemaRules);

function errorsOf(spec: JSONSchemaProps): readonly string[] {
  const errors = new FieldErrors();
  checkCustomSchema({ type: "object", properties: { spec } }, "schema", errors);
  return errors.causes.map(({ field, message }) =>
    `${field}: ${message}`.replaceAll("schema.properties[spec]", "spec"),
  );
}

const LIST: JSONSchemaProps = { type: "array", items: { type: "string" } };

describe("checkCustomSchema()", () => {
  it.each<[JSONSchemaProps, readonly string[]]>([
    [{}, ["spec.type: Required value: must not be empty for specified object fields"]],
    [{ type: "array" }, ["spec.items: Required value: must be specified"]],
    [
      { type: "object", properties: { a: { type: "integer", default: "one" } } },
      [
        'spec.properties[a].default: Invalid value: "string":  in body must be of type integer: "string"',
      ],
    ],
    [
      { type: "object", default: { b: 1 }, properties: { a: { type: "integer" } } },
      ['spec.default: Invalid value: {"b":1}: must not have unknown fields'],
    ],
    [
      { type: "string", pattern: "(" },
      [
        'spec.pattern: Invalid value: "(": must be a valid regular expression, but isn\'t: error parsing regexp: missing closing ): `(`',
      ],
    ],
    [
      { type: "object", oneOf: [{ properties: { a: { type: "string" } } }] },
      ["spec.properties[a]: Required value: because it is defined in spec.oneOf[0].properties[a]"],
    ],
    [
      { type: "string", anyOf: [{ type: "string" }] },
      ["spec.anyOf[0].type: Forbidden: must be empty to be structural"],
    ],
    [
      { ...LIST, uniqueItems: true },
      [
        "spec.uniqueItems: Forbidden: uniqueItems cannot be set to true since the runtime complexity becomes quadratic",
      ],
    ],
    [
      { ...LIST, "x-kubernetes-list-type": "map" },
      [
        "spec.x-kubernetes-list-map-keys: Required value: must not be empty if x-kubernetes-list-type is map",
        'spec.items.type: Invalid value: "string": must be object if parent array\'s x-kubernetes-list-type is map',
      ],
    ],
    [{ "x-kubernetes-int-or-string": true, anyOf: [{ type: "integer" }, { type: "string" }] }, []],
  ])("checks the schema %j and reports %j", (spec, errors) => {
    expect(errorsOf(spec)).toEqual(errors);
  });

  const rule = (text: string, props: JSONSchemaProps = {}): readonly string[] =>
    errorsOf({
      type: "object",
      properties: { replicas: { type: "integer" }, names: { ...LIST, ...props } },
      "x-kubernetes-validations": [{ rule: text }],
    }).map((error) => error.replace("spec.x-kubernetes-validations[0].", ""));

  it("type-checks rules against the schema", () => {
    expect(rule("self.replicas > 0")).toEqual([]);
    expect(rule("self.replica > 0")).toEqual([
      `rule: Invalid value: {"rule":"self.replica > 0"}: compilation failed: ERROR: <input>:1:5: undefined field 'replica'\n | self.replica > 0\n | ....^`,
    ]);
    expect(rule('self.replicas > "0"')[0]).toContain(
      "found no matching overload for '_>_' applied to '(int, string)'",
    );
    expect(rule("self.replicas")[0]).toContain("cel expression must evaluate to a bool");
  });

  it("rejects a potentially expensive rule unless the schema bounds its input", () => {
    const nested = "self.names.all(a, self.names.all(b, a == b || a != b))";
    expect(rule(nested)[0]).toEqual(
      "rule: Forbidden: estimated rule cost exceeds budget by factor of more than 100x (try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared)",
    );
    const bounded = { maxItems: 50, items: { type: "string", maxLength: 20 } };
    expect(rule(nested, bounded)).toEqual([]);
  });

  it("rules may match map keys, although a schema cannot limit their length", () => {
    const labels = {
      type: "object",
      maxProperties: 8,
      additionalProperties: { type: "string", maxLength: 63 },
      "x-kubernetes-validations": [
        { rule: "self.all(key, key.matches('^[a-z]+$'))" },
        { rule: "self.all(key, key.split('/')[0].size() < 253)" },
        { rule: "self.all(key, value, key.contains(value))" },
      ],
    };
    expect(errorsOf(labels)).toEqual([]);
  });

  // A real kube-apiserver gave the same answers.
  it.each([
    ["(has(self.names) ? self.names : []).exists(name, name.contains('/'))", true],
    ["self.host.split('.').all(label, label.matches('^[a-z]+$'))", true],
    ["type(self.port) == int ? self.port > 0 : self.port.matches('^[a-z]+$')", true],
    ["self.urls.all(url, isURL(url))", true],
    ["self.urls.all(url, matches(url, '^https:'))", true],
    ["self.host.split('.', 3).all(label, self.text.contains('a'))", true],
    ["self.urls.all(url, url.matches('^https:'))", false],
    ["self.host.split('.').all(label, self.text.contains('a'))", false],
    ["(has(self.ports) ? self.ports : []).all(port, port.name.matches('^[a-z]+$'))", false],
    ["self.host.split('.').all(label, self.names.all(name, name.matches(label)))", false],
  ])("accepts or rejects %s based on its estimated cost", (text, isAccepted) => {
    const spec = {
      type: "object",
      properties: {
        names: { type: "array", items: { type: "string" } },
        urls: { type: "array", maxItems: 32, items: { type: "string" } },
        host: { type: "string", maxLength: 253 },
        text: { type: "string" },
        port: { "x-kubernetes-int-or-string": true },
        ports: { ...LIST, items: { type: "object", properties: { name: { type: "string" } } } },
      },
      "x-kubernetes-validations": [{ rule: text }],
    };
    expect(errorsOf(spec).length === 0).toBe(isAccepted);
  });

  it.each([
    "!format.dns1123Label().validate(self.metadata.name).hasValue()",
    "!format.dns1123LabelPrefix().validate(self.metadata.generateName).hasValue()",
    ...["Scheme", "Host", "Hostname", "Port", "EscapedPath"].map(
      (part) => `url(self.link).get${part}().matches('^[a-z]+$')`,
    ),
    "url(self.link).getQuery().all(key, key != '')",
  ])("knows the maximum sizes in %s, as Kubernetes 1.37 does", (text) => {
    const spec = {
      type: "object",
      "x-kubernetes-embedded-resource": true,
      properties: { link: { type: "string", maxLength: 200 } },
      "x-kubernetes-validations": [{ rule: text }],
    };
    expect(errorsOf(spec)).toEqual([]);
  });

  it("a message expression may include numbers", () => {
    const rules = [{ rule: "self.a > 0", messageExpression: "'a is ' + string(self.a)" }];
    const spec = { type: "object", properties: { a: { type: "integer" } } };
    expect(errorsOf({ ...spec, "x-kubernetes-validations": rules })).toEqual([]);
  });

  it("rejects oldSelf in list items that cannot be matched with their old values", () => {
    const items = {
      type: "string",
      maxLength: 5,
      "x-kubernetes-validations": [{ rule: "self == oldSelf" }],
    };
    expect(errorsOf({ type: "array", maxItems: 5, items })).toEqual([
      'spec.items.x-kubernetes-validations[0].rule: Invalid value: "self == oldSelf": oldSelf cannot be used on the uncorrelatable portion of the schema within spec',
    ]);
  });
});
