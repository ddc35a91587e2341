import { describe, expect, it } from "vitest";
import { loadSchema } from "../load-schema.ts";
import { checkFields, FieldTypeError } from "./check-fields.ts";
import { parseJson } from "./parse-json.ts";

const schema = loadSchema();
const DEPLOYMENT = "io.k8s.api.apps.v1.Deployment";
const CONFIG_MAP = "io.k8s.api.core.v1.ConfigMap";

function check(type: string, text: string): ReturnType<typeof checkFields> {
  return checkFields(schema, type, parseJson(text));
}

describe("checkFields()", () => {
  it("names unknown and duplicate fields in the order of the document", () => {
    // Shortened from the body in Kubernetes' own test of field validation.
    const text = `{"spec":{"unknown1":"v","unknownDupe":"v","unknownDupe":"w","paused":true,
      "paused":false,"template":{"spec":{"containers":[{"name":"nginx","unknownNested":"v",
      "imagePullPolicy":"Always","imagePullPolicy":"Never"}]}}}}`;
    const { strictErrors, value } = check(DEPLOYMENT, text);
    expect(strictErrors).toEqual([
      'unknown field "spec.unknown1"',
      'unknown field "spec.unknownDupe"',
      'duplicate field "spec.paused"',
      'unknown field "spec.template.spec.containers[0].unknownNested"',
      'duplicate field "spec.template.spec.containers[0].imagePullPolicy"',
    ]);
    const container = { name: "nginx", imagePullPolicy: "Never" };
    expect(value).toEqual({
      spec: { paused: false, template: { spec: { containers: [container] } } },
    });
  });

  it.each([
    ['{"spec":{"replicas":1.0}}', "number 1.0 into Go struct field DeploymentSpec.spec.replicas"],
    ['{"spec":{"replicas":1e3}}', "number 1e3 into Go struct field DeploymentSpec.spec.replicas"],
    [
      '{"spec":{"strategy":{"rollingUpdate":{"maxSurge":2.0}}}}',
      "number 2.0 into Go struct field RollingUpdateDeployment.spec.strategy.rollingUpdate.maxSurge",
    ],
    [
      '{"spec":{"template":{"spec":{"securityContext":{"supplementalGroups":[1,2E0]}}}}}',
      "number 2E0 into Go struct field PodSecurityContext.spec.template.spec.securityContext.supplementalGroups[1]",
    ],
  ])("rejects a float for an integer, even a whole one: %s", (text, message) => {
    expect(() => check(DEPLOYMENT, text)).toThrow(message);
  });

  it("accepts -0 as an integer, and a float as a quantity", () => {
    const resources = '{"resources":{"limits":{"cpu":1.0}}}';
    const text = `{"spec":{"replicas":-0,"template":{"spec":{"containers":[${resources}]}}}}`;
    expect(check(DEPLOYMENT, text).strictErrors).toEqual([]);
  });

  it("reports duplicate map keys, and keeps the last value", () => {
    const { strictErrors, value } = check(CONFIG_MAP, '{"data":{"a":"1","b":"2","a":"3"}}');
    expect(strictErrors).toEqual(['duplicate field "data.a"']);
    expect(value).toEqual({ data: { a: "3", b: "2" } });
  });

  it("treats null as the zero value in a list or map, and as absent in a field", () => {
    const map = '{"data":{"PROXY":null},"binaryData":null,"metadata":{"labels":{"team":null}}}';
    expect(check(CONFIG_MAP, map).value).toEqual({
      data: { PROXY: "" },
      metadata: { labels: { team: "" } },
    });
    const container = { command: ["run", null], resources: { limits: { cpu: null } }, env: [null] };
    const text = JSON.stringify({ spec: { template: { spec: { containers: [container] } } } });
    expect(check(DEPLOYMENT, text).value).toMatchObject({
      spec: {
        template: {
          spec: {
            containers: [{ command: ["run", ""], resources: { limits: { cpu: "0" } }, env: [{}] }],
          },
        },
      },
    });
  });

  it("reports fields named like Object.prototype properties as unknown", () => {
    const text = '{"constructor":{"a":1},"toString":1,"hasOwnProperty":[]}';
    expect(check(DEPLOYMENT, text)).toEqual({
      strictErrors: [
        'unknown field "constructor"',
        'unknown field "toString"',
        'unknown field "hasOwnProperty"',
      ],
      value: {},
    });
    expect(check(CONFIG_MAP, '{"data":{"constructor":"x"}}').value).toEqual({
      data: { constructor: "x" },
    });
  });

  it("treats a null field as absent", () => {
    expect(check(DEPLOYMENT, '{"spec":null,"metadata":{"labels":null}}')).toEqual({
      strictErrors: [],
      value: { metadata: {} },
    });
  });

  it.each([
    [
      '{"spec":{"replicas":"3"}}',
      "string into Go struct field DeploymentSpec.spec.replicas of type int32",
    ],
    [
      '{"spec":{"replicas":1.5}}',
      "number 1.5 into Go struct field DeploymentSpec.spec.replicas of type int32",
    ],
    [
      '{"spec":{"replicas":2147483648}}',
      "number 2147483648 into Go struct field DeploymentSpec.spec.replicas of type int32",
    ],
    [
      '{"spec":{"paused":"yes"}}',
      "string into Go struct field DeploymentSpec.spec.paused of type bool",
    ],
    ['{"metadata":[]}', "array into Go struct field Deployment.metadata of type struct"],
    [
      '{"metadata":{"labels":{"a":1}}}',
      "number into Go struct field ObjectMeta.metadata.labels.a of type string",
    ],
    [
      '{"spec":{"template":{"spec":{"containers":{}}}}}',
      "object into Go struct field PodSpec.spec.template.spec.containers of type slice",
    ],
    [
      '{"spec":{"selector":{"matchLabels":"a=b"}}}',
      "string into Go struct field LabelSelector.spec.selector.matchLabels of type map",
    ],
  ])("rejects %s, and names the field and the types", (text, message) => {
    expect(() => check(DEPLOYMENT, text)).toThrow(
      new FieldTypeError(`json: cannot unmarshal ${message}`),
    );
  });

  it("rejects an invalid quantity anywhere in the object", () => {
    const pod = (limits: object) => ({ spec: { containers: [{ resources: { limits } }] } });
    const read = (limits: object) => check("io.k8s.api.core.v1.Pod", JSON.stringify(pod(limits)));
    expect(() => read({ cpu: "100m " })).toThrow(
      /^quantities must match .* spec\.containers\[0\]\.resources\.limits\.cpu is "100m "$/,
    );
    expect(read({ cpu: 0.5 }).value).toEqual(pod({ cpu: "0.5" }));
  });

  it("rejects a date without a time", () => {
    expect(() => check(DEPLOYMENT, '{"metadata":{"creationTimestamp":"2020-01-01"}}')).toThrow(
      'parsing time "2020-01-01" in metadata.creationTimestamp: expected RFC 3339',
    );
  });

  it("joins multi-line base64 into one line", () => {
    const secret = check("io.k8s.api.core.v1.Secret", '{"data":{"a":"YWJj\\r\\nYWI=\\n"}}');
    expect(secret.value).toEqual({ data: { a: "YWJjYWI=" } });
  });

  it("rejects invalid times and bytes", () => {
    expect(() => check(DEPLOYMENT, '{"metadata":{"creationTimestamp":"yesterday"}}')).toThrow(
      'parsing time "yesterday" in metadata.creationTimestamp: expected RFC 3339',
    );
    expect(() => check("io.k8s.api.core.v1.Secret", '{"data":{"a":"%"}}')).toThrow(
      "illegal base64 data at input byte 0",
    );
  });
});
