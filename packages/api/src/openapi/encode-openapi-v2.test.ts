import { decodeUtf8 } from "@sagong/base";
import { Reader } from "@sagong/rpc/message";
import { describe, expect, it } from "vitest";
import { loadSchema } from "../load-schema.ts";
import { BUILT_IN_KINDS } from "../kinds/built-in-kinds.ts";
import { encodeOpenApiV2 } from "./encode-openapi-v2.ts";
import { openApiV2 } from "./openapi-v2.ts";
import type { Document } from "./type-definitions.ts";

/** The values of a message's field, by the field's number in OpenAPIv2.proto. */
function valuesOf(bytes: Uint8Array, field: number): Uint8Array[] {
  const reader = new Reader(bytes);
  const values: Uint8Array[] = [];
  while (reader.remaining > 0) {
    const tag = reader.tag();
    if (tag === ((field << 3) | 2)) values.push(reader.bytes());
    else reader.skip(tag);
  }
  return values;
}

/** Follows the path of field numbers, using the first value of each field. */
function firstValueAt(bytes: Uint8Array | undefined, ...path: number[]): Uint8Array {
  let at = bytes ?? new Uint8Array();
  for (const field of path) at = valuesOf(at, field)[0] ?? new Uint8Array();
  return at;
}

const textOf = (bytes: Uint8Array | undefined): string => decodeUtf8(bytes ?? new Uint8Array());

/** The `additional_properties` of Definitions or Properties, by name. */
function entriesByName(bytes: Uint8Array, field = 1): Map<string, Uint8Array> {
  return new Map(
    valuesOf(bytes, field).map(
      (pair) => [textOf(firstValueAt(pair, 1)), firstValueAt(pair, 2)] as const,
    ),
  );
}

describe("encodeOpenApiV2()", () => {
  const schema = loadSchema();
  const document = openApiV2(schema, BUILT_IN_KINDS);
  const bytes = encodeOpenApiV2(document);
  const definitions = entriesByName(firstValueAt(bytes, 9));

  it("holds every definition and path of the document", () => {
    expect(textOf(firstValueAt(bytes, 1))).toBe("2.0");
    const names = (part: string): string[] => Object.keys(document[part] as Document); // This part is an object.
    expect([...definitions.keys()]).toEqual(names("definitions"));
    expect([...entriesByName(firstValueAt(bytes, 8), 2).keys()]).toEqual(names("paths"));
  });

  it("encodes references, types and lists in their protobuf messages", () => {
    const deployment = entriesByName(
      firstValueAt(definitions.get("io.k8s.api.apps.v1.Deployment"), 25),
    );
    expect(textOf(firstValueAt(deployment.get("spec"), 1))).toBe(
      "#/definitions/io.k8s.api.apps.v1.DeploymentSpec",
    );
    expect(textOf(firstValueAt(deployment.get("kind"), 22, 1))).toBe("string");
    const spec = entriesByName(firstValueAt(definitions.get("io.k8s.api.core.v1.PodSpec"), 25));
    expect(textOf(firstValueAt(spec.get("containers"), 23, 1, 1))).toBe(
      "#/definitions/io.k8s.api.core.v1.Container",
    );
    expect(textOf(firstValueAt(spec.get("nodeSelector"), 21, 1, 22, 1))).toBe("string");
  });

  it("writes extensions as YAML, on types and on operations", () => {
    const pod = definitions.get("io.k8s.api.core.v1.Pod");
    expect(textOf(firstValueAt(pod, 31, 1))).toBe("x-kubernetes-group-version-kind");
    const gvk = { group: "", version: "v1", kind: "Pod" };
    expect(JSON.parse(textOf(firstValueAt(pod, 31, 2, 2)))).toEqual([gvk]);
    const paths = entriesByName(firstValueAt(bytes, 8), 2);
    const patch = firstValueAt(paths.get("/api/v1/namespaces/{namespace}/pods/{name}"), 8);
    const extensions = valuesOf(patch, 13).map((one) => textOf(firstValueAt(one, 2, 2)));
    expect(extensions).toContain(JSON.stringify(gvk));
    const queries = valuesOf(patch, 8).map((one) => textOf(firstValueAt(one, 1, 2, 3, 4)));
    expect(queries).toContain("fieldValidation");
  });

  it("refuses a field that has no protobuf message", () => {
    expect(() => encodeOpenApiV2({ swagger: "2.0", host: "x" })).toThrow(
      "Cannot encode the field host: expected one of OpenAPI v2's",
    );
  });
});
