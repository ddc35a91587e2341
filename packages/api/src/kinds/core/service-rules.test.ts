import { applyDefaults } from "@sagong/apiserver/storage";
import { describe, expect, it } from "vitest";
import type { Service } from "../../gen/core-v1.ts";
import { loadSchema } from "../../load-schema.ts";
import { errorsOf } from "../../testing/kind-errors.ts";
import { NAME_PART } from "../../testing/name-forms.ts";
import { FieldErrors } from "../../validation/field-errors.ts";
import { SERVICE } from "./service.ts";

/** Takes any object, because users can write wrong types. */
function serviceErrors(spec: object): string[] {
  const metadata = { name: "s", namespace: "default" };
  const service: Service = { metadata, spec: { ports: [{ port: 80 }], ...spec } };
  return errorsOf(SERVICE, applyDefaults(loadSchema(), SERVICE, service));
}

const type = "LoadBalancer";
const OF_LOAD_BALANCERS = "Forbidden: may only be used when `type` is 'LoadBalancer'";
const POLICIES = 'supported values: "Cluster", "Local"';
const CIDR = "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";

describe("a service is refused", () => {
  it.each([
    [
      { type: "NodePort", externalTrafficPolicy: "Foo" },
      `externalTrafficPolicy: Unsupported value: "Foo": ${POLICIES}`,
    ],
    [
      { externalTrafficPolicy: "Local" },
      'externalTrafficPolicy: Invalid value: "Local": may only be set for externally-accessible services',
    ],
    [
      { internalTrafficPolicy: "Foo" },
      `internalTrafficPolicy: Unsupported value: "Foo": ${POLICIES}`,
    ],
    [
      { sessionAffinity: "ClientIP", sessionAffinityConfig: { clientIP: { timeoutSeconds: 0 } } },
      "sessionAffinityConfig.clientIP.timeoutSeconds: Invalid value: 0: must be greater than 0 and less than 86400",
    ],
    [
      { trafficDistribution: "Foo" },
      'trafficDistribution: Unsupported value: "Foo": supported values: "PreferClose", "PreferSameNode", "PreferSameZone"',
    ],
  ])("for its traffic policy or session affinity: %j", (spec, why) => {
    expect(serviceErrors(spec)).toEqual([`spec.${why}`]);
  });

  it.each([
    [{ loadBalancerClass: "a/b" }, `loadBalancerClass: ${OF_LOAD_BALANCERS}`],
    [
      { allocateLoadBalancerNodePorts: true },
      `allocateLoadBalancerNodePorts: ${OF_LOAD_BALANCERS}`,
    ],
    [
      { loadBalancerSourceRanges: ["10.0.0.0/8"] },
      `LoadBalancerSourceRanges: ${OF_LOAD_BALANCERS}`,
    ],
    [
      { type, loadBalancerSourceRanges: ["10.1.2.3/8"] },
      'LoadBalancerSourceRanges[0]: Invalid value: "10.1.2.3/8": must not have bits set beyond the prefix length',
    ],
    [
      { type, loadBalancerSourceRanges: ["x"] },
      `LoadBalancerSourceRanges[0]: Invalid value: "x": ${CIDR}`,
    ],
    [
      { type, healthCheckNodePort: 30001 },
      "healthCheckNodePort: Invalid value: 30001: may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'",
    ],
    [
      { type, clusterIP: "None" },
      `clusterIPs[0]: Invalid value: "None": may not be set to 'None' for LoadBalancer services`,
    ],
  ])("for its load balancer settings: %j", (spec, why) => {
    expect(serviceErrors(spec)).toEqual([`spec.${why}`]);
  });

  it.each([
    [
      { ports: [{ port: 80, targetPort: "A_b!" }] },
      'ports[0].targetPort: Invalid value: "A_b!": must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)',
    ],
    [
      { ports: [{ port: 80, targetPort: "abcdefghijklmnopq" }] },
      'ports[0].targetPort: Invalid value: "abcdefghijklmnopq": must be no more than 15 characters',
    ],
    [
      { ports: [{ port: 80, appProtocol: "a b" }] },
      `ports[0].appProtocol: Invalid value: "a b": ${NAME_PART}`,
    ],
    [
      {
        type: "NodePort",
        ports: [
          { name: "a", port: 80, nodePort: 30001 },
          { name: "b", port: 81, nodePort: 30001 },
        ],
      },
      "ports[1].nodePort: Duplicate value: 30001",
    ],
  ])("for its ports: %j", (spec, why) => {
    expect(serviceErrors(spec)).toEqual([`spec.${why}`]);
  });

  it.each([
    [
      { externalIPs: ["127.0.0.1"] },
      'externalIPs[0]: Invalid value: "127.0.0.1": may not be in the loopback range (127.0.0.0/8, ::1/128)',
    ],
    [
      { externalIPs: ["::ffff:1.2.3.4"] },
      'externalIPs[0]: Invalid value: "::ffff:1.2.3.4": must not be an IPv4-mapped IPv6 address',
    ],
    [
      { ipFamilies: ["IPv5"] },
      'ipFamilies[0]: Unsupported value: "IPv5": supported values: "IPv4", "IPv6"',
    ],
    [
      { ipFamilies: ["IPv6"] },
      'ipFamilies[0]: Invalid value: "IPv6": not configured on this cluster',
    ],
    [
      { ipFamilyPolicy: "RequireDualStack" },
      'ipFamilyPolicy: Invalid value: "RequireDualStack": this cluster is not configured for dual-stack services',
    ],
    [
      { clusterIP: "10.96.0.9", clusterIPs: ["10.96.0.10"] },
      'clusterIPs: Invalid value: ["10.96.0.10"]: first value must match `clusterIP`',
    ],
  ])("for its addresses: %j", (spec, why) => {
    expect(serviceErrors(spec)).toEqual([`spec.${why}`]);
  });
});

