import type { ConfigMap, Container, EnvVarSource, Secret } from "@sagong/api/gen/core-v1";
import { asStored } from "@sagong/api/testing";
import { describe, expect, it } from "vitest";
import { containerEnvironment, type EnvironmentInput } from "./container-environment.ts";

const base64 = (text: string): string => Buffer.from(text).toString("base64");

function environment(
  container: Partial<Container>,
  more: Partial<EnvironmentInput> = {},
): Record<string, string> {
  const variables = containerEnvironment({
    pod: asStored({
      metadata: { namespace: "ns", name: "p", labels: { b: "2", a: "1" }, annotations: { k: "v" } },
      spec: { nodeName: "n", containers: [] },
    }),
    container: { name: "c", ...container },
    podIp: "127.64.0.1",
    hostIp: "127.0.0.1",
    allocatable: { cpu: "4", memory: "1Gi" },
    base: { PATH: "/bin" },
    configMaps: new Map<string, ConfigMap>([
      ["cm", { metadata: {}, data: { one: "1", two: "2" } }],
    ]),
    secrets: new Map<string, Secret>([["s", { metadata: {}, data: { three: base64("3") } }]]),
    readFileKey: ({ key }) => (key === "four" ? "4" : undefined),
    ...more,
  });
  return Object.fromEntries(variables.map(({ name, value }) => [name, value]));
}

const from = (valueFrom: EnvVarSource, container: Partial<Container> = {}): string | undefined =>
  environment({ ...container, env: [{ name: "X", valueFrom }] })["X"];

describe("containerEnvironment()", () => {
  it("gives env precedence over envFrom, and a later envFrom source over earlier variables", () => {
    const envFrom = [{ configMapRef: { name: "cm" } }, { prefix: "S_", secretRef: { name: "s" } }];
    expect(environment({ envFrom, env: [{ name: "one", value: "mine" }] })).toEqual({
      PATH: "/bin",
      one: "mine",
      two: "2",
      S_three: "3",
    });
  });

  it("reads a key of a file, and skips a missing key only if it is optional", () => {
    const file = { volumeName: "data", path: "env" };
    expect(from({ fileKeyRef: { ...file, key: "four" } })).toBe("4");
    expect(from({ fileKeyRef: { ...file, key: "five", optional: true } })).toBeUndefined();
    expect(() => from({ fileKeyRef: { ...file, key: "five" } })).toThrow(
      '"five" not found in file "env"',
    );
  });

  it("rejects a value with a NUL byte, and keeps the value out of the error", () => {
    const secrets = new Map([["s", { metadata: {}, data: { KEY: base64("sesame\0") } }]]);
    expect(() => environment({ envFrom: [{ secretRef: { name: "s" } }] }, { secrets })).toThrow(
      /^environment variable KEY contains a NUL byte, expected text$/,
    );
  });

  it("rejects a secret's value that is not UTF-8, but only if a variable gets it", () => {
    const data = {
      KEY: Buffer.from([0x61, 0xff]).toString("base64"),
      TEXT: base64("\uFEFFé\uFFFD"),
    };
    const more = { secrets: new Map([["s", { metadata: {}, data }]]) };
    const envFrom = [{ secretRef: { name: "s" } }];
    const env = (key: string) => [{ name: "KEY", valueFrom: { secretKeyRef: { name: "s", key } } }];
    const refusal =
      /^environment variable KEY is not valid UTF-8, expected text; mount binary data as a volume$/;
    expect(() => environment({ envFrom }, more)).toThrow(refusal);
    expect(() => environment({ env: env("KEY") }, more)).toThrow(refusal);
    expect(environment({ envFrom, env: env("TEXT") }, more)["KEY"]).toBe("\uFEFFé\uFFFD");
  });

  it("expands references only to earlier variables", () => {
    const env = [
      { name: "A", value: "$(PATH)/$(B)" },
      { name: "B", value: "$(A) $$(A)" },
    ];
    expect(environment({ env })).toMatchObject({ A: "/bin/$(B)", B: "/bin/$(B) $(A)" });
  });

  it.each<[string, string]>([
    ["metadata.name", "p"],
    ["metadata.namespace", "ns"],
    ["metadata.labels['a']", "1"],
    ["metadata.annotations['absent']", ""],
    ["metadata.labels", 'a="1"\nb="2"'],
    ["spec.nodeName", "n"],
    ["status.podIP", "127.64.0.1"],
    ["status.hostIP", "127.0.0.1"],
  ])("resolves the field %s", (fieldPath, value) => {
    expect(from({ fieldRef: { fieldPath } })).toBe(value);
  });

  it.each<[string, string | undefined, string]>([
    ["limits.cpu", undefined, "2"],
    ["limits.cpu", "1m", "1500"],
    ["requests.memory", undefined, "67108864"],
    ["requests.memory", "1Mi", "64"],
    ["limits.example.com/gpu", undefined, "3"],
  ])("resolves the resource %s with the divisor %s, rounded up", (resource, divisor, value) => {
    const resources = {
      limits: { cpu: "1500m", "example.com/gpu": "3" },
      requests: { memory: "64Mi" },
    };
    const resourceFieldRef = divisor === undefined ? { resource } : { resource, divisor };
    expect(from({ resourceFieldRef }, { resources })).toBe(value);
  });

  it("uses the node's limit for GOMAXPROCS and GOMEMLIMIT if the container sets none", () => {
    expect(from({ resourceFieldRef: { resource: "limits.cpu" } })).toBe("4");
    const divisor = "1Mi";
    expect(from({ resourceFieldRef: { resource: "limits.memory", divisor } })).toBe("1024");
    expect(from({ resourceFieldRef: { resource: "requests.cpu" } })).toBe("0");
  });

  it("omits optional sources that are missing", () => {
    expect(from({ configMapKeyRef: { name: "no", key: "k", optional: true } })).toBeUndefined();
    expect(from({ secretKeyRef: { name: "s", key: "no", optional: true } })).toBeUndefined();
    expect(environment({ envFrom: [{ secretRef: { name: "no", optional: true } }] })).toEqual({
      PATH: "/bin",
    });
  });

  it.each<[EnvVarSource, string]>([
    [{ configMapKeyRef: { name: "no", key: "k" } }, 'configmap "no" not found'],
    [{ secretKeyRef: { name: "s", key: "no" } }, "couldn't find key no in Secret ns/s"],
    [{ fieldRef: { fieldPath: "spec.no" } }, "unsupported fieldPath: spec.no"],
    [{}, "unsupported valueFrom"],
  ])("rejects %j", (source, message) => {
    expect(() => from(source)).toThrow(message);
  });
});
