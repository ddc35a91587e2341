import { loadSchema } from "@sagong/api/load-schema";
import { describe, expect, it } from "vitest";
import { ObjectCodec } from "./object-codec.ts";

const schema = loadSchema();
const KEY = "/deployments/default/web";
const DEPLOYMENT = {
  metadata: {
    name: "web",
    namespace: "default",
    creationTimestamp: "2026-01-01T00:00:00Z",
    managedFields: [{ manager: "kubectl", fieldsV1: { "f:spec": { "f:replicas": {} } } }],
  },
  spec: { replicas: 2, paused: false, selector: { matchLabels: { app: "web" } } },
};

describe("Objects in Kubernetes' storage formats", () => {
  it("round-trip as protobuf with a type header, as kube-apiserver stores them", () => {
    const codec = new ObjectCodec({ schema, form: "application/vnd.kubernetes.protobuf" });
    const stored = Buffer.from(codec.encode(KEY, DEPLOYMENT));
    // The magic bytes, followed by a runtime.Unknown with a TypeMeta.
    expect(stored.subarray(0, 4).toString()).toBe("k8s\0");
    expect(stored.subarray(4, 27).toString("latin1")).toBe("\n\x15\n\x07apps/v1\x12\nDeployment");
    expect(codec.decode(KEY, stored)).toMatchObject({
      kind: "Deployment",
      metadata: DEPLOYMENT.metadata,
    });
    expect(codec.isStale(KEY, stored)).toBe(false);
  });

  it("are JSON if configured, and always for custom resources", () => {
    const json = new ObjectCodec({ schema, form: "application/json" });
    const type = { apiVersion: "apps/v1", kind: "Deployment" };
    expect(JSON.parse(Buffer.from(json.encode(KEY, DEPLOYMENT)).toString())).toEqual({
      ...type,
      ...DEPLOYMENT,
    });
    const codec = new ObjectCodec({ schema, form: "application/vnd.kubernetes.protobuf" });
    const boat = { apiVersion: "example.com/v1", kind: "Boat", metadata: { name: "a" } };
    const stored = codec.encode("/example.com/boats/default/a", boat);
    expect(JSON.parse(Buffer.from(stored).toString())).toEqual(boat);
  });

  it("replace Sagong's own format on the next write, even if that write changes nothing", () => {
    const ours = new ObjectCodec().encode(KEY, DEPLOYMENT);
    const codec = new ObjectCodec({ schema, form: "application/json" });
    expect(codec.isStale(KEY, ours)).toBe(true);
    expect(codec.decode(KEY, ours)).toMatchObject(DEPLOYMENT);
    expect(new ObjectCodec({ schema }).isStale(KEY, codec.encode(KEY, DEPLOYMENT))).toBe(false);
  });
});
