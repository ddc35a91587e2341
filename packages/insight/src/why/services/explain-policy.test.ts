import { type KubeObject, NETWORK_POLICIES, PODS, type Resource } from "@sagong/api";
import type { NetworkPolicySpec } from "@sagong/api/gen/networking-v1";
import { namespaceObject, podObject, policyObject } from "@sagong/network/testing";
import { describe, expect, it } from "vitest";
import type { Answer } from "../answer.ts";
import { explainFirstObject } from "../testing/why-of.ts";

const pod = (key: string, address: string, ports: readonly number[] = []): KubeObject => {
  const own = podObject(key, {
    addresses: [address],
    ports: ports.map((containerPort) => ({ containerPort })),
  });
  const { status } = own;
  const conditions = [{ type: "Ready", status: "True" }];
  return {
    ...own,
    apiVersion: "v1",
    kind: "Pod",
    spec: { ...own.spec, nodeName: "a" },
    status: { ...status, phase: "Running", conditions },
  } as KubeObject;
};
const policy = (key: string, spec: NetworkPolicySpec): KubeObject => ({
  ...policyObject(key, spec),
  apiVersion: "networking.k8s.io/v1",
  kind: "NetworkPolicy",
});
const NAMESPACES = ["x", "y"].map((name) => ({
  ...namespaceObject(name),
  apiVersion: "v1",
  kind: "Namespace",
}));
const NODE: KubeObject = {
  apiVersion: "v1",
  kind: "Node",
  metadata: { name: "a" },
  status: { conditions: [{ type: "Ready", status: "True" }] },
} as KubeObject;

const sentencesOf = ({ about, alike = [], text, causes = [] }: Answer): readonly string[] => [
  [about, ...alike].join(" ") + ` ${text}`,
  ...causes.flatMap(sentencesOf),
];
const explainAsSentences = (
  resource: Resource,
  ...objects: readonly KubeObject[]
): readonly string[] =>
  sentencesOf(explainFirstObject(resource, { objects: [...objects, ...NAMESPACES, NODE] }));

const podSelector = (name: string): { matchLabels: Record<string, string> } => ({
  matchLabels: { pod: name },
});
const PODS_OF_ALL = [
  pod("x/a", "10.0.0.1", [80, 443]),
  pod("x/b", "10.0.0.2"),
  pod("x/c", "10.0.0.3"),
  pod("y/b", "10.0.0.4"),
];

describe("explainPolicy()", () => {
  const clients = policy("x/clients", {
    podSelector: podSelector("a"),
    ingress: [
      {
        from: [
          { podSelector: podSelector("b") },
          { namespaceSelector: {}, podSelector: podSelector("c") },
        ],
        ports: [{ port: 80 }, { protocol: "UDP", port: "dns" }],
      },
      { from: [{ ipBlock: { cidr: "10.0.0.0/8", except: ["10.0.0.0/24"] } }] },
    ],
  });

  it("reports the selected pods, the policy's rules, and the combined effect of all policies", () => {
    expect(explainAsSentences(NETWORK_POLICIES, clients, ...PODS_OF_ALL)).toEqual([
      "networkpolicy/clients applies to pod/a; it lets in pods with pod=b of its namespace and pods with pod=c of all namespaces at TCP port 80 and the UDP port named dns, and 10.0.0.0/8 without 10.0.0.0/24",
      "pod/a is reached at TCP port 80 by pod/b and pod/c (2 of 3 other pods); at TCP port 443 by none of 3 other pods",
    ]);
    const closed = policy("x/closed", { podSelector: podSelector("b"), policyTypes: ["Egress"] });
    expect(explainAsSentences(NETWORK_POLICIES, clients, closed, ...PODS_OF_ALL)[1]).toContain(
      "at TCP port 80 by pod/c (1 of 3 other pods)",
    );
  });

  it("groups similar pods", () => {
    const open = policy("x/open", { podSelector: {}, ingress: [{ ports: [{ port: 1 }] }] });
    expect(explainAsSentences(NETWORK_POLICIES, open, ...PODS_OF_ALL.slice(1))).toEqual([
      "networkpolicy/open applies to pod/b and pod/c; it lets in everyone at TCP port 1",
      "pod/b pod/c is reached at TCP port 1 by all of 2 other pods",
    ]);
  });

  it("reports that a policy has no effect if no pod matches, or if pods share the node's network", () => {
    const spec = { podSelector: podSelector("z"), policyTypes: ["Egress"] };
    expect(explainAsSentences(NETWORK_POLICIES, policy("x/nobody", spec), ...PODS_OF_ALL)).toEqual([
      "networkpolicy/nobody applies to no pod: no pod of its namespace has pod=z; it lets nothing out",
    ]);
    expect(
      explainAsSentences(
        NETWORK_POLICIES,
        policy("x/all", { podSelector: {} }),
        pod("x/a", "127.64.0.2"),
      ),
    ).toEqual([
      "networkpolicy/all applies to no pod: no pod that it selects has its own network (pod/a)",
    ]);
  });

  it.each([
    ["waits for a node", undefined],
    ["has a node, and no address yet", "a"],
  ])("reports no effect on a pod that %s, if pods share the node's network", (_, nodeName) => {
    const waiting = {
      ...pod("x/a", ""),
      spec: { containers: [], nodeName },
      status: { phase: "Pending" },
    };
    const nodeWith = (podCIDR: string) => ({ ...NODE, spec: { podCIDR } });
    const explainOnRange = (podCIDR: string) =>
      explainFirstObject(NETWORK_POLICIES, {
        objects: [policy("x/all", { podSelector: {} }), waiting, nodeWith(podCIDR)],
      }).text;
    expect(explainOnRange("127.64.0.0/16")).toBe(
      "applies to no pod: no pod that it selects has its own network (pod/a)",
    );
    expect(explainOnRange("10.1.0.0/24")).toMatch(/^applies to pod\/a; /);
  });

  it("mentions the policy when it explains a pod that the policy selects", () => {
    const [a, b, ...others] = PODS_OF_ALL as [KubeObject, KubeObject, ...KubeObject[]];
    const out = policy("x/out", {
      podSelector: {},
      policyTypes: ["Egress"],
      egress: [{ ports: [{ port: 1, endPort: 9 }, { protocol: "SCTP" }] }],
    });
    expect(explainAsSentences(PODS, a, b, ...others, clients, out)).toEqual([
      "pod/a is ready",
      expect.stringMatching(/^networkpolicy\/clients applies to it, and lets in pods with/),
      "networkpolicy/out applies to it, and lets out to everyone at TCP ports 1 to 9 and all SCTP ports",
    ]);
    expect(explainAsSentences(PODS, b, a, clients)).toEqual(["pod/b is ready"]);
  });
});
