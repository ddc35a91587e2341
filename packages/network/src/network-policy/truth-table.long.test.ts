import type { NetworkPolicySpec } from "@sagong/api/gen/networking-v1";
import { canCreateNetworkNamespaces } from "@sagong/base/testing";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { PolicyTable } from "./nftables/enforce-policies.ts";
import { evaluatePolicies } from "./plan/predict-decision.ts";
import { TrafficPlan } from "./plan/traffic-plan.ts";
import type { Protocol } from "./plan/traffic-rules.ts";
import { type Addresses, PodNetwork, type Probe } from "./testing/pod-network.ts";
import { podObject, policyObject } from "./testing/objects.ts";
import { connectionsOf, type ClusterState, world } from "./testing/random-worlds.ts";

const FAMILIES = ["IPv4", "IPv6"] as const;
const SERVICE = "service-of-x/a";
const PODS = ["x/a", "x/b", "x/c", "y/a", "y/b"];
/** The pods' ports. One port name can map to different numbers in different pods. */
const PORTS: Readonly<Record<string, readonly { name: string; containerPort: number }[]>> = {
  "x/a": [{ name: "web", containerPort: 80 }],
  "x/b": [{ name: "web", containerPort: 81 }],
};
interface TruthTableCase {
  readonly name: string;
  readonly policies: Readonly<Record<string, NetworkPolicySpec>>;
  /** Expected results, for both address families. `yes`: the connection is allowed. */
  readonly table: string;
}

const anyone = {};
const pod = (name: string): { matchLabels: Record<string, string> } => ({
  matchLabels: { pod: name },
});
const namespace = (name: string): { matchLabels: Record<string, string> } => ({
  matchLabels: { ns: name },
});
const blocks = (v4: string, v6: string): { ipBlock: { cidr: string } }[] => [
  { ipBlock: { cidr: v4 } },
  { ipBlock: { cidr: v6 } },
];

