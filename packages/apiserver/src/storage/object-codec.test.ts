import type { KubeObject } from "@sagong/api";
import { encodeMessage, envelopeHeader } from "@sagong/api/codec";
import { loadSchema } from "@sagong/api/load-schema";
import { describe, expect, it } from "vitest";
import { KUBERNETES_FORMS } from "./kubernetes-format.ts";
import { ObjectCodec } from "./object-codec.ts";

const KEY = "pods/default/a";

function podOf(nodeName: string): KubeObject {
  const managedFields = [
    {
      manager: "kubectl",
      operation: "Update",
      apiVersion: "v1",
      time: "2026-01-01T00:00:00Z",
      fieldsType: "FieldsV1",
      fieldsV1: { "f:spec": { "f:nodeName": {} } },
    },
  ];
  const spec = { nodeName, hostname: undefined };
  return { metadata: { name: "a", managedFields }, spec } as KubeObject; // The form of objects in the API.
}

describe("ObjectCodec", () => {
  it("decodes its own recent write exactly as another server would", () => {
    const codec = new ObjectCodec();
    const bytes = codec.encode(KEY, podOf("one"));
    const elsewhere = new ObjectCodec().decode(KEY, bytes);
    // The first call returns the remembered object, the second one decodes the bytes.
    expect(codec.decode(KEY, Buffer.from(bytes))).toStrictEqual(elsewhere);
    expect(codec.decode(KEY, Buffer.from(bytes))).toStrictEqual(elsewhere);
  });

  it("decodes the new value if another server has overwritten the key", () => {
    const codec = new ObjectCodec();
    codec.encode(KEY, podOf("one"));
    const others = new ObjectCodec().encode(KEY, podOf("two"));
    expect(codec.decode(KEY, others)).toMatchObject({ spec: { nodeName: "two" } });
  });

  it("decodes a write that is no longer cached", () => {
    const codec = new ObjectCodec();
    const bytes = codec.encode(KEY, podOf("one"));
    for (let i = 0; i < 1_000; i++) codec.encode(`pods/default/other-${i}`, podOf("one"));
    expect(codec.decode(KEY, bytes)).toMatchObject({ spec: { nodeName: "one" } });
  });

  it.each([undefined, ...KUBERNETES_FORMS])("keeps 64-bit integers in the format %s", (form) => {
    const schema = loadSchema();
    const tolerations = [{ operator: "Exists", tolerationSeconds: 9223372036854775807n }];
    const pod = { metadata: { name: "a" }, spec: { containers: [], tolerations } };
    const bytes = new ObjectCodec({ schema, form }).encode(KEY, pod as unknown as KubeObject);
    expect(new ObjectCodec({ schema }).decode(KEY, bytes)).toMatchObject({ spec: { tolerations } });
  });

  it("drops the explicit protobuf zero values that kube-apiserver stored", () => {
    const schema = loadSchema();
    const pod = {
      metadata: { name: "a", generation: 0 },
      spec: { hostNetwork: false, priority: 0 },
    };
    const message = encodeMessage(schema, "io.k8s.api.core.v1.Pod", pod);
    const type = { apiVersion: "v1", kind: "Pod" };
    const bytes = Buffer.concat([envelopeHeader(type, message.length), message]);
    // The priority is a pointer in Go, so 0 differs from a missing value.
    expect(new ObjectCodec({ schema }).decode(KEY, bytes)).toEqual({
      ...type,
      metadata: { name: "a" },
      spec: { containers: [], priority: 0 },
    });
  });
});
