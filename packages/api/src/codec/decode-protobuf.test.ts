import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { loadSchema } from "../load-schema.ts";
import { ApiError } from "../api-status.ts";
import { decodeProtobuf } from "./decode-protobuf.ts";
import { envelopeHeader } from "./encode-protobuf.ts";

const schema = loadSchema();

/** Request bodies recorded from kubectl 1.35.2. */
const RECORDED = new URL("../../test/testdata/kubectl-1.35.2-bodies.json", import.meta.url);
const bodies = Object.entries(
  JSON.parse(readFileSync(RECORDED, "utf8")) as Record<string, { readonly base64: string }>, // A file of this project.
).map(([name, { base64 }]) => [name, Buffer.from(base64, "base64")] as const);

function recordedBody(name: string): Buffer {
  const found = bodies.find(([one]) => one === name);
  if (!found) throw new Error(`nothing was recorded of ${name}`);
  return found[1];
}

function decodeHex(kind: string, hex: string): unknown {
  const bytes = Buffer.from(hex, "hex");
  const head = envelopeHeader({ apiVersion: "v1", kind }, bytes.length);
  return decodeProtobuf(schema, Buffer.concat([head, bytes])).value;
}

describe("decodeProtobuf()", () => {
  it.each([
    ["a name that is longer than its metadata", "0a020a0161", "passes its message's end"],
    ["a key that is longer than its entry", "12020a0161", "passes its message's end"],
    ["a number in place of a map", "1000", "wire type 0 for a map"],
    ["a length of 2^32", "0a8080808010", "more than 32 bits"],
  ])("refuses %s", (_, hex, error) => {
    expect(() => decodeHex("ConfigMap", hex)).toThrow(error);
  });

  it("keeps only 32 bits of the number in an IntOrString, as Go does", () => {
    // The target port is 2^56 + 80.
    expect(decodeHex("Service", "120e0a0c220a10d08080808080808001")).toMatchObject({
      spec: { ports: [{ targetPort: 80 }] },
    });
  });

  it("gives a map entry without a value its type's zero value, as Go does", () => {
    expect(decodeHex("ResourceQuota", "12050a030a0161")).toMatchObject({
      spec: { hard: { a: "0" } },
    });
  });

  it("returns the same tree as the object's JSON", () => {
    expect(decodeProtobuf(schema, recordedBody("configmaps")).value).toMatchObject({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "b" },
      data: { x: "漢", y: "" },
    });
    expect(decodeProtobuf(schema, recordedBody("deployments")).value).toMatchObject({
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "q", labels: { app: "q" } },
      spec: {
        replicas: 2,
        selector: { matchLabels: { app: "q" } },
        template: {
          metadata: { labels: { app: "q" } },
          spec: {
            containers: [{ name: "nginx", image: "nginx", ports: [{ containerPort: 80 }] }],
          },
        },
      },
    });
    expect(decodeProtobuf(schema, recordedBody("secrets")).value).toMatchObject({
      data: { p: Buffer.from("w").toString("base64") },
    });
    expect(decodeProtobuf(schema, recordedBody("services")).value).toMatchObject({
      spec: { ports: [{ port: 80, targetPort: "http" }], type: "ClusterIP" },
    });
    expect(decodeProtobuf(schema, recordedBody("services-2")).value).toMatchObject({
      spec: { ports: [{ port: 80, targetPort: 8080 }], type: "NodePort" },
    });
  });

  it.each(bodies)(
    "decodes or rejects a damaged body of %s without crashing",
    async (_name, body) => {
      const damage = fc.array(fc.tuple(fc.nat(body.length - 1), fc.nat(255)), { maxLength: 4 });
      await fc.assert(
        fc.property(damage, fc.nat(body.length), (changes, length) => {
          const damaged = Buffer.from(body);
          for (const [position, byte] of changes) damaged[position] = byte;
          try {
            decodeProtobuf(schema, damaged.subarray(0, length));
          } catch (error) {
            if (!(error instanceof ApiError && error.reason === "BadRequest")) throw error;
          }
        }),
        { numRuns: 500 },
      );
    },
  );

  it.each([
    ["a body without the prefix", Buffer.from("{}"), "does not begin with Kubernetes' prefix"],
    ["an unknown kind", envelope("v1", "Nothing", []), 'no kind "Nothing" is registered'],
    ["a field past its message's end", envelope("v1", "ConfigMap", [10, 90, 1]), "malformed at"],
    ["a wrong wire type", envelope("v1", "ConfigMap", [8, 1]), "wire type 0"],
    [
      "the map key __proto__",
      envelope("v1", "ConfigMap", [18, 14, 10, 9, ...Buffer.from("__proto__"), 18, 1, 65]),
      "is not accepted",
    ],
    [
      "a truncated envelope",
      envelope("v1", "ConfigMap", []).subarray(0, 9),
      "envelope is malformed",
    ],
  ])("refuses %s", (_name, body, message) => {
    expect(() => decodeProtobuf(schema, body)).toThrow(message);
  });
});

function envelope(apiVersion: string, kind: string, raw: readonly number[]): Buffer {
  const text = (field: number, value: string): number[] => [
    field,
    value.length,
    ...Buffer.from(value),
  ];
  const meta = [...text(10, apiVersion), ...text(18, kind)];
  return Buffer.from([...Buffer.from("k8s\0"), 10, meta.length, ...meta, 18, raw.length, ...raw]);
}
