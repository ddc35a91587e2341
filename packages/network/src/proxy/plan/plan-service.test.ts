import { ALL_PORTS, ON_DEMAND } from "@sagong/api/extensions";
import type { Service } from "@sagong/api/gen/core-v1";
import type { Endpoint, EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { describe, expect, it } from "vitest";
import { planService, type ProxyNode } from "./plan-service.ts";

const NODE: ProxyNode = { nodes: ["n1", "n0"], zones: ["z1"], addresses: ["192.0.2.1"] };

type Spec = NonNullable<Service["spec"]>;

function service(spec: Partial<Spec> = {}, rest: Partial<Service> = {}): Service {
  const ports = [{ port: 80, protocol: "TCP" }];
  return {
    metadata: { namespace: "default", name: "web" },
    spec: { clusterIP: "10.96.0.1", clusterIPs: ["10.96.0.1"], ports, ...spec },
    ...rest,
  };
}

/**
 * Creates a slice with one endpoint per word: `a` is ready, `a!` terminating and serving, `a-` not
 * ready, `a@n1` on a node.
 */
function slice(words: string, rest: Partial<EndpointSlice> = {}): EndpointSlice {
  const endpoints = words
    .split(" ")
    .filter(Boolean)
    .map((word): Endpoint => {
      const [, name = "", state, node] = /^(\w)([!-]?)(?:@(\w+))?$/.exec(word) ?? [];
      return {
        addresses: [addressOf(name)],
        ...(node === undefined ? {} : { nodeName: node }),
        conditions: { ready: state === "", serving: state !== "-", terminating: state === "!" },
      };
    });
  const metadata = { namespace: "default", name: "web-1" };
  return { metadata, addressType: "IPv4", ports: [{ name: "", port: 8080 }], endpoints, ...rest };
}

const addressOf = (name: string): string => `10.1.0.${name.charCodeAt(0)}`;

function sliceWithHints(
  words: string,
  hints: Readonly<Record<string, Endpoint["hints"]>>,
): EndpointSlice {
  const made = slice(words);
  const endpoints = made.endpoints.map((endpoint, i) => {
    const name = words.split(" ")[i]?.[0] ?? "";
    return { ...endpoint, hints: hints[name] };
  });
  return { ...made, endpoints };
}

/**
 * Names of the endpoints for three kinds of connections: to the cluster IP, to other addresses from
 * outside, and to other addresses from this node.
 */
function describeChosenEndpoints(spec: Partial<Spec>, ...slices: readonly EndpointSlice[]): string {
  const [rule] = planService(service(spec), slices, NODE).rules;
  if (!rule) return "no rule";
  const lists = [rule.endpoints, rule.external.endpoints, rule.external.near];
  const names = lists.map((list) =>
    list.map(({ address }) => String.fromCharCode(Number(address.split(".")[3]))).join(""),
  );
  return `${names.join(" ")}${rule.hasEndpoints ? "" : " (none anywhere)"}`;
}

const LOCAL = { type: "NodePort", externalTrafficPolicy: "Local" };

describe("planService()", () => {
  it.each([
    ["only ready endpoints", {}, "a b- c!", "a a a"],
    ["serving endpoints if none is ready", {}, "b- c!", "c c c"],
    ["none", {}, "b-", "   (none anywhere)"],
    ["endpoints of all nodes on this machine as local", LOCAL, "a@n1 b@n0 c@n2", "abc ab abc"],
    [
      "local endpoints for the cluster IP",
      { internalTrafficPolicy: "Local" },
      "a@n1 b@n2",
      "a ab ab",
    ],
    ["local endpoints for external traffic", LOCAL, "a@n1 b@n2", "ab a ab"],
    ["terminating local endpoints before ready remote ones", LOCAL, "a!@n1 b@n2", "b a b"],
    ["no endpoints for external traffic if none is local", LOCAL, "b@n2", "b  b"],
    [
      "all endpoints if only the cluster IP reaches them",
      { externalTrafficPolicy: "Local" },
      "a@n1 b@n2",
      "ab ab ab",
    ],
  ])("selects %s", (_, spec, endpoints, expected) => {
    expect(describeChosenEndpoints(spec, slice(endpoints))).toBe(expected);
  });

  it.each([
    ["endpoints for this zone", { a: zoneHint("z1"), b: zoneHint("z2") }, "a"],
    ["all endpoints if one has no hint", { a: zoneHint("z1") }, "ab"],
    ["all endpoints if none is for this zone", { a: zoneHint("z2"), b: zoneHint("z3") }, "ab"],
    ["endpoints for this node", { a: nodeHint("n1"), b: nodeHint("n2") }, "a"],
    [
      "endpoints for this zone if none is for this node",
      { a: { ...nodeHint("n2"), ...zoneHint("z2") }, b: { ...nodeHint("n3"), ...zoneHint("z1") } },
      "b",
    ],
  ])("follows topology hints to %s", (_, hints, expected) => {
    expect(describeChosenEndpoints({}, sliceWithHints("a b", hints))).toBe(
      `${expected} ${expected} ${expected}`,
    );
  });

  it("creates no rules unless the service has a cluster IP and is managed by this proxy", () => {
    const plan = (one: Service): number => planService(one, [slice("a")], NODE).rules.length;
    expect(plan(service())).toBe(1);
    expect(planService(service(), [], NODE).rules[0]?.isOnlyFamily).toBe(true);
    expect(plan(service({ type: "ExternalName" }))).toBe(0);
    expect(plan(service({ clusterIP: "None", clusterIPs: ["None"] }))).toBe(0);
    expect(plan(service({ clusterIP: "", clusterIPs: [] }))).toBe(0);
    const labels = { "service.kubernetes.io/service-proxy-name": "other" };
    expect(plan(service({}, { metadata: { name: "web", labels } }))).toBe(0);
  });

  it("matches endpoints by port name and protocol, without duplicates", () => {
    const ports = [
      { name: "http", port: 80, protocol: "TCP" },
      { name: "dns", port: 53, protocol: "UDP" },
    ];
    const slices = [
      slice("a b", { ports: [{ name: "http", port: 8080 }] }),
      slice("b c", {
        ports: [
          { name: "http", port: 8080 },
          { name: "dns", port: 53 },
        ],
      }),
      slice("d", { ports: [{ name: "dns", port: 5353, protocol: "UDP" }] }),
    ];
    const { rules } = planService(service({ ports }), slices, NODE);
    expect(rules.map(({ endpoints }) => endpoints.map(({ port }) => port))).toEqual([
      [8080, 8080, 8080],
      [5353],
    ]);
  });

  it("creates one rule per IP family, with that family's addresses", () => {
    const one = service(
      {
        type: "LoadBalancer",
        clusterIPs: ["10.96.0.1", "FD00:96::0:1"],
        externalIPs: ["203.0.113.1", "2001:db8::1"],
        loadBalancerSourceRanges: [" 192.0.2.0/24", "2001:db8::/32"],
      },
      {
        status: {
          loadBalancer: {
            ingress: [{ ip: "198.51.100.1" }, { ip: "198.51.100.2", ipMode: "Proxy" }],
          },
        },
      },
    );
    const six = slice("", {
      addressType: "IPv6",
      endpoints: [{ addresses: ["fd00:1::1"] }],
    });
    expect(planService(one, [slice("a"), six], NODE).rules).toMatchObject([
      {
        family: "IPv4",
        isOnlyFamily: false,
        clusterIp: "10.96.0.1",
        externalIps: ["203.0.113.1"],
        loadBalancerIps: ["198.51.100.1"],
        // The node is an allowed source. If the load balancer's address belongs to the node, the
        // node's connections come from that address.
        sourceRanges: ["192.0.2.0/24", "198.51.100.1/32"],
        endpoints: [{ address: addressOf("a") }],
      },
      {
        family: "IPv6",
        clusterIp: "fd00:96::1",
        externalIps: ["2001:db8::1"],
        loadBalancerIps: [],
        sourceRanges: ["2001:db8::/32"],
        endpoints: [{ address: "fd00:1::1" }],
      },
    ]);
  });

  it("tells a load balancer how many ready endpoints are on this node", () => {
    const spec = {
      type: "LoadBalancer",
      externalTrafficPolicy: "Local",
      healthCheckNodePort: 31_000,
    };
    const slices = [slice("a@n1 b!@n1 c@n2")];
    expect(planService(service(spec), slices, NODE).healthCheck).toEqual({
      port: 31_000,
      localEndpoints: 1,
    });
    const other = { ...spec, externalTrafficPolicy: "Cluster" };
    expect(planService(service(other), slices, NODE).healthCheck).toBeUndefined();
  });
});

function zoneHint(name: string): NonNullable<Endpoint["hints"]> {
  return { forZones: [{ name }] };
}

function nodeHint(name: string): NonNullable<Endpoint["hints"]> {
  return { forNodes: [{ name }] };
}

it("lets one rule cover all ports, except for a service that scales to zero", () => {
  const coverage = (annotations: Readonly<Record<string, string>>): readonly unknown[] => {
    const ports = [80, 81].map((port) => ({ name: `p${port}`, port }));
    const { rules } = planService(service({ ports }, { metadata: { annotations } }), [], NODE);
    return rules.map(({ coversAllPorts }) => coversAllPorts);
  };
  expect(coverage({ [ALL_PORTS]: "true" })).toEqual([true, undefined]);
  expect(coverage({ [ALL_PORTS]: "true", [ON_DEMAND]: "web" })).toEqual([undefined, undefined]);
});

it("planService() takes source ranges from the old annotation, unless the field has some", () => {
  const annotations = {
    "service.beta.kubernetes.io/load-balancer-source-ranges": "10.0.0.0/8, 172.16.0.0/12",
  };
  const rangesOf = (spec: Partial<Spec>): unknown =>
    planService(service(spec, { metadata: { name: "web", annotations } }), [], NODE).rules[0]
      ?.sourceRanges;
  expect(rangesOf({})).toEqual(["10.0.0.0/8", "172.16.0.0/12"]);
  expect(rangesOf({ loadBalancerSourceRanges: ["10.1.0.0/16"] })).toEqual(["10.1.0.0/16"]);
});

describe("planService() with a cloud's annotation", () => {
  const AWS = "service.beta.kubernetes.io/aws-load-balancer";
  const ingress = ["198.18.0.1", "203.0.113.1"].map((ip) => ({ ip }));
  const open = [30_080, 30_081, "198.18.0.1", "203.0.113.1"];

  function frontsOf(key: string, value: string, more: Partial<Spec> = {}): readonly unknown[] {
    const ports = [{ port: 80, nodePort: 30_080 }];
    const local = { externalTrafficPolicy: "Local", healthCheckNodePort: 30_081 };
    const rest = {
      metadata: { annotations: { [key]: value } },
      status: { loadBalancer: { ingress } },
    };
    const balancer = service({ type: "LoadBalancer", ports, ...local, ...more }, rest);
    const { rules, healthCheck } = planService(balancer, [], NODE);
    return rules.flatMap((rule) => [rule.nodePort, healthCheck?.port, ...rule.loadBalancerIps]);
  }

  it.each([
    [`${AWS}-internal`, "true"],
    [`${AWS}-internal`, "0.0.0.0/0"],
    [`${AWS}-scheme`, "internal"],
    ["networking.gke.io/load-balancer-type", "Internal"],
    ["service.beta.kubernetes.io/openstack-internal-load-balancer", "true"],
    ["service.beta.kubernetes.io/alibaba-cloud-loadbalancer-address-type", "intranet"],
    ["load-balancer.hetzner.cloud/disable-public-network", "true"],
  ])("answers only at private addresses with %s=%s", (key, value) => {
    expect(frontsOf(key, value)).toEqual([undefined, undefined, "198.18.0.1"]);
  });

  it.each([
    [`${AWS}-internal`, "false"],
    [`${AWS}-scheme`, "internet-facing"],
    [`${AWS}-name`, "internal"],
    ["example.com/team", "internal"],
  ])("stays open with %s=%s", (key, value) => {
    expect(frontsOf(key, value)).toEqual(open);
  });

  it("leaves the node ports to the load balancer of another class", () => {
    expect(frontsOf(`${AWS}-internal`, "true", { loadBalancerClass: "a.b/c" })).toEqual(open);
  });
});
