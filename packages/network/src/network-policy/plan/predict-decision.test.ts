import { BlockList, isIPv4 } from "node:net";
import type { IPBlock, NetworkPolicyPeer, NetworkPolicyPort } from "@sagong/api/gen/networking-v1";
import { matchesLabels } from "@sagong/api/selectors";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { namespaceObject, podObject, policyObject } from "../testing/objects.ts";
import { connectionsOf, type ClusterState, world } from "../testing/random-worlds.ts";
import { type Connection, evaluatePolicies } from "./predict-decision.ts";
import type { PodPolicies } from "./pod-policies.ts";
import { TrafficPlan } from "./traffic-plan.ts";

const RUNS = { numRuns: 50 };

/** Passes the differences between two worlds to the plan. */
function applyDifferences(plan: TrafficPlan, now: ClusterState, before?: ClusterState): void {
  for (const [name, labels] of now.namespaces)
    plan.setNamespace(name, { metadata: { name, labels } });
  for (const [key, pod] of now.pods) plan.setPod(key, podObject(key, pod));
  for (const [key, spec] of now.policies) plan.setPolicy(key, policyObject(key, spec));
  for (const key of before?.pods.keys() ?? []) if (!now.pods.has(key)) plan.setPod(key, undefined);
  for (const key of before?.policies.keys() ?? [])
    if (!now.policies.has(key)) plan.setPolicy(key, undefined);
}

describe("evaluatePolicies()", () => {
  it("agrees with the specification after any change", async () => {
    await fc.assert(
      fc.property(world, world, (before, now) => {
        const plan = new TrafficPlan();
        applyDifferences(plan, before);
        plan.takeChange();
        applyDifferences(plan, now, before);
        plan.takeChange();
        const misjudged = connectionsOf(now).filter(
          (connection) =>
            evaluatePolicies(connection, plan).isAllowed !== isAllowedBySpec(connection, now),
        );
        expect(misjudged).toEqual([]);
      }),
      RUNS,
    );
  });

  it("reports the pod, direction and policies that deny a connection", () => {
    const plan = new TrafficPlan();
    plan.setNamespace("x", namespaceObject("x"));
    plan.setPod("x/a", podObject("x/a", { addresses: ["10.0.0.1"] }));
    plan.setPolicy("x/web", policyObject("x/web", { ingress: [{ ports: [{ port: 80 }] }] }));
    plan.setPolicy("x/deny", policyObject("x/deny", {}));
    const connection = { source: "192.0.2.1", destination: "10.0.0.1", protocol: "TCP" } as const;
    expect(evaluatePolicies({ ...connection, port: 80 }, plan)).toEqual({ isAllowed: true });
    expect(evaluatePolicies({ ...connection, port: 81 }, plan)).toEqual({
      isAllowed: false,
      direction: "ingress",
      pod: "x/a",
      policies: ["x/deny", "x/web"],
    });
  });
});

describe("TrafficPlan", () => {
  it("takeChange() returns the difference from the previous state", async () => {
    await fc.assert(
      fc.property(world, world, (before, now) => {
        const [plan, fresh] = [new TrafficPlan(), new TrafficPlan()];
        const known = new Map<string, PodPolicies | undefined>();
        const take = (from: TrafficPlan): void => {
          for (const [address, standing] of from.takeChange().standings)
            if (standing) known.set(address, standing);
            else known.delete(address);
        };
        applyDifferences(plan, before);
        take(plan);
        applyDifferences(plan, now, before);
        take(plan);
        applyDifferences(fresh, now);
        const expected = fresh.takeChange().standings;
        const toSortedEntries = (map: ReadonlyMap<string, PodPolicies | undefined>): unknown =>
          [...map]
            .toSorted(([a], [b]) => (a < b ? -1 : 1))
            .map(([address, standing]) => ({
              address,
              ...standing,
              selections: standing?.selections.toSorted(),
            }));
        expect(toSortedEntries(known)).toEqual(toSortedEntries(expected));
      }),
      RUNS,
    );
  });

  it("assigns a shared address to the newest pod that still exists", () => {
    const plan = new TrafficPlan();
    const [old, young] = ["2026-01-01T00:00:00Z", "2026-01-02T00:00:00Z"].map(
      (creationTimestamp, i) => {
        const pod = podObject(`x/${i}`, { addresses: ["10.0.0.1"] });
        return { ...pod, metadata: { ...pod.metadata, creationTimestamp } };
      },
    );
    plan.setPod("x/1", young);
    plan.setPod("x/0", old);
    expect(plan.standingOf("10.0.0.1")?.pod).toBe("x/1");
    plan.setPod("x/1", undefined);
    expect(plan.standingOf("10.0.0.1")?.pod).toBe("x/0");
    plan.setPod("x/0", old && { ...old, status: { ...old.status, phase: "Succeeded" } });
    expect(plan.standingOf("10.0.0.1")).toBeUndefined();
  });

  it("isolates only pods of its own node, and no hostNetwork pods", () => {
    const plan = new TrafficPlan({ node: "here" });
    plan.setPolicy("x/deny", policyObject("x/deny", {}));
    const place = (key: string, address: string, spec: object): void => {
      const pod = podObject(key, { addresses: [address] });
      plan.setPod(key, { ...pod, spec: { containers: [], ...spec } });
    };
    place("x/here", "10.0.0.1", { nodeName: "here" });
    place("x/there", "10.0.0.2", { nodeName: "there" });
    place("x/host", "10.0.0.3", { nodeName: "here", hostNetwork: true });
    place("x/loopback", "127.64.0.1", { nodeName: "here" });
    const held = ["10.0.0.1", "10.0.0.2", "10.0.0.3", "127.64.0.1"].map(
      (address) => plan.standingOf(address)?.ingress,
    );
    expect(held).toEqual([["x/deny"], undefined, undefined, undefined]);
  });
});

