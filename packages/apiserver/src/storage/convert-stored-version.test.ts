import { encodeMessage, envelopeHeader } from "@sagong/api/codec";
import { loadSchema } from "@sagong/api/load-schema";
import { describe, expect, it } from "vitest";
import { ObjectCodec } from "./object-codec.ts";
import { withRemovedTypes } from "./removed-types.ts";

const schema = loadSchema();
const metadata = { name: "a" };

/** Decodes an object of any type. The key does not matter. */
const decodeStored = (bytes: Buffer) => Object(new ObjectCodec({ schema }).decode("any/a", bytes));
const read = (object: object) => decodeStored(Buffer.from(JSON.stringify(object)));

/** Like `read`, but for protobuf. `typeName` is the type of the message. */
function readMessage(type: { apiVersion: string; kind: string }, typeName: string, object: object) {
  const message = encodeMessage(withRemovedTypes(schema), typeName, object);
  return decodeStored(Buffer.concat([envelopeHeader(type, message.length), message]));
}

describe("objects that kube-apiserver stored in another version", () => {
  const names = { plural: "boats", kind: "Boat" };
  const definition = (spec: object) => ({
    apiVersion: "apiextensions.k8s.io/v1beta1",
    kind: "CustomResourceDefinition",
    metadata,
    spec: { group: "sagong.example", names, ...spec },
  });

  it("converts a definition whose top-level settings apply to all versions", () => {
    const schemaOfBoats = { openAPIV3Schema: { type: "object" } };
    const { spec } = read(
      definition({
        version: "v1",
        versions: [
          { name: "v1", served: true, storage: true },
          { name: "v2", served: true, storage: false },
        ],
        validation: schemaOfBoats,
        subresources: { status: {} },
        additionalPrinterColumns: [{ name: "Length", type: "integer", JSONPath: ".spec.length" }],
        preserveUnknownFields: false,
        conversion: {
          strategy: "Webhook",
          webhookClientConfig: { url: "https://hooks.example" },
          conversionReviewVersions: ["v1"],
        },
      }),
    );
    const shared = {
      schema: schemaOfBoats,
      subresources: { status: {} },
      additionalPrinterColumns: [{ name: "Length", type: "integer", jsonPath: ".spec.length" }],
    };
    expect(spec).toEqual({
      group: "sagong.example",
      names,
      preserveUnknownFields: false,
      versions: [
        { name: "v1", served: true, storage: true, ...shared },
        { name: "v2", served: true, storage: false, ...shared },
      ],
      conversion: {
        strategy: "Webhook",
        webhook: {
          clientConfig: { url: "https://hooks.example" },
          conversionReviewVersions: ["v1"],
        },
      },
    });
  });

  it("converts a definition with per-version schemas or with only one version", () => {
    const own = { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: {} } };
    expect(read(definition({ version: "v1", versions: [own] })).spec.versions).toEqual([own]);
    const [only] = read(definition({ version: "v3" })).spec.versions;
    expect(only).toEqual({ name: "v3", served: true, storage: true });
  });

  it("converts an autoscaler with a single target number", () => {
    const old = { metadata, spec: { maxReplicas: 4, targetCPUUtilizationPercentage: 70 } };
    const type = { apiVersion: "autoscaling/v1", kind: "HorizontalPodAutoscaler" };
    const { spec } = readMessage(type, "io.k8s.api.autoscaling.v1.HorizontalPodAutoscaler", old);
    const target = { type: "Utilization", averageUtilization: 70 };
    expect(spec.metrics).toEqual([{ type: "Resource", resource: { name: "cpu", target } }]);
  });

  it("reads an object of a version that is no longer served", () => {
    const job = { metadata, spec: { schedule: "1 2 * * *" } };
    const type = { apiVersion: "batch/v1beta1", kind: "CronJob" };
    expect(readMessage(type, "io.k8s.api.batch.v1.CronJob", job).spec.schedule).toBe("1 2 * * *");
  });

  it("reads a mutating policy in its beta version", () => {
    const group = "io.k8s.api.admissionregistration";
    const type = {
      apiVersion: "admissionregistration.k8s.io/v1beta1",
      kind: "MutatingAdmissionPolicy",
    };
    const mutation = { patchType: "JSONPatch", jsonPatch: { expression: "[]" } };
    const old = { metadata, spec: { reinvocationPolicy: "Never", mutations: [mutation] } };
    const { spec } = readMessage(type, `${group}.v1beta1.MutatingAdmissionPolicy`, old);
    expect(spec).toEqual(old.spec);
  });

  it("converts a disruption budget whose empty selector matched no pod", () => {
    const budget = { apiVersion: "policy/v1beta1", kind: "PodDisruptionBudget", metadata };
    const { matchExpressions } = read({ ...budget, spec: { selector: {} } }).spec.selector;
    expect(matchExpressions).toMatchObject([{ operator: "Exists" }]);
    const selector = { matchLabels: { app: "web" } };
    expect(read({ ...budget, spec: { selector } }).spec.selector).toEqual(selector);
  });

  it("converts an endpoint slice that has zones as topology labels", () => {
    const type = { apiVersion: "discovery.k8s.io/v1beta1", kind: "EndpointSlice" };
    const labels = { "topology.kubernetes.io/zone": "north", "kubernetes.io/hostname": "n1" };
    // The field number that v1beta1 uses for hints has another meaning in v1. The hints must not be
    // read as a zone.
    const endpoint = { addresses: ["10.1.2.3"], zone: "\n\u0005north", deprecatedTopology: labels };
    const slice = { metadata, addressType: "IPv4", endpoints: [endpoint] };
    const { endpoints } = readMessage(type, "io.k8s.api.discovery.v1.EndpointSlice", slice);
    const deprecatedTopology = { "kubernetes.io/hostname": "n1" };
    expect(endpoints).toEqual([{ addresses: ["10.1.2.3"], zone: "north", deprecatedTopology }]);
  });

  it.each(["networking.k8s.io/v1beta1", "extensions/v1beta1"])(
    "converts an ingress of %s",
    (apiVersion) => {
      const type = { apiVersion, kind: "Ingress" };
      const web = { serviceName: "web", servicePort: 80 };
      const files = { apiGroup: "sagong.example", kind: "Bucket", name: "files" };
      const paths = [
        { path: "/", backend: { serviceName: "web", servicePort: "http" } },
        { path: "/files", pathType: "Prefix", backend: { resource: files } },
      ];
      const rules = [{ host: "boats.example", http: { paths } }, { host: "rafts.example" }];
      const old = { metadata, spec: { ingressClassName: "nginx", backend: web, rules } };
      const today = {
        ingressClassName: "nginx",
        defaultBackend: { service: { name: "web", port: { number: 80 } } },
        rules: [
          {
            host: "boats.example",
            http: {
              paths: [
                {
                  path: "/",
                  pathType: "ImplementationSpecific",
                  backend: { service: { name: "web", port: { name: "http" } } },
                },
                { path: "/files", pathType: "Prefix", backend: { resource: files } },
              ],
            },
          },
          { host: "rafts.example" },
        ],
      };
      expect(read({ ...type, ...old }).spec).toEqual(today);
      expect(readMessage(type, "io.k8s.api.networking.v1beta1.Ingress", old).spec).toEqual(today);
    },
  );
});
