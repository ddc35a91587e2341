import { REPLICA_SETS } from "@sagong/api";
import type { Node, Pod, PodSpec, TopologySpreadConstraint } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import type { CandidateNode } from "../../framework/plugin.ts";
import {
  clusterOf,
  nodeInfoOf,
  nodeOf,
  podOf,
  refusalBy,
  scoresBy,
} from "../../testing/cluster-objects.ts";
import { podTopologySpread } from "./pod-topology-spread.ts";

const SKEWED = "node(s) didn't match pod topology spread constraints";
const NO_DOMAIN = `${SKEWED} (missing required label)`;
const HOST = "kubernetes.io/hostname";
const ZONE = "topology.kubernetes.io/zone";
const hasFoo = { matchExpressions: [{ key: "foo", operator: "Exists" }] };
const hasBar = { matchExpressions: [{ key: "bar", operator: "Exists" }] };

type Labels = Readonly<Record<string, string>>;

const soft = (topologyKey: string, more: Partial<TopologySpreadConstraint> = {}) => ({
  topologyKey,
  maxSkew: 1,
  whenUnsatisfiable: "ScheduleAnyway",
  labelSelector: hasFoo,
  ...more,
});
const hard = (topologyKey: string, more: Partial<TopologySpreadConstraint> = {}) =>
  soft(topologyKey, { whenUnsatisfiable: "DoNotSchedule", ...more });

const podWithConstraints = (
  constraints: TopologySpreadConstraint[],
  more: Partial<PodSpec> = {},
): Pod =>
  podOf("p", {
    labels: { foo: "", bar: "" },
    spec: { topologySpreadConstraints: constraints, ...more },
  });

let made = 0;
const many = (count: number, labels: Labels = { foo: "" }): Pod[] =>
  Array.from({ length: count }, () => podOf(`q${made++}`, { labels }));

/** Creates a node in a zone, with the given number of pods that have the label `foo`. */
function node(
  name: string,
  zone: string | undefined,
  foo: number,
  more: { readonly others?: readonly Pod[]; readonly node?: Partial<Node> } = {},
): CandidateNode {
  const labels = { [HOST]: name, ...(zone === undefined ? {} : { [ZONE]: zone }) };
  const made = nodeOf(name, { labels, ...(more.node?.spec ? { spec: more.node.spec } : {}) });
  return nodeInfoOf(made, [...many(foo), ...(more.others ?? [])]);
}

const reasons = (pod: Pod, nodes: readonly CandidateNode[]): (string | undefined)[] => {
  const cluster = clusterOf(nodes);
  return nodes.map((one) => refusalBy(podTopologySpread, pod, one, cluster)?.reasons[0]);
};
const fits = (pod: Pod, nodes: readonly CandidateNode[]): string =>
  reasons(pod, nodes)
    .map((reason, i) => (reason === undefined ? nodes[i]?.node.metadata.name : "-"))
    .join("");