describe("the status of a load balancer", () => {
  const completedWith = (ingress: object, status = {}): Service => {
    const metadata = { name: "s", namespace: "default" };
    const spec = { type, ports: [{ port: 80 }] };
    const service = { metadata, spec, status: { ...status, loadBalancer: { ingress: [ingress] } } };
    return applyDefaults(loadSchema(), SERVICE, service);
  };

  it("has the mode VIP by default, and keeps its other fields", () => {
    const conditions = [
      { type: "Ready", status: "True", lastTransitionTime: "", reason: "", message: "" },
    ];
    expect(completedWith({ ip: "1.2.3.4" }, { conditions }).status).toMatchObject({
      conditions: [{ type: "Ready" }],
      loadBalancer: { ingress: [{ ip: "1.2.3.4", ipMode: "VIP" }] },
    });
  });

  it.each([
    [{ ip: "x" }, "ip"],
    [{ ip: "1.2.3.4", ipMode: "Other" }, "ipMode"],
    [{ hostname: "a.b", ipMode: "VIP" }, "ipMode"],
    [{ hostname: "a_b" }, "hostname"],
    [{ hostname: "1.2.3.4" }, "hostname"],
  ])("is refused: %j", (ingress, field) => {
    const service = completedWith(ingress);
    const errors = new FieldErrors();
    SERVICE.rules.status(service, { ...service, status: {} }, errors);
    const fields = errors.causes.map((cause) => cause.field);
    expect(fields).toEqual([`status.loadBalancer.ingress[0].${field}`]);
  });
});

it("an ExternalName service may keep node ports", () => {
  const spec = {
    type: "ExternalName",
    externalName: "a.b",
    ports: [{ port: 80, nodePort: 30001 }],
  };
  expect(serviceErrors(spec)).toEqual([]);
});

it("a service with an internal load balancer is told that its node ports stay closed", () => {
  const metadata = { annotations: { "networking.gke.io/load-balancer-type": "Internal" } };
  expect(SERVICE.warnings?.({ metadata, spec: { type } }, undefined)).toEqual([
    expect.stringMatching(/load-balancer-type]: the node ports .* remove the annotation$/),
  ]);
});
