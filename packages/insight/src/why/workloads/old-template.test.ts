/** Tests pods from an outdated template: what they block, and how to remove them. */
import { DEPLOYMENTS, type KubeObject, PODS, STATEFUL_SETS } from "@sagong/api";
import { eventDetailsAnnotations } from "@sagong/api/extensions";
import type { Event, Pod } from "@sagong/api/gen/core-v1";
import { nodeOf, podOf } from "@sagong/scheduler/testing";
import { describe, expect, it } from "vitest";
import { type Answer, firstCause } from "../answer.ts";
import { explainFirstObject } from "../testing/why-of.ts";

const ownerMetadata = (kind: string, name: string) => ({
  ownerReferences: [{ apiVersion: "apps/v1", kind, name, uid: `uid-of-${name}`, controller: true }],
});
const workload = (kind: string, name: string, parts: object = {}): KubeObject => ({
  apiVersion: "apps/v1",
  kind,
  metadata: { name, namespace: "default", uid: `uid-of-${name}` },
  ...parts,
});
const revision = (number: number) => ({
  annotations: { "deployment.kubernetes.io/revision": `${number}` },
});
const NODE = {
  apiVersion: "v1",
  kind: "Node",
  ...nodeOf("a"),
  status: { conditions: [{ type: "Ready", status: "True" }] },
};

const CRASHED = {
  phase: "Running",
  containerStatuses: [
    {
      name: "main",
      image: "",
      imageID: "",
      ready: false,
      restartCount: 1,
      state: { waiting: { reason: "CrashLoopBackOff" } },
      lastState: { terminated: { exitCode: 1 } },
    },
  ],
};
const READY = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };

function pod(name: string, metadata: object, status: Pod["status"]): KubeObject {
  const one = podOf(name, { spec: { nodeName: "a" } });
  return {
    apiVersion: "v1",
    kind: "Pod",
    ...one,
    metadata: { ...one.metadata, ...metadata },
    status,
  } as KubeObject;
}

const taken = (pod: string, by: string, address = "0.0.0.0"): KubeObject =>
  ({
    apiVersion: "v1",
    kind: "Event",
    metadata: { annotations: eventDetailsAnnotations({ pod: by, address, port: "80" }) },
    involvedObject: { name: pod },
    reason: "PortConflict",
    message: `Container main ended because port 80 is taken by pod ${by}. Pods here share`,
  }) as Event as KubeObject;

const helpOf = ({ help = [], causes = [] }: Answer): readonly string[] => [
  ...help,
  ...causes.flatMap(helpOf),
];