const CASES: readonly TruthTableCase[] = [
  // This case must be the first one, because its blocks contain the addresses of its pods.
  {
    name: "an ipBlock matches addresses, including those of pods, minus its exceptions",
    policies: {
      "x/in": {
        podSelector: pod("a"),
        ingress: [{ from: blocks("192.0.2.0/24", "2001:db8::/64") }],
      },
      "x/out": {
        podSelector: pod("b"),
        policyTypes: ["Egress"],
        egress: [
          {
            to: [
              { ipBlock: { cidr: "0.0.0.0/0", except: ["10.244.1.4/32", "192.0.2.0/25"] } },
              { ipBlock: { cidr: "::/0", except: ["fd00:244:1::4/128", "2001:db8::/120"] } },
            ],
          },
        ],
      },
    },
    table: `
      outside → x/a TCP 80: yes
      x/c → x/a TCP 80: no
      x/b → y/a TCP 80: yes
      x/b → x/c TCP 80: no
      x/b → outside UDP 80: no`,
  },
  {
    name: "all traffic is allowed without a policy",
    policies: {},
    table: `
      x/b → x/a TCP 80: yes
      y/a → x/a UDP 80: yes
      outside → x/a TCP 80: yes
      x/a → outside SCTP 80: yes
      x/b → service-of-x/a TCP 80: yes`,
  },
  {
    name: "a policy without rules denies ingress except from the pod's node, and allows egress",
    policies: { "x/deny-in": { podSelector: anyone, policyTypes: ["Ingress"] } },
    table: `
      x/b → x/a TCP 80: no
      x/b → x/a UDP 80: no
      x/b → x/a SCTP 80: no
      y/a → x/a TCP 80: no
      outside → x/a TCP 80: no
      node → x/a TCP 80: yes
      x/a → node TCP 80: yes
      x/a → y/a TCP 80: yes
      x/a → outside UDP 80: yes
      x/b → service-of-x/a TCP 80: no
      x/a → service-of-x/a TCP 80: yes`,
  },
  {
    name: "an egress policy allows all ingress, and its replies",
    policies: { "x/deny-out": { podSelector: pod("a"), policyTypes: ["Egress"] } },
    table: `
      x/a → x/b TCP 80: no
      x/a → y/a UDP 80: no
      x/a → outside SCTP 80: no
      x/a → node TCP 80: yes
      x/b → x/a TCP 80: yes
      x/b → outside TCP 80: yes
      x/a → service-of-x/a TCP 80: yes`,
  },
  {
    name: "a pod selector alone matches pods in the policy's namespace",
    policies: {
      "x/from-b": { podSelector: pod("a"), ingress: [{ from: [{ podSelector: pod("b") }] }] },
    },
    table: `
      x/b → x/a TCP 80: yes
      x/b → x/a SCTP 81: yes
      x/c → x/a TCP 80: no
      y/b → x/a TCP 80: no
      y/b → x/b TCP 80: yes
      x/b → service-of-x/a TCP 80: yes
      x/c → service-of-x/a TCP 80: no`,
  },
  {
    name: "a namespace selector alone matches all pods of that namespace",
    policies: {
      "x/from-y": {
        podSelector: pod("a"),
        ingress: [{ from: [{ namespaceSelector: namespace("y") }] }],
      },
    },
    table: `
      y/a → x/a TCP 80: yes
      y/b → x/a TCP 80: yes
      x/b → x/a TCP 80: no
      outside → x/a TCP 80: no`,
  },
  {
    name: "selectors in one entry must all match, and any of several entries may match",
    policies: {
      "x/both": {
        podSelector: pod("a"),
        ingress: [{ from: [{ namespaceSelector: namespace("y"), podSelector: pod("b") }] }],
      },
      "x/either": {
        podSelector: pod("b"),
        ingress: [{ from: [{ namespaceSelector: namespace("y") }, { podSelector: pod("c") }] }],
      },
    },
    table: `
      y/b → x/a TCP 80: yes
      y/a → x/a TCP 80: no
      x/b → x/a TCP 80: no
      y/a → x/b TCP 80: yes
      x/c → x/b TCP 80: yes
      x/a → x/b TCP 80: no`,
  },
  {
    name: "an empty namespace selector matches all pods, and nothing outside the cluster",
    policies: {
      "x/pods": { podSelector: anyone, ingress: [{ from: [{ namespaceSelector: anyone }] }] },
    },
    table: `
      y/a → x/a TCP 80: yes
      x/b → x/a TCP 80: yes
      outside → x/a TCP 80: no`,
  },
  {
    name: "an empty rule allows all ingress, regardless of other policies",
    policies: {
      "x/deny": { podSelector: anyone, policyTypes: ["Ingress"] },
      "x/open": { podSelector: pod("a"), ingress: [{}] },
    },
    table: `
      outside → x/a TCP 80: yes
      y/a → x/a SCTP 81: yes
      outside → x/b TCP 80: no`,
  },
  {
    name: "a port matches one protocol, and can be a range",
    policies: {
      "x/ports": {
        podSelector: pod("a"),
        ingress: [{ ports: [{ port: 80 }, { protocol: "UDP", port: 80, endPort: 81 }] }],
      },
      "x/protocol": { podSelector: pod("b"), ingress: [{ ports: [{ protocol: "SCTP" }] }] },
    },
    table: `
      y/a → x/a TCP 80: yes
      y/a → x/a TCP 81: no
      y/a → x/a UDP 80: yes
      y/a → x/a UDP 81: yes
      y/a → x/a UDP 8080: no
      y/a → x/a SCTP 80: no
      y/a → x/b SCTP 8080: yes
      y/a → x/b UDP 8080: no`,
  },
  {
    name: "a named port is resolved on the destination pod, for ingress and egress",
    policies: {
      "x/in": { podSelector: anyone, ingress: [{ ports: [{ port: "web" }] }] },
      "y/out": {
        podSelector: pod("b"),
        policyTypes: ["Egress"],
        egress: [{ to: [{ namespaceSelector: namespace("x") }], ports: [{ port: "web" }] }],
      },
    },
    table: `
      y/a → x/a TCP 80: yes
      y/a → x/a TCP 81: no
      y/a → x/b TCP 81: yes
      y/a → x/b TCP 80: no
      y/a → x/c TCP 80: no
      y/a → x/a UDP 80: no
      y/b → x/a TCP 80: yes
      y/b → x/b TCP 81: yes
      y/b → y/a TCP 80: no
      y/b → outside TCP 80: no`,
  },
  {
    name: "a connection must be allowed by both egress and ingress policies",
    policies: {
      "x/out": {
        podSelector: pod("a"),
        policyTypes: ["Egress"],
        egress: [{ to: [{ podSelector: pod("b") }] }],
      },
      "x/in": { podSelector: pod("b"), ingress: [{ from: [{ podSelector: pod("c") }] }] },
      "x/back": { podSelector: pod("c"), ingress: [{ from: [{ podSelector: pod("a") }] }] },
    },
    table: `
      x/a → x/b TCP 80: no
      x/a → x/c TCP 80: no
      x/c → x/b TCP 80: yes`,
  },
];

/** Timeout. On a busy machine it takes seconds to start two programs in separate networks. */
const TIMEOUT_MS = 180_000;

/**
 * Key of a pod or namespace in a case. Each case has its own pods and service, so that all cases
 * run at once.
 */
