import { describe, expect, it } from "vitest";
import { loadSchema } from "../load-schema.ts";
import { normalizeZeroValues } from "./normalize-zero-values.ts";

const schema = loadSchema();
const POD = "io.k8s.api.core.v1.Pod";

const strip = (type: string, object: object): unknown =>
  normalizeZeroValues<object>(schema, `io.k8s.api.${type}`, object);

describe("normalizeZeroValues()", () => {
  it("drops zero values that Go cannot distinguish from absent fields", () => {
    const container = { name: "c", image: "x", tty: false, workingDir: "", ports: [], env: [] };
    const spec = { containers: [container], hostNetwork: false, nodeSelector: {} };
    const metadata = { name: "p", labels: {}, generation: 0, ownerReferences: [] };
    expect(strip("core.v1.Pod", { metadata, spec })).toEqual({
      metadata: { name: "p" },
      spec: { containers: [{ name: "c", image: "x" }] },
    });
  });

  it("keeps zero values in pointer fields, required fields and empty messages", () => {
    const deployment = {
      spec: { replicas: 0, selector: {}, template: { spec: { containers: [] } } },
    };
    expect(strip("apps.v1.Deployment", deployment)).toEqual(deployment);
    const pod = {
      spec: {
        containers: [{ name: "", securityContext: { privileged: false, runAsUser: 0 } }],
        terminationGracePeriodSeconds: 0,
        volumes: [{ name: "v", emptyDir: {} }],
      },
      status: { containerStatuses: [{ name: "c", ready: false, restartCount: 0, started: false }] },
    };
    expect(strip("core.v1.Pod", pod)).toMatchObject({ spec: pod.spec, status: pod.status });
    const slice = { addressType: "IPv4", endpoints: [], ports: [{ name: "", port: 80 }] };
    expect(strip("discovery.v1.EndpointSlice", slice)).toEqual(slice);
  });

  it("keeps a maxSurge or maxUnavailable of 0, which is not the default of 25 %", () => {
    const rollingUpdate = { maxSurge: 0, maxUnavailable: 0 };
    const deployment = { spec: { strategy: { rollingUpdate } } };
    expect(strip("apps.v1.Deployment", deployment)).toMatchObject(deployment);
  });

  it("adds missing required fields, because a Go struct always has them", () => {
    const preferredDuringSchedulingIgnoredDuringExecution = [{}];
    const podAffinity = { preferredDuringSchedulingIgnoredDuringExecution };
    const container = { name: "c", livenessProbe: { httpGet: { httpHeaders: [{ value: "x" }] } } };
    const spec = { containers: [container], affinity: { podAffinity }, hostAliases: [{}] };
    expect(strip("core.v1.Pod", { metadata: {}, spec })).toMatchObject({
      spec: {
        containers: [{ livenessProbe: { httpGet: { port: 0, httpHeaders: [{ name: "" }] } } }],
        affinity: {
          podAffinity: {
            preferredDuringSchedulingIgnoredDuringExecution: [
              { weight: 0, podAffinityTerm: { topologyKey: "" } },
            ],
          },
        },
        hostAliases: [{ ip: "" }],
      },
    });
  });

  it("adds a missing spec, because Go's struct is never absent", () => {
    expect(strip("core.v1.Pod", { metadata: {} })).toEqual({
      metadata: {},
      spec: { containers: [] },
    });
  });

  it("does not add required fields that are Go pointers or belong to custom resources", () => {
    const webhooks = [{ name: "a" }];
    expect(strip("admissionregistration.v1.ValidatingWebhookConfiguration", { webhooks })).toEqual({
      webhooks: [{ name: "a", clientConfig: {}, admissionReviewVersions: [] }],
    });
    expect(strip("gateway.v1.HTTPRoute", { metadata: {} })).toEqual({ metadata: {} });
  });

  it("keeps zero values in the schema of a custom resource, where they are meaningful", () => {
    const a = { type: "string", default: "", maxLength: 0, "x-kubernetes-list-type": "" };
    const props = { type: "object", properties: { a, b: { default: false }, c: { minimum: 0 } } };
    const type = "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps";
    expect(normalizeZeroValues(schema, type, props)).toBe(props);
  });

  it("keeps empty values in maps", () => {
    const map = { metadata: { name: "m", annotations: { note: "" } }, data: { "no-text": "" } };
    expect(strip("core.v1.ConfigMap", map)).toBe(map);
  });

  it("returns the same object if nothing is dropped, and otherwise shares unchanged parts", () => {
    const pod = { metadata: { name: "p", labels: {} }, spec: { containers: [{ name: "c" }] } };
    const stripped = normalizeZeroValues(schema, POD, pod);
    expect(stripped.spec).toBe(pod.spec);
    expect(normalizeZeroValues(schema, POD, stripped)).toBe(stripped);
  });
});