describe("explainPod()", () => {
  const replicaSet = (name: string, number: number): KubeObject => {
    const set = workload("ReplicaSet", name, { spec: { replicas: 1 } });
    const metadata = {
      ...set.metadata,
      ...ownerMetadata("Deployment", "web"),
      ...revision(number),
    };
    return { ...set, metadata };
  };
  const web = workload("Deployment", "web", {
    spec: { replicas: 1 },
    status: { replicas: 2, updatedReplicas: 1, availableReplicas: 1 },
  });
  const deployment = { ...web, metadata: { ...web.metadata, ...revision(2) } };
  const fresh = pod("web-2-x", ownerMetadata("ReplicaSet", "web-2"), CRASHED);
  const rollout = [deployment, replicaSet("web-1", 1), replicaSet("web-2", 2), fresh, NODE];

  it("names the problem of the newest pods first, whatever the names of their sets", () => {
    const old = pod("web-1-x", ownerMetadata("ReplicaSet", "web-1"), CRASHED);
    const answer = explainFirstObject(DEPLOYMENTS, { objects: [...rollout, old] });
    expect(firstCause(answer).about).toBe("pod/web-2-x");
  });

  it("says how to remove an old pod that blocks its replacement's port", () => {
    const old = pod("web-1-x", ownerMetadata("ReplicaSet", "web-1"), READY);
    const event = taken("web-2-x", "default/web-1-x");
    expect(helpOf(explainFirstObject(DEPLOYMENTS, { objects: [...rollout, old, event] }))).toEqual([
      "so that the new pod gets port 80, which pod/web-1-x of the older template uses on all addresses (until then no pod answers): kubectl scale replicaset/web-1 -n default --replicas=0",
    ]);
  });

  it.each([
    [
      "a pod of its own template listens on all addresses",
      "default/web-2-y",
      "0.0.0.0",
      "let the program listen on $POD_IP (in a command: $(POD_IP)), and not on 0.0.0.0 or ::",
    ],
    [
      "another pod listens on its own address",
      "default/other",
      "127.64.0.9",
      "let the program listen on $POD_IP (in a command: $(POD_IP)), and not on 0.0.0.0 or ::",
    ],
    [
      "another pod listens on all addresses",
      "default/other",
      "::",
      "let pod/other listen on its own address, $POD_IP: it uses port 80 on the addresses of all pods",
    ],
    [
      "the port's previous holder is gone",
      "default/gone",
      "0.0.0.0",
      "wait for the next start: pod/gone, which had port 80, is gone",
    ],
  ])("says how to free the port when %s", (_, by, address, help) => {
    const others = [
      pod("web-2-y", ownerMetadata("ReplicaSet", "web-2"), READY),
      pod("other", {}, READY),
      taken("web-2-x", by, address),
    ];
    const objects = [fresh, ...rollout.filter((one) => one !== fresh), ...others];
    expect(explainFirstObject(PODS, { objects }).help).toEqual([help]);
  });

  it("names the workload whose template needs the corrected image", () => {
    const state = { waiting: { reason: "ImagePullBackOff", message: "not found" } };
    const containerStatuses = CRASHED.containerStatuses.map((one) => ({ ...one, state }));
    const status = { ...CRASHED, containerStatuses };
    const broken = pod("web-2-x", ownerMetadata("ReplicaSet", "web-2"), status);
    const objects = [broken, ...rollout.filter((one) => one !== fresh)];
    expect(explainFirstObject(PODS, { objects }).help?.at(-1)).toBe(
      "kubectl edit deployment/web -n default: the pod is created from its template",
    );
  });

  const database = (spec: object = {}): KubeObject =>
    workload("StatefulSet", "db", {
      spec: { replicas: 1, ...spec },
      status: { currentRevision: "db-1", updateRevision: "db-2" },
    });
  const first = (hash: string, name = "db-0"): KubeObject => {
    const labels = { "controller-revision-hash": hash };
    return pod(name, { labels, ...ownerMetadata("StatefulSet", "db") }, CRASHED);
  };
  const LOGS = "kubectl logs pod/db-0 -n default -c main, for the whole log";

  it("suggests deleting a broken StatefulSet pod after its template was fixed", () => {
    const answer = explainFirstObject(STATEFUL_SETS, {
      objects: [database(), first("db-1"), NODE],
    });
    expect(answer.causes?.[0]?.text).toBe(
      "keeps crashing: its container ended with exit code 1; restarted once; its template is older than that of statefulset/db, which does not replace it",
    );
    expect(helpOf(answer)).toEqual([
      "to get a pod of the new template: kubectl delete pod/db-0 -n default",
    ]);
  });

  it("suggests deleting all broken pods when there are several", () => {
    const pods = ["db-0", "db-1"].map((name) => first("db-1", name));
    const set = database({ replicas: 2 });
    expect(helpOf(explainFirstObject(STATEFUL_SETS, { objects: [set, ...pods, NODE] }))).toEqual([
      "to get a pod of the new template: kubectl delete pod/db-0 pod/db-1 -n default",
    ]);
  });

  it.each([
    ["it has the current template", database(), "db-2"],
    [
      "it is meant to keep the old template",
      database({ updateStrategy: { rollingUpdate: { partition: 1 } } }),
      "db-1",
    ],
    ["the update replaces it automatically", database({ podManagementPolicy: "Parallel" }), "db-1"],
  ])("suggests only checking the logs of a broken StatefulSet pod when %s", (_, set, hash) => {
    expect(
      helpOf(explainFirstObject(STATEFUL_SETS, { objects: [set, first(hash), NODE] })),
    ).toEqual([LOGS]);
  });

  it("suggests deleting an outdated, broken DaemonSet pod that blocks updates", () => {
    const set = workload("DaemonSet", "db", { spec: { updateStrategy: { type: "OnDelete" } } });
    const revisions = [1, 2].map((number): KubeObject => {
      const one = workload("ControllerRevision", `db-${number}`, { revision: number });
      const labels = { "controller-revision-hash": `db-${number}` };
      return { ...one, metadata: { ...one.metadata, labels, ...ownerMetadata("DaemonSet", "db") } };
    });
    const labels = { "controller-revision-hash": "db-1" };
    const old = pod("db-x", { labels, ...ownerMetadata("DaemonSet", "db") }, CRASHED);
    expect(explainFirstObject(PODS, { objects: [old, set, ...revisions, NODE] }).help).toEqual([
      "to get a pod of the new template: kubectl delete pod/db-x -n default",
    ]);
  });
});