// Based on kube-scheduler's TestSingleConstraint and TestMultipleConstraints.
describe("PodTopologySpread filter()", () => {
  it("keeps each zone's pod count within maxSkew of the emptiest zone", () => {
    const nodes = [node("a", "1", 1), node("b", "1", 2), node("x", "2", 0), node("y", "2", 2)];
    expect(fits(podWithConstraints([hard(ZONE)]), nodes)).toBe("--xy");
    expect(fits(podWithConstraints([hard(ZONE, { maxSkew: 2 })]), nodes)).toBe("abxy");
  });

  it("requires a node to satisfy all constraints", () => {
    const nodes = [node("a", "1", 2), node("b", "1", 1), node("x", "2", 0), node("y", "2", 3)];
    expect(fits(podWithConstraints([hard(ZONE), hard(HOST)]), nodes)).toBe("--x-");
    const more = [...nodes.slice(0, 3), node("y", "2", 4)];
    expect(fits(podWithConstraints([hard(ZONE), hard(HOST)]), more)).toBe("----");
  });

  it("rejects a node without the topology key, and does not count its pods", () => {
    const nodes = [node("a", "1", 1), node("b", "2", 1), node("c", undefined, 0)];
    expect(reasons(podWithConstraints([hard(ZONE)]), nodes)).toEqual([
      undefined,
      undefined,
      NO_DOMAIN,
    ]);
  });

  it("treats the minimum as 0 while there are fewer domains than minDomains", () => {
    const nodes = [node("a", "1", 2), node("b", "2", 2), node("c", "3", 1)];
    expect(fits(podWithConstraints([hard(HOST, { maxSkew: 2, minDomains: 4 })]), nodes)).toBe(
      "--c",
    );
    expect(fits(podWithConstraints([hard(HOST, { maxSkew: 2, minDomains: 2 })]), nodes)).toBe(
      "abc",
    );
  });

  it("counts only nodes that match the pod's affinity, unless the policy is Ignore", () => {
    const nodes = [node("a", "1", 1), node("b", "2", 1), node("c", "3", 0)];
    const values = ["1", "2"];
    const expression = { key: ZONE, operator: "In", values };
    const required = { nodeSelectorTerms: [{ matchExpressions: [expression] }] };
    const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: required };
    const spec = { affinity: { nodeAffinity } };
    expect(fits(podWithConstraints([hard(ZONE)], spec), nodes)).toBe("abc"); // NodeAffinity refuses c.
    const all = podWithConstraints([hard(ZONE, { nodeAffinityPolicy: "Ignore" })], spec);
    expect(fits(all, nodes)).toBe("--c");
  });

  it("counts tainted nodes, unless the policy is Honor", () => {
    const spec = { taints: [{ key: "k", effect: "NoSchedule" }] };
    const nodes = [node("a", "1", 1), node("b", "2", 1), node("c", "3", 0, { node: { spec } })];
    expect(fits(podWithConstraints([hard(ZONE)]), nodes)).toBe("--c");
    expect(fits(podWithConstraints([hard(ZONE, { nodeTaintsPolicy: "Honor" })]), nodes)).toBe(
      "abc",
    );
  });

  it("spreads the pods of each revision separately with matchLabelKeys", () => {
    const old = many(3, { foo: "", hash: "old" });
    const nodes = [node("a", "1", 0, { others: old }), node("b", "2", 0)];
    const fresh = podWithConstraints([hard(ZONE, { matchLabelKeys: ["hash"] })]);
    const labels = { foo: "", hash: "new" };
    expect(fits(podWithConstraints([hard(ZONE)]), nodes)).toBe("-b");
    expect(fits({ ...fresh, metadata: { ...fresh.metadata, labels } }, nodes)).toBe("ab");
  });

  it("does not count pods that are terminating or in another namespace", () => {
    const [going, foreign] = many(2);
    if (!going || !foreign) throw new Error("two were made");
    const others = [
      { ...going, metadata: { ...going.metadata, deletionTimestamp: "2026-01-01T00:00:00Z" } },
      { ...foreign, metadata: { ...foreign.metadata, namespace: "other" } },
    ];
    expect(
      fits(podWithConstraints([hard(ZONE)]), [node("a", "1", 0, { others }), node("b", "2", 0)]),
    ).toBe("ab");
  });

  it("reports whether evicting pods would make room", () => {
    const nodes = [node("a", "1", 2), node("b", "2", 1)];
    const [info] = [...nodeInfoOf(nodeOf("x"), [podWithConstraints([hard(ZONE)])]).pods()];
    const filter = info && podTopologySpread.filter(info, clusterOf(nodes));
    const [a] = nodes;
    if (!a) throw new Error("there are two");
    const [one] = [...a.pods()];
    expect(filter?.(a)?.reasons).toEqual([SKEWED]);
    if (!one) throw new Error("it has two");
    expect(filter?.(a, { come: [], gone: [one] })).toBeUndefined();
    expect(filter?.(a, { come: [one], gone: [one] })?.reasons).toEqual([SKEWED]);
  });
});

