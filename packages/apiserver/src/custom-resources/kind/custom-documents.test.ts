import type { Tree } from "@sagong/api/codec";
import { loadSchema } from "@sagong/api/load-schema";
import { encodeOpenApiV2 } from "@sagong/api/openapi";
import type { JSONSchemaProps } from "@sagong/api/structural";
import { expect, it } from "vitest";
import { customDocuments } from "./custom-documents.ts";

const NAMES = {
  group: "example.com",
  version: "v1",
  resource: "ships",
  kind: "Ship",
  listKind: "ShipList",
  typeName: "com.example.v1.Ship",
};
const GVK = { group: "example.com", version: "v1", kind: "Ship" };

function documentOf(schema: JSONSchemaProps | undefined, dialect: "v2" | "v3") {
  const version = {
    name: "v1",
    served: true,
    storage: true,
    ...(schema ? { schema: { openAPIV3Schema: schema as Tree } } : {}),
  };
  const documents = customDocuments(version, NAMES, dialect);
  expect(Object.keys(documents)).toEqual(["com.example.v1.Ship", "com.example.v1.ShipList"]);
  if (dialect === "v2") encodeOpenApiV2({ definitions: documents }); // Throws if a field cannot be encoded.
  return documents["com.example.v1.Ship"];
}

/** The parts of `document` other than the standard fields of every object. */
function customFieldsOf(document: ReturnType<typeof documentOf>) {
  const { "x-kubernetes-group-version-kind": gvk, properties, ...rest } = document ?? {};
  expect(gvk).toEqual([GVK]);
  const { apiVersion, kind, metadata, ...own } = properties as Tree;
  expect([apiVersion, kind]).toMatchObject([{ type: "string" }, { type: "string" }]);
  expect(metadata).toMatchObject({ description: expect.any(String) });
  return { ...rest, properties: own };
}

const SHIP: JSONSchemaProps = {
  description: "A ship on its way.",
  type: "object",
  required: ["spec"],
  properties: {
    spec: {
      description: "Where it goes.",
      type: "object",
      required: ["port"],
      properties: {
        port: { description: "Its name.", type: "string", minLength: 1, default: "Turku" },
        crew: { type: "array", maxItems: 9, items: { type: "string", enum: ["ann", "bo"] } },
        knots: { type: "number", minimum: 0.5 },
        labels: { type: "object", additionalProperties: { type: "string" } },
      },
    },
  },
};

it("customDocuments() publishes a schema unchanged in OpenAPI v2 and v3", () => {
  expect(customFieldsOf(documentOf(SHIP, "v2"))).toEqual(SHIP);
  expect(customFieldsOf(documentOf(SHIP, "v3"))).toEqual(SHIP);
});

it("customDocuments() omits properties in v2 if the root preserves unknown fields", () => {
  const open = { ...SHIP, "x-kubernetes-preserve-unknown-fields": true };
  const bare = { type: "object", "x-kubernetes-group-version-kind": [GVK] };
  expect(documentOf(open, "v2")).toEqual(bare);
  expect(documentOf(undefined, "v2")).toEqual(bare);
  expect(customFieldsOf(documentOf(open, "v3"))).toEqual(open);
});

it("customDocuments() omits the type in v2 for values that kubectl cannot check", () => {
  const open = { "x-kubernetes-preserve-unknown-fields": true };
  const schema: JSONSchemaProps = {
    type: "object",
    required: ["maybe", "size"],
    properties: {
      free: { description: "Anything.", type: "object", properties: { a: {} }, ...open },
      maybe: { type: "string", nullable: true },
      list: { type: "array" },
      size: {
        "x-kubernetes-int-or-string": true,
        anyOf: [{ type: "integer" }, { type: "string" }],
      },
      either: { type: "string", oneOf: [{ pattern: "^a" }, { pattern: "^b" }] },
    },
  };
  expect(customFieldsOf(documentOf(schema, "v2"))).toEqual({
    type: "object",
    required: ["size"],
    properties: {
      free: { description: "Anything.", ...open },
      maybe: {},
      list: {},
      size: { "x-kubernetes-int-or-string": true },
      either: { type: "string" },
    },
  });
  expect(customFieldsOf(documentOf(schema, "v3"))).toEqual(schema);
});

it("customDocuments() adds the standard fields to embedded objects that kubectl checks", () => {
  const embedded = { type: "object", "x-kubernetes-embedded-resource": true };
  const schema: JSONSchemaProps = {
    type: "object",
    properties: {
      template: { ...embedded, properties: { spec: { type: "object" } } },
      any: { ...embedded, "x-kubernetes-preserve-unknown-fields": true },
    },
  };
  const metadata = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";
  expect(loadSchema().typeOf(metadata)).toBeDefined();
  const v2 = customFieldsOf(documentOf(schema, "v2"));
  expect(v2).toMatchObject({
    properties: {
      template: {
        required: ["kind", "apiVersion"],
        properties: { metadata: { $ref: `#/definitions/${metadata}` }, spec: { type: "object" } },
      },
    },
  });
  expect(v2.properties["any"]).toEqual({
    "x-kubernetes-embedded-resource": true,
    "x-kubernetes-preserve-unknown-fields": true,
  });
  const v3 = customFieldsOf(documentOf(schema, "v3"));
  const reference = { $ref: `#/components/schemas/${metadata}` };
  expect(v3.properties["any"]).toMatchObject({
    properties: { metadata: { allOf: [reference] } },
  });
});
