import type { Pod } from "@sagong/api/gen/core-v1";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { nodeInfoOf, nodeOf, podOf } from "../testing/cluster-objects.ts";
import { ClusterCache } from "./cluster-cache.ts";
import { podKey } from "./pod-info.ts";

const NODES = ["a", "b", "c"];
const step = fc.oneof(
  fc.record({
    kind: fc.constant("pod" as const),
    name: fc.constantFrom("p", "q", "r", "s"),
    node: fc.constantFrom(...NODES),
    cpu: fc.integer({ min: 0, max: 500 }),
    app: fc.constantFrom("x", "y"),
  }),
  fc.record({ kind: fc.constant("remove" as const), name: fc.constantFrom("p", "q", "r", "s") }),
  fc.record({ kind: fc.constant("node" as const), name: fc.constantFrom(...NODES) }),
  fc.record({ kind: fc.constant("no node" as const), name: fc.constantFrom(...NODES) }),
);

function pod(name: string, generation: number, cpu: number, app = "x"): Pod {
  const made = podOf(name, { labels: { app }, requests: { cpu: `${cpu}m` } });
  return { ...made, metadata: { ...made.metadata, generation } };
}

describe("ClusterCache", () => {
  it("nodes() matches a full recount after any changes (CC1, CC2)", async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
        const cache = new ClusterCache();
        const nodes = new Set<string>();
        const places = new Map<string, { node: string; pod: Pod }>();
        let generation = 0;
        for (const one of steps) {
          if (one.kind === "pod") {
            // Every change of the spec increases the generation.
            const made = pod(one.name, ++generation, one.cpu, one.app);
            cache.setPod(made, one.node);
            places.set(one.name, { node: one.node, pod: made });
          } else if (one.kind === "remove") {
            cache.removePod(`uid-of-${one.name}`);
            places.delete(one.name);
          } else if (one.kind === "node") {
            cache.setNode(one.name, nodeOf(one.name));
            nodes.add(one.name);
          } else {
            cache.setNode(one.name, undefined);
            nodes.delete(one.name);
          }
        }
        const names = cache.nodes().map(({ node }) => node.metadata.name ?? "");
        expect(names.toSorted()).toEqual([...nodes].toSorted());
        for (const info of cache.nodes()) {
          const own = [...places.values()].filter(({ node }) => node === info.node.metadata.name);
          const fresh = nodeInfoOf(
            info.node,
            own.map((place) => place.pod),
          );
          expect(info.requested).toEqual(fresh.requested);
          expect(info.nonZeroRequested).toEqual(fresh.nonZeroRequested);
          expect(info.podCount).toBe(fresh.podCount);
        }
        const counted = [...cache.podClasses.all()].flatMap(({ labels, pods }) =>
          [...pods.byNode].map(([node, count]) => `${count} ${labels?.["app"]} on ${node}`),
        );
        const there = [...places.values()].map(
          (place) => `${place.pod.metadata.labels?.["app"]} on ${place.node}`,
        );
        const expected = [...new Set(there)].map(
          (text) => `${there.filter((one) => one === text).length} ${text}`,
        );
        expect(counted.toSorted()).toEqual(expected.toSorted());
      }),
    );
  });

  it("setPod() does not recompute a node's totals if only the pod's status changed", () => {
    const cache = new ClusterCache();
    cache.setNode("a", nodeOf("a"));
    const running = pod("p", 1, 250);
    cache.setPod(running, "a");
    const before = cache.nodes()[0]?.requested;
    cache.setPod({ ...running, status: { phase: "Running" } }, "a");
    expect(cache.nodes()[0]?.requested).toBe(before);
  });

  it("setPod() records a pod's start time even though the node's totals do not change", () => {
    const cache = new ClusterCache();
    cache.setNode("a", nodeOf("a"));
    const running = pod("p", 1, 250);
    cache.setPod(running, "a");
    const before = cache.nodes()[0]?.requested;
    cache.setPod({ ...running, status: { startTime: "2026-01-01T00:00:00Z" } }, "a");
    const [known] = [...(cache.nodes()[0]?.pods() ?? [])];
    expect(known?.pod.status?.startTime).toBe("2026-01-01T00:00:00Z");
    expect(cache.nodes()[0]?.requested).toBe(before);
  });

  it("setPod() detects a label change, although the generation is unchanged", () => {
    const cache = new ClusterCache();
    cache.setPod(pod("p", 1, 250, "x"), "a");
    cache.setPod(pod("p", 1, 250, "y"), "a");
    const apps = [...cache.podClasses.inNamespace("default")].map(({ labels }) => labels?.["app"]);
    expect(apps).toEqual(["y"]);
  });

  it("setPod() moves an assumed pod to the node that the API server reports", () => {
    const cache = new ClusterCache();
    for (const name of NODES) cache.setNode(name, nodeOf(name));
    const assumed = pod("p", 1, 250);
    cache.setPod(assumed, "a");
    cache.setPod(assumed, "b");
    expect(cache.nodes().map(({ podCount }) => podCount)).toEqual([0, 1, 0]);
  });

  it("setNode() finds pods that were seen before their node", () => {
    const cache = new ClusterCache();
    const early = pod("p", 1, 250);
    cache.setPod(early, "a");
    expect(cache.nodes()).toEqual([]);
    cache.setNode("a", nodeOf("a"));
    expect(cache.nodes()[0]?.podCount).toBe(1);
    expect(cache.hasPod(podKey(early))).toBe(true);
  });
});
