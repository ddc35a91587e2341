import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { asStored } from "@sagong/api/testing";
import { describe, expect, it } from "vitest";
import type { ClusterChange } from "../framework/cluster-event.ts";
import { DEFAULT_PLUGINS } from "../plugins/default-plugins.ts";
import { nodeInfoOf, nodeOf, podInfo, podOf, type PodOptions } from "../testing/cluster-objects.ts";
import { type RefusingPlugin, UnschedulablePods } from "./unschedulable-pods.ts";

const HOST = "kubernetes.io/hostname";
const web = { app: "web" };
const requiredTerms = (matchLabels: Readonly<Record<string, string>>) => ({
  requiredDuringSchedulingIgnoredDuringExecution: [
    { topologyKey: HOST, labelSelector: { matchLabels } },
  ],
});
const taint = { key: "k", effect: "NoSchedule" };
const hostPort = (port: number): PodOptions => ({
  spec: { containers: [{ name: "main", ports: [{ containerPort: 80, hostPort: port }] }] },
});
const small = { allocatable: { cpu: "1", memory: "1Gi", pods: "10" } };

const nodeAdded = (parts?: Parameters<typeof nodeOf>[1]): ClusterChange => ({
  event: "node-added",
  node: nodeInfoOf(nodeOf("n", parts)),
});
const nodeChanged = (
  event: ClusterChange["event"],
  now: Parameters<typeof nodeOf>[1],
  before: Parameters<typeof nodeOf>[1],
): ClusterChange => ({
  event,
  node: nodeInfoOf(nodeOf("n", now)),
  nodeBefore: nodeOf("n", before) as Node,
});
const podChange = (event: ClusterChange["event"], parts: PodOptions, node = {}): ClusterChange => ({
  event,
  pod: podInfo(podOf("other", parts)),
  node: nodeInfoOf(nodeOf("n", node)),
  namespaceLabels: () => ({}),
});

function staysUnschedulable(plugin: string, pod: Pod, change: ClusterChange): boolean {
  const found = DEFAULT_PLUGINS.filters.find(({ name }) => name === plugin);
  if (!found) throw new Error(`There is no ${plugin}`);
  const waiting = new UnschedulablePods();
  waiting.add(podInfo(pod), [found]);
  return waiting.podsToRetry(change).length === 0;
}

