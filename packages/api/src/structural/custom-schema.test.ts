import { beforeAll, describe, expect, it } from "vitest";
import { loadSchema } from "../load-schema.ts";
import { checkFields } from "../codec/check-fields.ts";
import { Schema } from "../schema/schema.ts";
import { runWithoutPauses } from "../steps.ts";
import { FieldErrors } from "../validation/field-errors.ts";
import { compileCustomSchema, type CustomSchema } from "./custom-schema.ts";
import { loadSchemaRules } from "./load-schema-rules.ts";
import type { JSONSchemaProps } from "./json-schema-props.ts";

beforeAll(loadSchemaRules);

const KIND = { group: "stable.example.com", version: "v1", kind: "CronTab" };

function schemaOf(spec: JSONSchemaProps): CustomSchema {
  return compileCustomSchema({ type: "object", properties: { spec } }, KIND);
}

function objectOf(spec: unknown): { metadata: { name: string }; spec: unknown } {
  return { metadata: { name: "a" }, spec };
}

describe("CustomSchema.prune()", () => {
  it("removes unknown fields, and reports their paths", () => {
    const schema = schemaOf({
      type: "object",
      properties: {
        image: { type: "string" },
        ports: { type: "array", items: { type: "object", properties: { port: {} } } },
        labels: { type: "object", additionalProperties: { type: "string" } },
      },
    });
    const given = {
      ...objectOf({
        image: "a",
        imagee: "b",
        ports: [{ port: 1 }, { prot: 2 }],
        labels: { a: "b" },
      }),
      other: 1,
      metadata: { name: "a", nmae: "b" },
    };
    expect(schema.prune(given)).toEqual({
      object: objectOf({ image: "a", ports: [{ port: 1 }, {}], labels: { a: "b" } }),
      unknown: ["metadata.nmae", "other", "spec.imagee", "spec.ports[1].prot"],
    });
  });

  it("returns the same object if nothing is pruned", () => {
    const given = objectOf({ image: "a" });
    const schema = schemaOf({ type: "object", properties: { image: { type: "string" } } });
    expect(schema.prune(given).object).toBe(given);
  });

  it("preserves unknown fields if the schema says so, but not inside declared properties", () => {
    const schema = schemaOf({
      type: "object",
      "x-kubernetes-preserve-unknown-fields": true,
      properties: { known: { type: "object", properties: { a: { type: "string" } } } },
    });
    const { object, unknown } = schema.prune(
      objectOf({ free: { b: [{ c: 1 }] }, known: { a: "", b: 1 } }),
    );
    expect(object).toEqual(objectOf({ free: { b: [{ c: 1 }] }, known: { a: "" } }));
    expect(unknown).toEqual(["spec.known.b"]);
  });

  it("an embedded object keeps its own kind and metadata", () => {
    const schema = schemaOf({
      type: "object",
      "x-kubernetes-embedded-resource": true,
      properties: { data: { type: "string" } },
    });
    const given = { apiVersion: "v1", kind: "Pod", metadata: { name: "b" }, data: "c" };
    expect(schema.prune(objectOf({ ...given, more: 1, metadata: { name: "b", more: 2 } }))).toEqual(
      {
        object: objectOf(given),
        unknown: ["spec.metadata.more", "spec.more"],
      },
    );
  });

  it("removes null from fields that are not nullable and have no default", () => {
    const schema = schemaOf({
      type: "object",
      properties: {
        plain: { type: "string" },
        nullable: { type: "string", nullable: true },
        defaulted: { type: "string", default: "a" },
      },
    });
    const { object, unknown } = schema.prune(
      objectOf({ plain: null, nullable: null, defaulted: null }),
    );
    expect(object).toEqual(objectOf({ nullable: null, defaulted: null }));
    expect(unknown).toEqual([]);
    expect(schema.fillDefaults(object)).toEqual(objectOf({ nullable: null, defaulted: "a" }));
  });
});

describe("CustomSchema.fillDefaults()", () => {
  const schema = schemaOf({
    type: "object",
    default: {},
    properties: {
      replicas: { type: "integer", default: 1 },
      ports: {
        type: "array",
        items: { type: "object", properties: { protocol: { type: "string", default: "TCP" } } },
      },
      hosts: {
        type: "object",
        additionalProperties: { type: "object", properties: { port: { default: 80 } } },
      },
    },
  });

  it("fills in missing fields, including inside defaulted values", () => {
    expect(schema.fillDefaults({ metadata: {} })).toEqual({ metadata: {}, spec: { replicas: 1 } });
    expect(
      schema.fillDefaults(
        objectOf({ replicas: 0, ports: [{}, { protocol: "UDP" }], hosts: { a: {} } }),
      ),
    ).toEqual(
      objectOf({
        replicas: 0,
        ports: [{ protocol: "TCP" }, { protocol: "UDP" }],
        hosts: { a: { port: 80 } },
      }),
    );
  });

  it("returns the same object if nothing is missing", () => {
    const given = objectOf({ replicas: 2 });
    expect(schema.fillDefaults(given)).toBe(given);
  });
});

