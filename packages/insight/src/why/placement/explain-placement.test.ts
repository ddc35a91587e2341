import { PODS } from "@sagong/api";
import type { Node, PodSpec } from "@sagong/api/gen/core-v1";
import { DEFAULT_PLUGINS } from "@sagong/scheduler/plugins";
import { nodeOf, type NodeOptions, podOf } from "@sagong/scheduler/testing";
import { describe, expect, it } from "vitest";
import { explainFirstObject, explainGivenPod } from "../testing/why-of.ts";

const node = (name: string, parts: NodeOptions = {}): Node => ({
  apiVersion: "v1",
  kind: "Node",
  ...nodeOf(name, { labels: { "kubernetes.io/hostname": name }, ...parts }),
});
const onNode = (name: string, nodeName: string, spec: Partial<PodSpec> = {}) =>
  podOf(name, { labels: { app: name }, spec: { nodeName, ...spec } });
const objectOf = (kind: string) => ({ apiVersion: "v1", kind });
const apartFrom = (app: string) => ({
  podAntiAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: [
      { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app } } },
    ],
  },
});

describe("explainPlacement()", () => {
  it("reports how much capacity the best-fitting node lacks, and suggests a fix", () => {
    const pod = podOf("web", { requests: { cpu: "4500m" } });
    const full = onNode("other", "a", {
      containers: [{ name: "c", resources: { requests: { cpu: "1" } } }],
    });
    const answer = explainGivenPod([pod, node("a"), node("b"), full]);
    expect(answer.causes).toEqual([
      {
        about: "node/b",
        alike: ["node/a"],
        isWell: false,
        text: "does not have enough cpu: 4500m requested, 4 of 4 free",
        field: "spec.containers[0].resources.requests.cpu",
      },
    ]);
    expect(answer.help).toEqual([
      "add a node with 500m more cpu than b has free, or let the pod request less",
    ]);
  });

  it("names the lost machine that holds a volume's files, and suggests a fix", () => {
    const meta = { namespace: "shop", name: "data" };
    const claim = {
      ...objectOf("PersistentVolumeClaim"),
      metadata: { ...meta, annotations: { "pv.kubernetes.io/bind-completed": "yes" } },
      spec: { volumeName: "v" },
      status: { phase: "Bound" },
    };
    const matchFields = [{ key: "metadata.name", operator: "In", values: ["a"] }];
    const spec = {
      local: { path: "/data/v" },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchFields }] } },
    };
    const volume = { ...objectOf("PersistentVolume"), metadata: { name: "v" }, spec };
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
    const { metadata, ...others } = podOf("db", { spec: { volumes } });
    const pod = { ...others, metadata: { ...metadata, namespace: "shop" } };
    expect(explainGivenPod([pod, node("b"), claim, volume]).causes?.at(-1)).toMatchObject({
      about: "persistentvolumeclaim/data",
      text: "has its files on the machine a, which is no longer part of the cluster",
      help: [
        "keep the files, let a machine with the name a join, and copy them to /data/v on it",
        `if the files are lost, begin with an empty volume: kubectl patch persistentvolume/v -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}' && kubectl delete pvc data -n shop --wait=false; kubectl delete pod db -n shop`,
      ],
    });
    const there = explainGivenPod([
      pod,
      node("a", { spec: { unschedulable: true } }),
      claim,
      volume,
    ]);
    expect(JSON.stringify(there)).not.toContain("no longer part");
  });

  it.each([
    [
      "a cordon",
      { spec: { unschedulable: true } },
      {},
      "is cordoned",
      "when the work on a is done: kubectl uncordon a",
    ],
    [
      "a taint",
      { spec: { taints: [{ key: "x", value: "y", effect: "NoSchedule" }] } },
      {},
      "has the taint x=y:NoSchedule, which the pod does not tolerate",
      "add a toleration of x=y:NoSchedule in the pod if it belongs there; if a is for all pods: kubectl taint nodes a x:NoSchedule-",
    ],
    [
      "a program's taint",
      { spec: { taints: [{ key: "cni.example.com/agent-not-ready", effect: "NoExecute" }] } },
      {},
      "has the taint cni.example.com/agent-not-ready:NoExecute, which the pod does not tolerate",
      "wait until the program behind cni.example.com removes the taint of a",
    ],
    [
      "a label",
      { labels: { disk: "hdd", zone: "1" } },
      { nodeSelector: { zone: "1", disk: "ssd" } },
      "has disk=hdd, not disk=ssd",
      "use hdd in spec.nodeSelector.disk, or start a node with disk=ssd",
    ],
    [
      "a missing label",
      {},
      { nodeSelector: { disk: "ssd" } },
      "has no label disk=ssd",
      "if disk=ssd is true of a: kubectl label node a disk=ssd",
    ],
    [
      "a node's name",
      { labels: { "kubernetes.io/hostname": "a" } },
      { nodeSelector: { "kubernetes.io/hostname": "node-9" } },
      "has kubernetes.io/hostname=a, not kubernetes.io/hostname=node-9",
      "use a in spec.nodeSelector.kubernetes.io/hostname, or start a node with kubernetes.io/hostname=node-9",
    ],
    [
      "a property of the machine",
      {},
      { nodeSelector: { "node.kubernetes.io/instance-type": "big" } },
      "has no label node.kubernetes.io/instance-type=big",
      "start a node with node.kubernetes.io/instance-type=big",
    ],
  ])("reports %s that blocks the pod, and suggests a safe fix", (_, parts, spec, text, help) => {
    const answer = explainGivenPod([podOf("web", { spec }), node("a", parts)]);
    expect(answer.causes?.map((cause) => cause.text)).toEqual([text]);
    expect(answer.help).toEqual([help]);
  });

  it("suggests a toleration in the template if a workload owns the pod", () => {
    const pod = podOf("web");
    const ownerReferences = [
      { apiVersion: "apps/v1", kind: "ReplicaSet", name: "web", uid: "x", controller: true },
    ];
    const owned = { ...pod, metadata: { ...pod.metadata, ownerReferences } };
    const tainted = node("a", { spec: { taints: [{ key: "x", effect: "NoSchedule" }] } });
    expect(explainGivenPod([owned, tainted]).help).toEqual([
      "add a toleration of x:NoSchedule in the template that the pod is made of if it belongs there; if a is for all pods: kubectl taint nodes a x:NoSchedule-",
    ]);
  });

  it("uses the pod's scheduler profile, and reports an unknown profile", () => {
    const spec = { schedulerName: "carefree" };
    const objects = [podOf("web", { spec }), node("a", { spec: { unschedulable: true } })];
    const typed = objects.map((object) => ({ apiVersion: "v1", kind: "Pod", ...object }));
    const filters = DEFAULT_PLUGINS.filters.filter(({ name }) => name !== "NodeUnschedulable");
    const carefree = { ...DEFAULT_PLUGINS, filters };
    const known = explainFirstObject(PODS, {
      objects: typed,
      profiles: new Map([["carefree", carefree]]),
    });
    expect(known.text).toContain("waits for the scheduler: a would accept it");
    expect(known.evidence).toBeUndefined();
    for (const profiles of [undefined, new Map([["default-scheduler", carefree]])]) {
      const unknown = explainFirstObject(PODS, { objects: typed, profiles });
      expect(unknown.causes?.map(({ text }) => text)).toEqual(["is cordoned"]);
      expect(unknown.evidence).toEqual([
        "based on Kubernetes' default rules, because the rules of carefree are not known",
      ]);
    }
  });

  it("reports only the affinity term that blocks the pod", () => {
    const [first] = apartFrom("x").podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution;
    const [second] = apartFrom("y").podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution;
    const terms = [first, second].filter((term) => term !== undefined);
    const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } };
    const answer = explainGivenPod([
      podOf("web", { spec: { affinity } }),
      node("a"),
      onNode("y", "a"),
    ]);
    expect(answer.causes?.map(({ field }) => field)).toEqual([
      "spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[1]",
    ]);
  });

  it("names the pod whose anti-affinity blocks the pending pod", () => {
    const jealous = onNode("old", "a", { affinity: apartFrom("web") });
    const answer = explainGivenPod([podOf("web", { labels: { app: "web" } }), node("a"), jealous]);
    expect(answer.causes?.[0]?.text).toBe("is excluded by the anti-affinity of pod/old");
  });

  it("reports that a preempting pod waits for lower-priority pods to terminate", () => {
    const pod = { ...podOf("web"), status: { nominatedNodeName: "a" } };
    expect(explainGivenPod([pod, node("a")]).text).toBe(
      "waits for pods of lower priority to leave node/a",
    );
  });

  it("reports that a node fits if the pod is pending only because no scheduler runs", () => {
    expect(explainGivenPod([podOf("web"), node("a")]).text).toBe(
      "waits for the scheduler: a would accept it, but default-scheduler has not assigned it yet",
    );
  });
});