function keyForCase(i: number, key: string): string {
  return i === 0 ? key : key.replace(/^[xy]/, `$&${i}`);
}

/** Moves a random cluster to the pods of a case. */
function clusterStateForCase(
  i: number,
  { pods, namespaces, policies }: ClusterState,
): ClusterState {
  const moved = <T>(all: ReadonlyMap<string, T>): ReadonlyMap<string, T> =>
    new Map(
      [...all].map(([key, value]) => {
        const text = JSON.stringify(value).replaceAll(/(10\.244\.|fd00:244:)1/g, `$1${i + 1}`);
        return [keyForCase(i, key), JSON.parse(text) as T]; // The same pod with other addresses.
      }),
    );
  return { pods: moved(pods), namespaces: moved(namespaces), policies: moved(policies) };
}

/** Addresses of the case's service. Its port 80 leads to port 8080 of x/a. */
function serviceOf(i: number): Addresses {
  return { IPv4: `10.96.0.${10 + i}`, IPv6: `fd00:96::${10 + i}` };
}

describe.skipIf(!canCreateNetworkNamespaces())(
  "network policies in the kernel",
  { timeout: TIMEOUT_MS },
  () => {
    let network: PodNetwork;
    const plan = new TrafficPlan();
    const table = new PolicyTable("policies");
    let known: readonly string[] = [];
    const carryOut = async (): Promise<void> => {
      const transaction = table.transaction(plan.takeChange());
      if (transaction !== "") await network.nftables.run(transaction);
    };
    /** Replaces all policies. */
    const setPolicies = async (policies: TruthTableCase["policies"]): Promise<void> => {
      for (const key of known) if (!(key in policies)) plan.setPolicy(key, undefined);
      for (const [key, spec] of Object.entries(policies))
        plan.setPolicy(key, policyObject(key, spec));
      known = Object.keys(policies);
      await carryOut();
    };

    beforeAll(async () => {
      const pods = CASES.flatMap((_, i) => PODS.map((key) => keyForCase(i, key)));
      network = await PodNetwork.open(pods);
      await network.nftables.run(serviceTable(network));
      for (const i of CASES.keys()) {
        for (const ns of ["x", "y"]) {
          const name = keyForCase(i, ns);
          plan.setNamespace(name, { metadata: { name, labels: { ns } } });
        }
        for (const key of PODS) {
          const own = keyForCase(i, key);
          const addresses = Object.values(network.addressesOf(own));
          plan.setPod(own, podObject(own, { addresses, ports: PORTS[key] }));
        }
      }
      await carryOut();
    }, TIMEOUT_MS);
    afterAll(() => network.close());

    describe("match the truth table", () => {
      const seen = new Map<string, boolean>();
      beforeAll(async () => {
        const policies = CASES.flatMap((one, i) =>
          Object.entries(one.policies).map(([key, spec]) => [keyForCase(i, key), spec] as const),
        );
        await setPolicies(Object.fromEntries(policies));
        const rows = CASES.flatMap(({ table: text }, i) =>
          FAMILIES.flatMap((family) => parseTable(text).map((row) => ({ row, i, family }))),
        );
        const probes = rows.map(({ row, i, family }): Probe => {
          const to = row.to === SERVICE ? serviceOf(i)[family] : keyForCase(i, row.to);
          return { ...row, from: keyForCase(i, row.from), to, family };
        });
        for (const [at, heard] of (await network.probe(probes)).entries()) {
          const { row, i, family } = rows[at] ?? {};
          seen.set(`${i} ${family} ${row?.words}`, heard !== undefined);
        }
      }, TIMEOUT_MS);
      afterAll(() => setPolicies({}));

      it.each(CASES.map((one, i) => ({ ...one, i })))("$name", ({ table: text, i }) => {
        const rows = parseTable(text);
        for (const family of FAMILIES) {
          const as = (passes: (row: TruthTableRow) => boolean | undefined): readonly string[] =>
            rows.map((row) => `${family} ${row.words}: ${passes(row) ? "yes" : "no"}`);
          const expected = as(({ isExpected }) => isExpected);
          expect(as(({ words }) => seen.get(`${i} ${family} ${words}`))).toEqual(expected);
          const judged = as(({ from, to, protocol, port }) => {
            if (from === "node" || to === "node") return true; // The filter does not see such connections.
            const isService = to === SERVICE;
            const connection = {
              source: network.addressesOf(keyForCase(i, from))[family],
              destination: network.addressesOf(keyForCase(i, isService ? "x/a" : to))[family],
              protocol,
              port: isService ? 8080 : port,
            };
            return evaluatePolicies(connection, plan).isAllowed;
          });
          expect(judged).toEqual(expected);
        }
      });
    });

    it("keep an open connection when a new policy would deny it", async () => {
      const probe = { from: "x/b", to: "x/a", family: "IPv4", protocol: "TCP", port: 80 } as const;
      const ownPort = 19_000;
      network.sendFromPort(probe, ownPort, "before");
      expect((await network.waitForMessage(ownPort)).text).toBe("before");
      const policies = { "x/deny": { podSelector: anyone } };
      await setPolicies(policies);
      expect(await network.probe([probe])).toEqual([undefined]);
      network.sendFromPort(probe, ownPort, "after");
      expect((await network.waitForMessage(ownPort)).text).toBe("after");
      await setPolicies({});
    });

    it("allow the same traffic as the policy evaluator in random clusters", async () => {
      const places = ["outside", ...CASES.flatMap((_, i) => PODS.map((key) => keyForCase(i, key)))];
      const placeAt = new Map(
        places.flatMap((place) =>
          Object.values(network.addressesOf(place)).map((address) => [address, place]),
        ),
      );
      const worlds = await fc.sample(world, { seed: 1, numRuns: 8 });
      for (const part of [worlds.slice(0, 4), worlds.slice(4)]) {
        const clusters = part.map((one, i) => clusterStateForCase(i, one));
        for (const [i, { pods, namespaces }] of clusters.entries()) {
          for (const [name, labels] of namespaces)
            plan.setNamespace(name, { metadata: { name, labels } });
          for (const key of PODS.map((one) => keyForCase(i, one))) {
            const pod = pods.get(key);
            plan.setPod(key, pod && podObject(key, pod));
          }
        }
        await setPolicies(Object.fromEntries(clusters.flatMap(({ policies }) => [...policies])));
        const connections = clusters.flatMap((cluster) =>
          connectionsOf(cluster)
            .filter(({ source, destination }) => source !== destination)
            .filter((_, i) => i % 5 === 0),
        );
        const probes = connections.map(({ source, destination, protocol, port }): Probe => {
          const family = source.includes(":") ? "IPv6" : "IPv4";
          const [from = "", to = ""] = [placeAt.get(source), placeAt.get(destination)];
          return { from, to, family, protocol, port };
        });
        const heard = await network.probe(probes);
        const decided = connections.map((connection, i) => ({
          connection,
          isAllowed: heard[i] !== undefined,
        }));
        expect(decided).toEqual(
          connections.map((connection) => ({
            connection,
            isAllowed: evaluatePolicies(connection, plan).isAllowed,
          })),
        );
      }
      await setPolicies({});
    });

    it("leave no rules behind for deleted objects", async () => {
      for (const i of CASES.keys())
        for (const key of PODS) plan.setPod(keyForCase(i, key), undefined);
      await carryOut();
      await network.nftables.run(
        new PolicyTable("fresh").transaction(new TrafficPlan().takeChange()),
      );
      const [left, fresh] = [
        await network.nftables.run("list table inet policies"),
        await network.nftables.run("list table inet fresh"),
      ];
      expect(left.replace("policies", "fresh")).toBe(fresh);
    });
  },
);