/** The rules of the documentation, checked one after the other without any index. */
function isAllowedBySpec(
  { source, destination, protocol, port }: Connection,
  all: ClusterState,
): boolean {
  if (source === destination) return true;
  const podAt = (address: string): string | undefined =>
    [...all.pods].find(([, { addresses }]) => addresses.includes(address))?.[0];
  const receiver = all.pods.get(podAt(destination) ?? "");
  const isMeant = (
    { podSelector = {}, namespaceSelector, ipBlock }: NetworkPolicyPeer,
    address: string,
    home: string,
  ): boolean => {
    if (ipBlock) return isInBlock(ipBlock, address);
    const key = podAt(address);
    if (key === undefined) return false;
    const [namespace = ""] = key.split("/");
    const isPlace = namespaceSelector
      ? matchesLabels(namespaceSelector, all.namespaces.get(namespace))
      : namespace === home;
    return isPlace && matchesLabels(podSelector, all.pods.get(key)?.labels);
  };
  const isPort = ({ protocol: own, port: first, endPort }: NetworkPolicyPort): boolean => {
    if (own !== protocol) return false;
    if (first === undefined) return true;
    if (typeof first === "number") return port >= first && port <= (endPort ?? first);
    return (receiver?.ports ?? []).some(
      (known) => known.name === first && known.protocol === own && known.containerPort === port,
    );
  };
  const isOpen = (type: "Ingress" | "Egress", own: string, other: string): boolean => {
    const key = podAt(own);
    if (key === undefined) return true;
    const [home = ""] = key.split("/");
    const applying = [...all.policies]
      .filter(([policy]) => policy.startsWith(`${home}/`))
      .map(([, spec]) => spec)
      .filter(({ policyTypes = [] }) => policyTypes.includes(type))
      .filter(({ podSelector }) => matchesLabels(podSelector, all.pods.get(key)?.labels));
    if (applying.length === 0) return true;
    const rules = applying.flatMap(({ ingress = [], egress = [] }) =>
      type === "Ingress"
        ? ingress.map(({ from, ports }) => ({ peers: from, ports }))
        : egress.map(({ to, ports }) => ({ peers: to, ports })),
    );
    return rules.some(
      ({ peers = [], ports = [] }) =>
        (peers.length === 0 || peers.some((peer) => isMeant(peer, other, home))) &&
        (ports.length === 0 || ports.some(isPort)),
    );
  };
  return isOpen("Egress", source, destination) && isOpen("Ingress", destination, source);
}

function isInBlock({ cidr, except = [] }: IPBlock, address: string): boolean {
  const type = isIPv4(address) ? "ipv4" : "ipv6";
  // BlockList in Node.js treats IPv4 addresses like their mapped IPv6 form, which ::/0 contains.
  const containsAddress = (range: string): boolean =>
    isIPv4(address) !== range.includes(":") && blockOf(range).check(address, type);
  return containsAddress(cidr) && !except.some(containsAddress);
}

const blocks = new Map<string, BlockList>();

function blockOf(range: string): BlockList {
  const known = blocks.get(range);
  if (known) return known;
  const [first = "", prefix] = range.split("/");
  const list = new BlockList();
  list.addSubnet(first, Number(prefix), isIPv4(first) ? "ipv4" : "ipv6");
  blocks.set(range, list);
  return list;
}