describe("CustomSchema.types", () => {
  const { types, rootType } = schemaOf({
    type: "object",
    properties: {
      size: { type: "integer", format: "int32" },
      port: { "x-kubernetes-int-or-string": true },
      free: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
      tags: { type: "array", "x-kubernetes-list-type": "set", items: { type: "string" } },
      hosts: {
        type: "array",
        "x-kubernetes-list-type": "map",
        "x-kubernetes-list-map-keys": ["name"],
        items: { type: "object", properties: { name: { type: "string" } } },
      },
    },
  });

  it("describes how each field is merged", () => {
    expect(rootType).toBe("com.example.stable.v1.CronTab");
    expect(types[rootType]?.gvk).toEqual([["stable.example.com", "v1", "CronTab"]]);
    expect(types[`${rootType}.spec`]?.fields).toMatchObject({
      size: { type: "integer:int32" },
      port: { type: "io.k8s.apimachinery.pkg.util.intstr.IntOrString" },
      tags: { type: ["string"], listType: "set" },
      hosts: { type: [`${rootType}.spec.hosts`], listType: "map", listMapKeys: ["name"] },
    });
  });

  it("can refer to types of the built-in schema that it is added to", () => {
    const { facts } = loadSchema();
    const whole = new Schema({ ...facts, types: { ...facts.types, ...types } });
    const value = { ...objectOf({ port: "http", free: { a: [1] }, size: 1 }), kind: "CronTab" };
    expect(checkFields(whole, rootType, { value })).toEqual({ value, strictErrors: [] });
  });
});

describe("CustomSchema.validate()", () => {
  it("reports duplicate items in set and map lists", () => {
    const schema = schemaOf({
      type: "object",
      properties: {
        tags: { type: "array", "x-kubernetes-list-type": "set", items: { type: "string" } },
        ports: {
          type: "array",
          "x-kubernetes-list-type": "map",
          "x-kubernetes-list-map-keys": ["port", "protocol"],
          items: { type: "object" },
        },
      },
    });
    const errors = new FieldErrors();
    const tcp = { protocol: "TCP", port: 1 };
    const ports = [tcp, { ...tcp, port: 2 }, { port: 1, protocol: "TCP", name: "b" }];
    runWithoutPauses(
      schema.validate(objectOf({ tags: ["a", "b", "a", "a"], ports }), undefined, errors),
    );
    expect(errors.causes.map(({ field, message }) => `${field}: ${message}`)).toEqual([
      'spec.tags[2]: Duplicate value: "a"',
      'spec.ports[2]: Duplicate value: {"port":1,"protocol":"TCP"}',
    ]);
  });

  it("requires apiVersion and kind in an embedded object", () => {
    const schema = schemaOf({ type: "object", "x-kubernetes-embedded-resource": true });
    const errors = new FieldErrors();
    const spec = { kind: "my kind", metadata: { name: "a", labels: { "a b": "c" } } };
    runWithoutPauses(schema.validate(objectOf(spec), undefined, errors));
    expect(errors.causes.map(({ field }) => field)).toEqual([
      "spec.apiVersion",
      "spec.kind",
      "spec.metadata.labels",
    ]);
  });
});

describe("a large object", () => {
  const listOf = (items: JSONSchemaProps): CustomSchema => schemaOf({ type: "array", items });

  it("shares one default value among all list items", () => {
    const list = { type: "array", items: { type: "integer" }, default: [1] };
    const schema = listOf({ type: "object", properties: { list } });
    const { spec } = schema.fillDefaults(objectOf([{}, {}])) as { spec?: { list: unknown }[] };
    expect(spec?.[0]?.list).toEqual([1]);
    expect(spec?.[1]?.list).toBe(spec?.[0]?.list);
  });

  it("is rejected early, after the first few errors", () => {
    const steps = listOf({ type: "string" }).validate(
      objectOf(Array(50_000).fill(1)),
      undefined,
      new FieldErrors(),
    );
    expect(() => runWithoutPauses(steps)).toThrow("more than 1000 errors");
  });

  it("is validated in steps, one per rule evaluation", () => {
    const schema = listOf({ type: "integer", "x-kubernetes-validations": [{ rule: "self > 0" }] });
    const steps = schema.validate(objectOf(Array(100).fill(1)), undefined, new FieldErrors());
    expect([...steps].length).toBeGreaterThan(100);
  });
});
