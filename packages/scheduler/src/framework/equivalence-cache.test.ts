import type { Stored } from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { seededRandom } from "@sagong/base";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { DEFAULT_PLUGINS as plugins } from "../plugins/default-plugins.ts";
import { nodeOf, podInfo, podOf, type PodOptions } from "../testing/cluster-objects.ts";
import { type Choice, chooseNode } from "./choose-node.ts";
import { ClusterCache } from "./cluster-cache.ts";

const ZONE = "zone";
const HOST = "kubernetes.io/hostname";
const web = { app: "web" };
const db = { app: "db" };
const requiredTerms = (topologyKey: string, matchLabels: typeof web) => ({
  requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, labelSelector: { matchLabels } }],
});
const spread = (topologyKey: string, whenUnsatisfiable: string, more = {}) => ({
  topologySpreadConstraints: [
    { topologyKey, whenUnsatisfiable, maxSkew: 1, labelSelector: { matchLabels: web }, ...more },
  ],
});

/** One pod for each kind of requirement that the plugins know. */
const KINDS: readonly PodOptions[] = [
  { requests: { cpu: "500m", memory: "1Gi" } },
  { requests: { cpu: "500m", memory: "1Gi" }, labels: web },
  { requests: { cpu: "3" }, labels: db },
  { requests: { cpu: "3" }, spec: { priority: 5 } },
  { requests: { cpu: "2" }, spec: { priority: 10 } },
  { spec: { nodeSelector: { [ZONE]: "a" } } },
  { spec: { tolerations: [{ key: "k", operator: "Exists" }] } },
  {
    spec: { containers: [{ name: "main", ports: [{ containerPort: 80, hostPort: 80 }] }] },
  },
  { labels: web, spec: { affinity: { podAffinity: requiredTerms(ZONE, web) } } },
  { labels: web, spec: { affinity: { podAntiAffinity: requiredTerms(HOST, web) } } },
  { labels: db, spec: { affinity: { podAntiAffinity: requiredTerms(ZONE, web) } } },
  { labels: web, spec: spread(ZONE, "DoNotSchedule") },
  { labels: web, spec: spread(HOST, "DoNotSchedule", { nodeTaintsPolicy: "Honor" }) },
  { labels: web, spec: spread(ZONE, "ScheduleAnyway") },
];
const NODES: readonly ((name: string) => Stored<Node>)[] = [
  (name) => nodeOf(name, { labels: { [ZONE]: "a", [HOST]: name } }),
  (name) => nodeOf(name, { labels: { [ZONE]: "b", [HOST]: name } }),
  (name) => nodeOf(name, { labels: { [HOST]: name } }),
  (name) => nodeOf(name, { labels: { [ZONE]: "b" }, spec: { unschedulable: true } }),
  (name) =>
    nodeOf(name, {
      labels: { [ZONE]: "a" },
      spec: { taints: [{ key: "k", effect: "NoSchedule" }] },
    }),
  (name) => nodeOf(name, { labels: { [ZONE]: "a" }, allocatable: { cpu: "1", pods: "3" } }),
];

const index = fc.nat({ max: 100 });
const step = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({ do: fc.constant("place" as const), which: index, at: index }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ do: fc.constant("remove" as const), which: index, at: index }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ do: fc.constant("node" as const), which: index, at: index }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ do: fc.constant("lose" as const), which: index, at: index }),
  },
);

/** The same cluster in a new cache, without any stored counts or verdicts. */
function rebuildCache(cache: ClusterCache, places: ReadonlyMap<string, readonly [Pod, string]>) {
  const fresh = new ClusterCache();
  fresh.setNamespace("default", {});
  for (const { node } of cache.nodes()) fresh.setNode(node.metadata.name ?? "", node);
  for (const [pod, nodeName] of places.values()) fresh.setPod(pod, nodeName);
  for (const { node } of cache.nodes())
    for (const one of cache.nominations.forNode(node.metadata.name ?? ""))
      fresh.nominations.set(one);
  return fresh;
}