/** Each case has the plugin, the refused pod, a change that helps, and one that does not. */
const CASES: readonly (readonly [string, PodOptions, ClusterChange, ClusterChange])[] = [
  ["NodeUnschedulable", {}, nodeAdded(), nodeAdded({ spec: { unschedulable: true } })],
  [
    "NodeName",
    { spec: { nodeName: "n" } },
    nodeAdded(),
    { event: "node-added", node: nodeInfoOf(nodeOf("m")) },
  ],
  ["TaintToleration", {}, nodeAdded(), nodeAdded({ spec: { taints: [taint] } })],
  [
    "TaintToleration",
    {},
    nodeChanged("node-taints", {}, { spec: { taints: [taint] } }),
    nodeChanged("node-taints", { spec: { taints: [taint] } }, {}),
  ],
  [
    "NodeAffinity",
    { spec: { nodeSelector: { disk: "fast" } } },
    nodeChanged("node-labels", { labels: { disk: "fast" } }, {}),
    nodeChanged("node-labels", { labels: { disk: "slow" } }, {}),
  ],
  [
    "NodePorts",
    hostPort(80),
    podChange("pod-removed", hostPort(80)),
    podChange("pod-removed", hostPort(81)),
  ],
  [
    "NodeResourcesFit",
    { requests: { cpu: "2" } },
    podChange("pod-removed", {}),
    podChange("pod-removed", {}, small),
  ],
  [
    "NodeResourcesFit",
    { requests: { cpu: "3" } },
    {
      ...podChange("pod-removed", {}),
      waiting: () => [podInfo(podOf("w", { requests: { cpu: "1" } }))],
    },
    {
      ...podChange("pod-removed", {}),
      waiting: () => [podInfo(podOf("w", { requests: { cpu: "2" } }))],
    },
  ],
  [
    "NodeResourcesFit",
    { requests: { cpu: "2" } },
    nodeChanged("node-allocatable", {}, small),
    nodeChanged("node-allocatable", {}, {}),
  ],
  [
    "InterPodAffinity",
    { spec: { affinity: { podAffinity: requiredTerms(web) } } },
    podChange("pod-added", { labels: web }),
    podChange("pod-added", { labels: { app: "db" } }),
  ],
  [
    "InterPodAffinity",
    { spec: { affinity: { podAntiAffinity: requiredTerms(web) } } },
    podChange("pod-removed", { labels: web }),
    podChange("pod-removed", { labels: { app: "db" } }),
  ],
  [
    "PodTopologySpread",
    {
      spec: {
        topologySpreadConstraints: [
          {
            topologyKey: HOST,
            maxSkew: 1,
            whenUnsatisfiable: "DoNotSchedule",
            labelSelector: { matchLabels: web },
          },
        ],
      },
    },
    podChange("pod-removed", { labels: web }),
    podChange("pod-removed", { labels: { app: "db" } }),
  ],
  [
    "VolumeBinding",
    { spec: { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] } },
    {
      event: "storage-changed",
      claim: asStored({ metadata: { namespace: "default", name: "data" } }),
    },
    {
      event: "storage-changed",
      claim: asStored({ metadata: { namespace: "default", name: "logs" } }),
    },
  ],
];

describe("UnschedulablePods", () => {
  it.each(CASES)(
    "a pod rejected by %s is requeued only by relevant events",
    (plugin, parts, good, bad) => {
      const pod = podOf("p", parts);
      expect(staysUnschedulable(plugin, pod, good)).toBe(false);
      expect(staysUnschedulable(plugin, pod, bad)).toBe(true);
    },
  );

  it("asks a plugin once for a thousand equivalent pods, and never for an unrelated event", () => {
    let asked = 0;
    const refuser: RefusingPlugin = {
      name: "Test",
      helpedBy: ["pod-removed"],
      sign: () => "",
      helps: () => {
        asked++;
        return false;
      },
    };
    const waiting = new UnschedulablePods();
    for (let i = 0; i < 1_000; i++) waiting.add(podInfo(podOf(`p${i}`)), [refuser]);
    expect(waiting.podsToRetry({ event: "pod-added" })).toEqual([]);
    expect(asked).toBe(0);
    expect(waiting.podsToRetry({ event: "pod-removed" })).toEqual([]);
    expect(asked).toBe(1);
  });

  it("returns the 150,000 waiting pods of the largest cluster", () => {
    const waiting = new UnschedulablePods();
    const refusers: RefusingPlugin[] = [{ name: "Test", helpedBy: ["node-added"], sign: () => "" }];
    const pod = podInfo(podOf("a"));
    for (let i = 0; i < 150_000; i++) waiting.add({ ...pod, key: String(i) }, refusers);
    expect(waiting.podsToRetry({ event: "node-added" })).toHaveLength(150_000);
  });

  it("returns all equivalent pods that an event helps, except deleted pods", () => {
    const waiting = new UnschedulablePods();
    const refuser: RefusingPlugin = { name: "Test", helpedBy: ["node-added"], sign: () => "" };
    for (const name of ["a", "b", "c"]) waiting.add(podInfo(podOf(name)), [refuser]);
    waiting.delete("uid-of-b");
    expect(waiting.podsToRetry({ event: "node-added" })).toEqual(["uid-of-a", "uid-of-c"]);
    for (const key of waiting.keys()) waiting.delete(key);
    expect(waiting.podsToRetry({ event: "node-added" })).toEqual([]);
  });
});