interface TruthTableRow extends Omit<Probe, "family"> {
  readonly words: string;
  readonly isExpected: boolean;
}

function parseTable(text: string): readonly TruthTableRow[] {
  return text
    .trim()
    .split("\n")
    .map((line) => {
      const [words = "", expected] = line.trim().split(": ");
      const [from = "", , to = "", protocol, port] = words.split(" ");
      return {
        words,
        from,
        to,
        protocol: protocol as Protocol, // The tables above only contain valid protocols.
        port: Number(port),
        isExpected: expected === "yes",
      };
    });
}

function serviceTable(network: PodNetwork): string {
  const rules = [...CASES.keys()].map((i) => {
    const service = serviceOf(i);
    const { IPv4, IPv6 } = network.addressesOf(keyForCase(i, "x/a"));
    return {
      to: `ip daddr ${service.IPv4} tcp dport 80 dnat ip to ${IPv4}:8080
        ip6 daddr ${service.IPv6} tcp dport 80 dnat ip6 to [${IPv6}]:8080`,
      back: `ip saddr ${IPv4} ip daddr ${IPv4} masquerade
        ip6 saddr ${IPv6} ip6 daddr ${IPv6} masquerade`,
    };
  });
  return `table inet services {
    chain forwarded { type nat hook prerouting priority -100;
      ${rules.map(({ to }) => to).join("\n")}
    }
    chain back { type nat hook postrouting priority 100;
      ${rules.map(({ back }) => back).join("\n")}
    }
  }`;
}
