/** Server-side apply of custom resources whose schema does not list all fields. */
import { describe, expect, it } from "vitest";
import { loadSchema } from "../load-schema.ts";
import type { KubeObject } from "../resource.ts";
import { Schema } from "../schema/schema.ts";
import { compileCustomSchema } from "../structural/custom-schema.ts";
import type { JSONSchemaProps } from "../structural/json-schema-props.ts";
import { type ApplyResult, applyConfiguration } from "./apply-configuration.ts";
import { compareFields } from "./compare-fields.ts";
import { FieldShapes } from "./field-shape.ts";
import { InitialFields } from "./initial-fields.ts";
import type { ManagedEntry } from "./managers.ts";
import type { ObjectApiVersion } from "./object-api-version.ts";
import { ownableFields } from "./ownable-fields.ts";

const ANY_FIELDS = { type: "object", "x-kubernetes-preserve-unknown-fields": true } as const;
const PORTS: JSONSchemaProps = {
  type: "array",
  "x-kubernetes-list-type": "map",
  "x-kubernetes-list-map-keys": ["name"],
  items: { type: "object", properties: { name: { type: "string" } } },
};
const SCHEMAS: readonly (readonly [name: string, schema: JSONSchemaProps])[] = [
  ["the object", ANY_FIELDS],
  ["its spec", { type: "object", properties: { spec: ANY_FIELDS } }],
  [
    "a spec with a known field",
    { type: "object", properties: { spec: { ...ANY_FIELDS, properties: { ports: PORTS } } } },
  ],
];

function versionOf(props: JSONSchemaProps): ObjectApiVersion {
  const { types, rootType } = compileCustomSchema(props, {
    group: "example.com",
    version: "v1",
    kind: "Thing",
  });
  const { facts } = loadSchema();
  const schema = new Schema({ ...facts, types: { ...facts.types, ...types } });
  const whole = new FieldShapes(schema).ofObject(rootType);
  const ownable = ownableFields(whole, { subresource: undefined, hasStatus: true });
  return {
    apiVersion: "example.com/v1",
    whole,
    ownable,
    fieldsOfNew: new InitialFields(ownable),
    toStored: (object) => object,
    fromStored: (object) => object,
  };
}

interface State {
  readonly object: KubeObject;
  readonly entries: readonly ManagedEntry[];
}
const NOTHING: State = { object: { metadata: {} }, entries: [] };

const specOf = (spec: unknown): KubeObject & { readonly spec: unknown } => ({ metadata: {}, spec });

function apply(version: ObjectApiVersion, state: State, by: string, spec: unknown) {
  return applyConfiguration({
    version,
    findVersion: () => version,
    live: state.object,
    config: specOf(spec),
    sent: specOf(spec),
    entries: state.entries,
    applier: { manager: by, operation: "Apply", apiVersion: version.apiVersion },
    nowText: "2026-01-01T00:00:00Z",
  }) satisfies Promise<ApplyResult>;
}

describe.each(SCHEMAS)("applyConfiguration() if %s may have any fields", (_name, schema) => {
  const version = versionOf(schema);

  it("keeps other managers' fields, and removes fields that their only applier omits", async () => {
    const one = await apply(version, NOTHING, "one", { size: 1, map: { a: 1 }, gone: 1 });
    const two = await apply(version, one, "two", { map: { b: 2 } });
    expect(two).toMatchObject({ conflicts: [], object: specOf({ size: 1, map: { a: 1, b: 2 } }) });
    const less = await apply(version, two, "one", { size: 1 });
    expect(less.object).toEqual(specOf({ size: 1, map: { b: 2 } }));
  });

  it("handles fields named like Object.prototype properties", () => {
    const [none, some] = [specOf({}), specOf({ constructor: 1 })];
    const ownedFieldsOf = (object: KubeObject): string =>
      JSON.stringify(version.fieldsOfNew.of(object));
    expect(ownedFieldsOf(none)).not.toContain("constructor");
    expect(ownedFieldsOf(some)).toContain("f:constructor");
    expect(JSON.stringify(compareFields(version.ownable, some, none).removed)).toContain(
      "f:constructor",
    );
  });

  it("finds conflicts with other managers", async () => {
    const one = await apply(version, NOTHING, "one", { map: { a: 1, b: 1 } });
    const { conflicts } = await apply(version, one, "two", { map: { a: 2, b: 1 } });
    expect(conflicts.map(({ path }) => path)).toEqual([["f:spec", "f:map", "f:a"]]);
  });

  it("keeps null as a value in schemaless data", async () => {
    const one = await apply(version, NOTHING, "one", { a: 1 });
    const two = await apply(version, one, "two", { b: null, map: { c: null } });
    expect(two.object).toEqual(specOf({ a: 1, b: null, map: { c: null } }));
  });
});

it("applyConfiguration() merges known lists by key next to schemaless fields", async () => {
  const version = versionOf(SCHEMAS[2]![1]);
  const one = await apply(version, NOTHING, "one", { ports: [{ name: "a" }] });
  const two = await apply(version, one, "two", { ports: [{ name: "b" }] });
  expect(two.object).toEqual(specOf({ ports: [{ name: "a" }, { name: "b" }] }));
});

it("applyConfiguration() leaves status to the status subresource, even without a schema", async () => {
  const version = versionOf(ANY_FIELDS);
  const { entries } = await applyConfiguration({
    version,
    findVersion: () => version,
    live: { metadata: {} },
    config: { ...specOf({ a: 1 }), status: { b: 1 } } as KubeObject, // Objects may have more fields.
    entries: [],
    applier: { manager: "one", operation: "Apply", apiVersion: version.apiVersion },
    nowText: "2026-01-01T00:00:00Z",
  });
  expect(entries).toMatchObject([{ fields: { "f:spec": { ".": {}, "f:a": {} } } }]);
  expect(entries[0]?.fields).not.toHaveProperty("f:status");
});