// Based on kube-scheduler's TestPodTopologySpreadScore. 2/1/0/3 are the numbers of matching pods on
// four nodes.
describe("PodTopologySpread score()", () => {
  const hosts = (...counts: number[]): CandidateNode[] =>
    counts.map((count, i) => node("abcdefgh".charAt(i), undefined, count));

  it.each<[string, number, number[], number[]]>([
    ["no pods", 1, [0, 0], [100, 100]],
    ["all alike", 1, [1, 1], [100, 100]],
    ["2/1/0/3", 1, [2, 1, 0, 3], [20, 60, 100, 0]],
    ["2/1/0/3 and maxSkew 2", 2, [2, 1, 0, 3], [33, 66, 100, 16]],
    ["4/3/2/1 and maxSkew 3", 3, [4, 3, 2, 1], [44, 66, 77, 100]],
  ])("prefers emptier hosts: %s", (_, maxSkew, counts, expected) => {
    const nodes = hosts(...counts);
    const scores = scoresBy(
      podTopologySpread,
      podWithConstraints([soft(HOST, { maxSkew })]),
      nodes,
    );
    expect(Object.values(scores ?? {})).toEqual(expected);
  });

  it("counts a zone's pods even on nodes that are not candidates", () => {
    const nodes = [node("a", "1", 4), node("b", "1", 2), node("x", "2", 1)];
    const cluster = clusterOf([...nodes, node("y", "2", 3)]);
    const pod = podWithConstraints([soft(ZONE)]);
    expect(scoresBy(podTopologySpread, pod, nodes, cluster)).toEqual({ a: 75, b: 75, x: 100 });
  });

  it("sums zone and host scores, and gives less weight to a topology with fewer domains", () => {
    const nodes = [node("a", "1", 2), node("x", "2", 2)];
    const cluster = clusterOf([...nodes, node("b", "1", 1), node("y", "2", 4)]);
    const pod = podWithConstraints([soft(ZONE), soft(HOST)]);
    expect(scoresBy(podTopologySpread, pod, nodes, cluster)).toEqual({ a: 100, x: 63 });
  });

  it("counts pods separately for each constraint's label selector", () => {
    const nodes = [
      node("a", "1", 1),
      node("b", "1", 0, { others: many(1, { foo: "", bar: "" }) }),
      node("x", "2", 0),
      node("y", "2", 1, { others: many(1, { bar: "" }) }),
    ];
    const pod = podWithConstraints([soft(ZONE), soft(HOST, { labelSelector: hasBar })]);
    expect(scoresBy(podTopologySpread, pod, nodes)).toEqual({ a: 60, b: 20, x: 100, y: 60 });
  });

  it("gives a score of 0 to a node without the topology key", () => {
    const bare = nodeInfoOf(nodeOf("b"), many(2));
    const nodes = [node("a", undefined, 4), bare, node("x", undefined, 1)];
    const scores = scoresBy(podTopologySpread, podWithConstraints([soft(HOST)]), nodes);
    expect(scores).toEqual({ a: 16, b: 0, x: 100 });
  });

  it("spreads the pods of a service or replica set over hosts and zones by default", () => {
    const pod = podOf("p", { labels: { foo: "" } });
    const nodes = hosts(4, 3, 2, 1);
    const cluster = clusterOf(nodes);
    expect(scoresBy(podTopologySpread, pod, nodes, cluster)).toBeUndefined();
    cluster.selectors.setService({ metadata: { namespace: "default", name: "s" } }, { foo: "" });
    const expected = { a: 44, b: 66, c: 77, d: 100 };
    expect(scoresBy(podTopologySpread, pod, nodes, cluster)).toEqual(expected);
    cluster.selectors.setService({ metadata: { namespace: "default", name: "s" } }, undefined);
    const owner = { metadata: { namespace: "default", name: "rs" } };
    cluster.selectors.setController(REPLICA_SETS, owner, hasFoo);
    const reference = {
      apiVersion: "apps/v1",
      kind: "ReplicaSet",
      name: "rs",
      uid: "u",
      controller: true,
    };
    const owned = { ...pod, metadata: { ...pod.metadata, ownerReferences: [reference] } };
    expect(scoresBy(podTopologySpread, owned, nodes, cluster)).toEqual(expected);
    const own = podWithConstraints([hard(HOST, { maxSkew: 9 })]);
    expect(scoresBy(podTopologySpread, own, nodes, cluster)).toBeUndefined();
  });
});
