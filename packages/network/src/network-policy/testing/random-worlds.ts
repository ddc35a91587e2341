/**
 * Random small clusters for fast-check. They use only a few names, so that policies and pods often
 * match.
 */
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import type {
  NetworkPolicyPeer,
  NetworkPolicyPort,
  NetworkPolicySpec,
} from "@sagong/api/gen/networking-v1";
import * as fc from "fast-check";
import type { Connection } from "../plan/predict-decision.ts";

export interface ClusterState {
  /** Pods by `namespace/name`. */
  readonly pods: ReadonlyMap<string, ClusterStatePod>;
  readonly namespaces: ReadonlyMap<string, Readonly<Record<string, string>>>;
  readonly policies: ReadonlyMap<string, NetworkPolicySpec>;
}

export interface ClusterStatePod {
  readonly addresses: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly ports: readonly {
    readonly name: string;
    readonly containerPort: number;
    readonly protocol: string;
  }[];
}

const NAMES = ["x/a", "x/b", "x/c", "y/a", "y/b"];
const NAMESPACES = ["x", "y"];
const PORTS = [80, 81, 82];
const OUTSIDE = ["192.0.2.10", "2001:db8::10"];

const labels = fc.dictionary(fc.constantFrom("app", "tier"), fc.constantFrom("1", "2"));
const protocol = fc.constantFrom("TCP", "UDP", "SCTP");
const port = fc.constantFrom(...PORTS);
const portName = fc.constantFrom("web", "dns");

const selector: fc.Arbitrary<LabelSelector> = fc.oneof(
  fc.constant({}),
  fc.record({ matchLabels: labels }),
  fc.record({
    matchExpressions: fc.tuple(
      fc.oneof(
        fc.record({
          key: fc.constantFrom("app", "tier"),
          operator: fc.constantFrom("In", "NotIn"),
          values: fc.uniqueArray(fc.constantFrom("1", "2"), { minLength: 1 }),
        }),
        fc.record({
          key: fc.constantFrom("app", "tier"),
          operator: fc.constantFrom("Exists", "DoesNotExist"),
        }),
      ),
    ),
  }),
);

const peer: fc.Arbitrary<NetworkPolicyPeer> = fc.oneof(
  fc.record({ podSelector: selector }),
  fc.record({ namespaceSelector: selector }),
  fc.record({ podSelector: selector, namespaceSelector: selector }),
  fc.record({
    ipBlock: fc.constantFrom(
      { cidr: "0.0.0.0/0", except: ["10.244.1.0/30"] },
      { cidr: "::/0", except: ["fd00:244:1::/126", "2001:db8::/64"] },
      { cidr: "10.244.1.4/31" },
      { cidr: "192.0.2.0/24" },
    ),
  }),
);

const policyPort: fc.Arbitrary<NetworkPolicyPort> = fc.oneof(
  fc.record({ protocol }),
  fc.record({ protocol, port }),
  fc.record({ protocol, port: portName }),
  fc.record({ protocol, port: fc.constantFrom(80, 81), endPort: fc.constant(82) }),
);

const peers = fc.option(fc.array(peer, { maxLength: 2 }), { nil: undefined });
const ports = fc.option(fc.array(policyPort, { maxLength: 3 }), { nil: undefined });
const policy: fc.Arbitrary<NetworkPolicySpec> = fc.record({
  podSelector: selector,
  policyTypes: fc.constantFrom(["Ingress"], ["Egress"], ["Ingress", "Egress"]),
  ingress: fc.array(fc.record({ from: peers, ports }), { maxLength: 2 }),
  egress: fc.array(fc.record({ to: peers, ports }), { maxLength: 2 }),
});

const namedPorts = fc.array(fc.record({ name: portName, containerPort: port, protocol }), {
  maxLength: 2,
});
const pod = fc.record({ labels, ports: namedPorts });

export const world: fc.Arbitrary<ClusterState> = fc
  .record({
    pods: fc.tuple(...NAMES.map(() => fc.option(pod, { nil: undefined, freq: 5 }))),
    namespaces: fc.tuple(...NAMESPACES.map(() => labels)),
    policies: fc.dictionary(fc.constantFrom("x/1", "x/2", "y/1"), policy),
  })
  .map(({ pods, namespaces, policies }) => ({
    pods: new Map(
      pods.flatMap((parts, i) =>
        parts ? [[NAMES[i] ?? "", { ...parts, addresses: addressesOf(i) }] as const] : [],
      ),
    ),
    namespaces: new Map(namespaces.map((own, i) => [NAMESPACES[i] ?? "", own])),
    policies: new Map(Object.entries(policies)),
  }));

function addressesOf(i: number): readonly string[] {
  return [`10.244.1.${i + 2}`, `fd00:244:1::${i + 2}`];
}

/** Connections between all addresses of the same family, including external ones. */
export function connectionsOf({ pods }: ClusterState): readonly Connection[] {
  const places = [...[...pods.values()].map(({ addresses }) => addresses), OUTSIDE];
  return [0, 1].flatMap((family) =>
    places.flatMap((from) =>
      places.flatMap((to) =>
        (["TCP", "UDP", "SCTP"] as const).flatMap((over) =>
          PORTS.map((number) => ({
            source: from[family] ?? "",
            destination: to[family] ?? "",
            protocol: over,
            port: number,
          })),
        ),
      ),
    ),
  );
}
