import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { loadSchema } from "../load-schema.ts";
import { isListType, type TypeRef } from "../schema/schema.ts";
import { decodeProtobuf } from "./decode-protobuf.ts";
import { encodeMessage, envelopeHeader } from "./encode-protobuf.ts";

const schema = loadSchema();

/** Every kind with a protobuf message, by its type name. */
const KINDS = Object.entries(schema.facts.types).flatMap(([typeName, { gvk = [], fields }]) => {
  const [group, version, kind] = gvk[0] ?? [];
  if (!fields?.["metadata"]?.proto || kind === undefined) return [];
  return [{ typeName, kind, apiVersion: group === "" ? String(version) : `${group}/${version}` }];
});

function roundTripProtobuf(type: (typeof KINDS)[number], object: object): unknown {
  const message = encodeMessage(schema, type.typeName, object);
  const body = Buffer.concat([envelopeHeader(type, message.length), message]);
  return decodeProtobuf(schema, body).value;
}

/** Creates a value with all fields set. The recursion stops where a type repeats. */
function createFilledValue(type: TypeRef, above: readonly string[] = []): unknown {
  if (typeof type !== "string") {
    const item = createFilledValue(isListType(type) ? type[0] : type["*"], above);
    if (isListType(type)) return item === undefined ? undefined : [item, item];
    return item === undefined ? undefined : { "a.b/c": item, d: item };
  }
  switch (type) {
    case "string":
      return "漢 text";
    case "string:byte":
      return "AP+A";
    case "boolean":
      return true;
    case "integer":
    case "integer:int32":
      return -7;
    case "integer:int64":
      return 2 ** 40 + 1;
    case "number:double":
      return 0.125;
  }
  switch (type.slice(type.lastIndexOf(".") + 1)) {
    case "Quantity":
      return "1500m";
    case "IntOrString":
      return "25%";
    case "Time":
      return "2026-12-19T21:00:07Z";
    case "MicroTime":
      return "2026-12-19T21:00:07.123456Z";
    case "FieldsV1":
    case "RawExtension":
      return { "f:spec": { "k:{}": {} }, list: [1, null] };
    case "JSON":
      return [1, "a"];
    case "JSONSchemaPropsOrBool":
      return false;
    case "JSONSchemaPropsOrStringArray":
      return ["a", "b"];
  }
  if (type.endsWith("JSONSchemaPropsOrArray"))
    return createFilledValue(type.replace("OrArray", ""), above);
  if (above.includes(type)) return undefined;
  const fields = Object.entries(schema.typeOf(type)?.fields ?? {});
  const within = [...above, type];
  const entries = fields
    .filter(([name, { proto }]) => proto !== undefined && name !== "__proto__")
    .map(([name, field]) => [name, createFilledValue(field.type, within)] as const)
    .filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries);
}

describe("encodeMessage()", () => {
  it.each(KINDS.map((type) => [`${type.apiVersion} ${type.kind}`, type] as const))(
    "keeps every field of %s",
    (_name, type) => {
      const { apiVersion, kind } = type;
      const object = { ...(createFilledValue(type.typeName) as object), apiVersion, kind };
      expect(roundTripProtobuf(type, object)).toEqual(object);
    },
  );

  it("has a protobuf field number for every field of every kind", () => {
    const missing = Object.entries(schema.facts.types).flatMap(([name, { fields = {} }]) =>
      Object.entries(fields)
        .filter(([field, { proto }]) => proto === undefined && !/^(kind|apiVersion)$/.test(field))
        .map(([field]) => `${name}.${field}`),
    );
    // These types have no protobuf form in Kubernetes either: the /version response, and kinds that
    // Kubernetes implements as custom resources.
    const isJsonOnly = /\.pkg\.version\.Info\.|^io\.k8s\.api\.(gateway|snapshot)\./;
    expect(missing.filter((name) => !isJsonOnly.test(name))).toEqual([]);
  });

  it("round-trips pods with any content", async () => {
    const text = fc.string({ unit: "grapheme", maxLength: 200 });
    const name = fc.string({ minLength: 1, maxLength: 12 }).filter((key) => key !== "__proto__");
    const some = { requiredKeys: [] };
    const container = fc.record(
      {
        name: text,
        args: fc.array(text, { minLength: 1, maxLength: 4 }),
        stdin: fc.boolean(),
        resources: fc.record({ limits: fc.constant({ cpu: "1", memory: "64Mi" }) }, some),
      },
      { requiredKeys: ["name"] },
    );
    const pod = fc.record({
      apiVersion: fc.constant("v1"),
      kind: fc.constant("Pod"),
      metadata: fc.record(
        {
          generation: fc.maxSafeNat(),
          labels: fc.dictionary(name, text, { minKeys: 1, maxKeys: 3 }),
        },
        some,
      ),
      spec: fc.record(
        {
          containers: fc.array(container, { minLength: 1, maxLength: 3 }),
          terminationGracePeriodSeconds: fc.integer(),
          volumes: fc.constant([{ name: "a", emptyDir: {} }]),
        },
        { requiredKeys: ["containers"] },
      ),
    });
    const type = { typeName: "io.k8s.api.core.v1.Pod", apiVersion: "v1", kind: "Pod" };
    await fc.assert(
      fc.property(pod, (object) => {
        expect(roundTripProtobuf(type, object)).toEqual(object);
      }),
      { seed: 1, numRuns: 200 },
    );
  });

  it("omits null values and unknown fields", () => {
    const type = { typeName: "io.k8s.api.core.v1.Pod", apiVersion: "v1", kind: "Pod" };
    const object = { metadata: { creationTimestamp: null, name: "a" }, other: 1 };
    expect(roundTripProtobuf(type, object)).toEqual({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "a" },
    });
  });
});
