import { podErrors } from "@sagong/fixtures/pod-errors";
import { describe, expect, it } from "vitest";

const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";
const container = (more: object) => ({ containers: [{ name: "main", image: "none", ...more }] });
const exists = { matchExpressions: [{ operator: "Exists" }] };
const fieldsOf = (spec: object): readonly string[] => [
  ...new Set(podErrors(spec).map((line) => line.slice("spec.".length, line.indexOf(":")))),
];

describe("a missing required field is checked as an empty one", () => {
  it.each([
    [
      { affinity: { nodeAffinity: { [REQUIRED]: { nodeSelectorTerms: [exists] } } } },
      `affinity.nodeAffinity.${REQUIRED}.nodeSelectorTerms[0].matchExpressions[0].key`,
    ],
    [
      { affinity: { nodeAffinity: { [PREFERRED]: [{ preference: {} }] } } },
      `affinity.nodeAffinity.${PREFERRED}[0].weight`,
    ],
    [
      { affinity: { podAffinity: { [PREFERRED]: [{ weight: 1 }] } } },
      `affinity.podAffinity.${PREFERRED}[0].podAffinityTerm.topologyKey`,
    ],
    [{ hostAliases: [{ hostnames: ["a"] }] }, "hostAliases[0].ip"],
    [
      container({ livenessProbe: { httpGet: { port: 80, httpHeaders: [{ value: "a" }] } } }),
      "containers[0].livenessProbe.httpGet.httpHeaders",
    ],
    [container({ livenessProbe: { tcpSocket: {} } }), "containers[0].livenessProbe.tcpSocket.port"],
  ])("%j", (spec, field) => {
    expect(fieldsOf(spec)).toEqual([field]);
  });
});

describe("field limits are enforced for pods", () => {
  const tooMany = 2 ** 31;
  it.each([
    [{ securityContext: { runAsUser: tooMany } }, "securityContext.runAsUser"],
    [
      { securityContext: { supplementalGroups: [tooMany] } },
      "securityContext.supplementalGroups[0]",
    ],
    [{ dnsConfig: { searches: ["a".repeat(300)] } }, "dnsConfig.searches[0]"],
  ])("%j", (spec, field) => {
    expect(fieldsOf(spec)).toEqual([field]);
  });
});

it("a preStop command is valid even if the grace period is negative", () => {
  const preStop = { exec: { command: ["true"] } };
  const spec = { terminationGracePeriodSeconds: -1, ...container({ lifecycle: { preStop } }) };
  expect(podErrors(spec)).toEqual([]);
});