/** The content of a decision without the node objects, which change later. */
function toComparable(choice: Choice): unknown {
  if (choice.kind === "node") return choice;
  const { message, refusedBy, examined, preemption } = choice;
  const victims = preemption?.kind === "evict" ? preemption.victims.map(({ key }) => key) : [];
  const nodeName = preemption?.kind === "evict" ? preemption.nodeName : undefined;
  return { message, refusedBy: refusedBy.map(({ name }) => name), examined, victims, nodeName };
}

describe("NodeMemory", () => {
  it("never changes a scheduling decision, after any sequence of changes (NM1)", async () => {
    const steps = fc.array(step, { minLength: 10, maxLength: 40 });
    await fc.assert(
      fc.property(steps, fc.nat(), (actions, seed) => {
        const cache = new ClusterCache();
        cache.setNamespace("default", {});
        for (let i = 0; i < 6; i++) cache.setNode(`n${i}`, NODES[i % 3]?.(`n${i}`));
        const places = new Map<string, readonly [Pod, string]>();
        const choose = (pod: Pod, cluster: ClusterCache, isKnown: boolean): Choice =>
          chooseNode(podInfo(pod), cluster, {
            plugins,
            random: seededRandom(seed),
            start: seed % 6,
            memory: isKnown ? cluster.memory : undefined,
          });
        const decisions: (readonly [fast: unknown, plain: unknown])[] = [];
        for (const [i, { do: action, which, at }] of actions.entries()) {
          const name = `n${at % 8}`;
          if (action === "node") cache.setNode(name, NODES[which % NODES.length]?.(name));
          else if (action === "lose") cache.setNode(name, undefined);
          else if (action === "remove") {
            const uid = [...places.keys()][which % Math.max(1, places.size)] ?? "";
            places.delete(uid);
            cache.removePod(uid);
            const [first] = cache.nominations.forNode(name);
            if (first) cache.nominations.delete(first.pod.key);
          } else {
            const pod = podOf(`p${i}`, KINDS[which % KINDS.length]);
            const choice = choose(pod, cache, true);
            decisions.push([
              toComparable(choice),
              toComparable(choose(pod, rebuildCache(cache, places), false)),
            ]);
            if (choice.kind === "none") {
              const { preemption } = choice;
              const victims: ReadonlySet<string> = new Set();
              if (preemption?.kind === "evict")
                cache.nominations.set({
                  pod: podInfo(pod),
                  nodeName: preemption.nodeName,
                  victims,
                });
              continue;
            }
            cache.setPod(pod, choice.nodeName);
            places.set(pod.metadata.uid ?? "", [pod, choice.nodeName]);
          }
        }
        expect(decisions.map(([fast]) => fast)).toEqual(decisions.map(([, plain]) => plain));
      }),
      { numRuns: 20 },
    );
  });

  it("rechecks only nodes that have changed", () => {
    const cache = new ClusterCache();
    for (let i = 0; i < 4; i++) cache.setNode(`n${i}`, nodeOf(`n${i}`));
    let asked = 0;
    const counting = {
      name: "Counting",
      helpedBy: [],
      sign: () => "",
      isLocal: true,
      filter: () => () => {
        asked++;
        return undefined;
      },
    };
    const own = {
      filters: [counting],
      scores: [],
      preemption: undefined,
      percentageOfNodesToScore: 0,
    };
    const place = (name: string): void => {
      const pod = podOf(name);
      const options = { plugins: own, random: seededRandom(1), start: 0, memory: cache.memory };
      const choice = chooseNode(podInfo(pod), cache, options);
      if (choice.kind === "node") cache.setPod(pod, choice.nodeName);
    };
    place("a");
    expect(asked).toBe(4);
    place("b");
    expect(asked).toBe(5);
    cache.setNode("n4", nodeOf("n4"));
    place("c");
    expect(asked).toBe(10);
  });
});
