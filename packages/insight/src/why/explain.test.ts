import {
  CONFIG_MAPS,
  CRON_JOBS,
  DAEMON_SETS,
  DEPLOYMENTS,
  EVENTS,
  JOBS,
  type KubeObject,
  NAMESPACES,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  POD_DISRUPTION_BUDGETS,
  PODS,
  REPLICA_SETS,
  type Resource,
  SERVICES,
  STATEFUL_SETS,
} from "@sagong/api";
import { podOf } from "@sagong/scheduler/testing";
import { describe, expect, it } from "vitest";
import {
  CRASHING,
  NODE,
  READY,
  object,
  ownerMetadata,
  pod,
  sentencesOf,
} from "./testing/given-objects.ts";
import { explainFirstObject } from "./testing/why-of.ts";

const MIB = 2 ** 20;
const GIB = 2 ** 30;
const explainAsSentences = (
  resource: Resource,
  ...objects: readonly KubeObject[]
): readonly string[] =>
  sentencesOf(explainFirstObject(resource, { objects, resources: [CONFIG_MAPS, PODS] }));

describe("explain()", () => {
  it("follows a Deployment through its ReplicaSet to crashing pods, and groups them", () => {
    const deployment = object(DEPLOYMENTS, "web", {
      spec: { replicas: 2 },
      status: { replicas: 2, updatedReplicas: 2, availableReplicas: 0 },
    });
    const set = {
      apiVersion: "apps/v1",
      kind: "ReplicaSet",
      metadata: {
        name: "web-1",
        namespace: "default",
        uid: "uid-of-web-1",
        ...ownerMetadata("web"),
      },
      spec: { replicas: 2 },
    };
    expect(
      explainAsSentences(
        DEPLOYMENTS,
        deployment,
        set as KubeObject,
        pod("web-1-x", "web-1"),
        pod("web-1-y", "web-1"),
        NODE,
      ),
    ).toEqual([
      "deployment/web has 0 of 2 pods available",
      "replicaset/web-1 has 0 of 2 pods ready",
      "pod/web-1-x +1 keeps crashing: its container ended with exit code 1; restarted 2 times",
    ]);
  });

  it.each([
    ["a Deployment after a rollout", DEPLOYMENTS, { now: "new", before: "old" }],
    ["a smaller ReplicaSet", REPLICA_SETS, { now: "web", before: "web" }],
    ["a smaller StatefulSet", STATEFUL_SETS, { now: "web", before: "web" }],
  ])("ignores surplus terminating pods: %s", (_case, resource, owner) => {
    const workload = object(resource, "web", {
      spec: { replicas: 1 },
      status: { replicas: 1, updatedReplicas: 1, availableReplicas: 1 },
    });
    const sets = ["new", "old"].map((name) =>
      object(REPLICA_SETS, name, { metadata: ownerMetadata("web") }),
    );
    const old = pod("web-1", owner.before, READY);
    const gone = { deletionTimestamp: "2026-01-01T00:10:20Z", deletionGracePeriodSeconds: 30 };
    const ending = { ...old, metadata: { ...old.metadata, ...gone } };
    expect(
      explainAsSentences(resource, workload, ...sets, pod("web-0", owner.now, READY), ending, NODE),
    ).toEqual([`${resource.kind.toLowerCase()}/web has its pod ready`]);
  });

  it("names the quota that prevents a ReplicaSet from creating pods", () => {
    const set = object({ ...DEPLOYMENTS, resource: "replicasets", kind: "ReplicaSet" }, "web", {
      spec: { replicas: 1 },
    });
    const refusal = {
      apiVersion: "v1",
      kind: "Event",
      metadata: {},
      involvedObject: { name: "web" },
      reason: "FailedCreate",
      message: 'pods "web-1" is forbidden: exceeded quota: small, requested: pods=1',
    };
    const answer = explainFirstObject(
      { ...DEPLOYMENTS, resource: "replicasets" },
      { objects: [set, refusal as KubeObject] },
    );
    expect(answer.causes?.[0]?.help).toEqual([
      "set a higher limit in resourcequota/small, or use fewer and smaller pods",
    ]);
  });

  it("names the StatefulSet pod that blocks the next pod", () => {
    const set = object(STATEFUL_SETS, "db", { spec: { replicas: 3 }, status: {} });
    expect(explainAsSentences(STATEFUL_SETS, set, pod("db-0", "db"), NODE)[0]).toBe(
      "statefulset/db has 0 of 3 pods ready; 2 more wait for pod/db-0",
    );
  });

  it("names the label that keeps a DaemonSet from matching any node", () => {
    const spec = { template: { spec: { containers: [], nodeSelector: { gpu: "yes" } } } };
    const status = { desiredNumberScheduled: 0 };
    expect(
      explainAsSentences(DAEMON_SETS, object(DAEMON_SETS, "agent", { spec, status }), NODE),
    ).toEqual([
      "daemonset/agent has no pods: no node matches its template",
      "node/a has no label gpu=yes",
    ]);
  });

  it("shows the last pod of a Job that has failed", () => {
    const status = { conditions: [{ type: "Failed", status: "True", message: "too often" }] };
    const failed = { ...CRASHING, phase: "Failed" };
    expect(
      explainAsSentences(
        JOBS,
        object(JOBS, "import", { status }),
        pod("import-1", "import", failed),
        NODE,
      ),
    ).toEqual([
      "job/import has failed: too often",
      "pod/import-1 keeps crashing: its container ended with exit code 1; restarted 2 times",
    ]);
  });

  it("uses backoffLimitPerIndex if a Job has one", () => {
    const spec = { completions: 4, backoffLimit: 2_147_483_647, backoffLimitPerIndex: 1 };
    const failed = pod("import-2", "import", { ...CRASHING, phase: "Failed" });
    const explainJob = (status: object) =>
      explainFirstObject(JOBS, {
        objects: [object(JOBS, "import", { spec, status }), failed, NODE],
      });
    expect(explainJob({ succeeded: 3, failed: 1 })).toMatchObject({
      text: "is not done: 3 of 4 done, 1 pod failed where 1 may for each index",
      field: "spec.backoffLimitPerIndex",
    });
    const conditions = [{ type: "Failed", status: "True", reason: "FailedIndexes" }];
    expect(explainJob({ conditions }).field).toBe("spec.backoffLimitPerIndex");
  });

  it.each([
    [undefined, ["fix the problem of its pods, then delete the job and create it again"]],
    [
      "CronJob",
      [
        "fix the problem of its pods; to change the job, change spec.jobTemplate of cronjob/nightly: its next job is made of that",
        "to try it at once: kubectl create job nightly-again --from=cronjob/nightly -n default",
      ],
    ],
    [
      "Workflow",
      [
        "fix the problem of its pods; to change the job, change workflow/nightly, which has made it",
      ],
    ],
  ])("says how to fix a failed Job whose owner is a %s", (kind, help) => {
    const status = { conditions: [{ type: "Failed", status: "True", message: "too often" }] };
    const ownerReferences = [
      { apiVersion: "v1", kind, name: "nightly", uid: "uid-of-nightly", controller: true },
    ];
    const metadata = kind === undefined ? {} : { ownerReferences };
    const job = object(JOBS, "nightly-1", { metadata, status });
    expect(explainFirstObject(JOBS, { objects: [job] }).help).toEqual(help);
  });

  it("says how to resume a suspended Job, and how to fix a template that creates suspended Jobs", () => {
    const ownerReferences = [
      { apiVersion: "batch/v1", kind: "CronJob", name: "nightly", uid: "x", controller: true },
    ];
    const job = object(JOBS, "nightly-1", {
      metadata: { ownerReferences },
      spec: { suspend: true },
    });
    const cron = (suspend: boolean) =>
      object(CRON_JOBS, "nightly", { spec: { jobTemplate: { spec: { suspend } } } });
    const one = `kubectl patch job/nightly-1 -n default -p '{"spec":{"suspend":false}}'`;
    expect(explainFirstObject(JOBS, { objects: [job, cron(false)] }).help).toEqual([one]);
    expect(explainFirstObject(JOBS, { objects: [job, cron(true)] }).help).toEqual([
      one,
      `for the next ones: kubectl patch cronjob/nightly -n default -p '{"spec":{"jobTemplate":{"spec":{"suspend":false}}}}'`,
    ]);
  });

  it.each([
    [{ schedule: "0 3 * * *" }, "waits for its time: the next job starts in 170m"],
    [{ schedule: "0 3 * * *", suspend: true }, "is suspended: it creates no jobs"],
  ])("says when the CronJob %j creates its next job", (spec, text) => {
    expect(explainAsSentences(CRON_JOBS, object(CRON_JOBS, "nightly", { spec }))).toEqual([
      `cronjob/nightly ${text}`,
    ]);
  });

  it.each([
    [{ selector: { app: "webb" }, ports: [] }, "selects app=webb, but no pod has that"],
    [
      { selector: { app: "web" }, ports: [{ port: 80, targetPort: "http" }] },
      "sends port 80 to the port http, which no container of its pods defines",
    ],
    [{ selector: { app: "web" }, ports: [{ port: 80 }] }, "has 1 of 1 pod ready"],
    [{ ports: [] }, "has neither a selector nor manually configured addresses"],
  ])("explains why the Service %j has no working endpoints", (spec, text) => {
    expect(
      explainAsSentences(SERVICES, object(SERVICES, "shop", { spec }), pod("x", "y", READY)),
    ).toEqual([`service/shop ${text}`]);
  });

  it("traces a partly ready Service to the root cause", () => {
    const service = object(SERVICES, "shop", { spec: { selector: { app: "web" }, ports: [] } });
    const gone = pod("gone", "y");
    const leaving = {
      ...gone,
      metadata: { ...gone.metadata, deletionTimestamp: "2026-01-01T00:09:00Z" },
    };
    const over = pod("over", "y", { phase: "Succeeded" });
    const others = [pod("a", "y", READY), leaving, over, NODE];
    expect(explainAsSentences(SERVICES, service, ...others)).toEqual([
      "service/shop has 1 of 1 pod ready",
    ]);
    expect(explainAsSentences(SERVICES, service, pod("b", "y"), ...others)).toEqual([
      "service/shop has only 1 of 2 pods ready",
      "pod/b keeps crashing: its container ended with exit code 1; restarted 2 times",
    ]);
  });

  it("reports that a service's port is privileged, and how to allow it", () => {
    const service = object(SERVICES, "shop", {
      spec: { selector: { app: "web" }, ports: [{ port: 80 }] },
    });
    const message = `Cannot listen on 127.64.128.9:80/TCP: ports below 1024 need root; "sysctl -w net.ipv4.ip_unprivileged_port_start=80", as root, allows them for all users`;
    const told = { reason: "FailedToProxy", message, lastTimestamp: "2026-01-01T00:05:00Z" };
    const event = { ...object(EVENTS, "e"), involvedObject: { name: "shop" }, ...told };
    expect(
      explainFirstObject(SERVICES, { objects: [service, pod("x", "y", READY), event] }),
    ).toMatchObject({
      text: "has ready pods, but one of its addresses does not work",
      evidence: [`5m ago: ${message}`],
      help: ["connect from this machine: kubectl port-forward service/shop -n default 8080:80"],
    });
  });

  it("lists what remains in a stuck namespace, and its finalizers", () => {
    const gone = { deletionTimestamp: "2026-01-01T00:05:00Z" };
    const held = object(CONFIG_MAPS, "held", {
      metadata: { namespace: "old", finalizers: ["example.com/x"], ...gone },
    });
    expect(
      explainAsSentences(NAMESPACES, object(NAMESPACES, "old", { metadata: gone }), held),
    ).toEqual([
      "namespace/old was deleted 5m ago, but still has 1 object",
      "configmap/held was deleted 5m ago, but is blocked by the finalizer example.com/x, which the program that added it must remove",
    ]);
  });

  it("explains why a disruption budget allows no eviction", () => {
    const budget = object(POD_DISRUPTION_BUDGETS, "web", {
      spec: { minAvailable: 1, selector: { matchLabels: { app: "web" } } },
      status: { disruptionsAllowed: 0, currentHealthy: 1, desiredHealthy: 1, expectedPods: 1 },
    });
    expect(explainAsSentences(POD_DISRUPTION_BUDGETS, budget)).toEqual([
      "poddisruptionbudget/web allows no eviction: 1 of 1 healthy, 1 needed; a drain waits",
    ]);
  });

  it("lists the pods that still use a deleted claim", () => {
    const claim = object(PERSISTENT_VOLUME_CLAIMS, "disk", {
      metadata: {
        deletionTimestamp: "2026-01-01T00:05:00Z",
        finalizers: ["kubernetes.io/pvc-protection"],
      },
    });
    const user = podOf("web", {
      spec: { volumes: [{ name: "d", persistentVolumeClaim: { claimName: "disk" } }] },
    });
    expect(explainAsSentences(PERSISTENT_VOLUME_CLAIMS, claim, object(PODS, "web", user))).toEqual([
      "persistentvolumeclaim/disk was deleted, and will be removed when pod/web has ended",
    ]);
  });

  it("says how to keep the data of a deleted claim", () => {
    const metadata = {
      deletionTimestamp: "2026-01-01T00:05:00Z",
      finalizers: ["kubernetes.io/pvc-protection"],
    };
    const claim = object(PERSISTENT_VOLUME_CLAIMS, "disk", { metadata, spec: { volumeName: "v" } });
    const volume = object(PERSISTENT_VOLUMES, "v", {
      metadata: { namespace: undefined },
      spec: { persistentVolumeReclaimPolicy: "Delete" },
    });
    const user = podOf("web", {
      spec: { volumes: [{ name: "d", persistentVolumeClaim: { claimName: "disk" } }] },
    });
    const objects = [claim, volume, object(PODS, "web", user)];
    expect(explainFirstObject(PERSISTENT_VOLUME_CLAIMS, { objects }).help).toEqual([
      `to keep the data, first: kubectl patch persistentvolume/v -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`,
      "then, or if nobody needs the data: kubectl delete pod/web -n default",
    ]);
  });

  it("reports that a claim's volume no longer exists, and how to get one", () => {
    const claim = object(PERSISTENT_VOLUME_CLAIMS, "disk", { spec: { volumeName: "v" } });
    expect(explainFirstObject(PERSISTENT_VOLUME_CLAIMS, { objects: [claim] })).toMatchObject({
      text: "has no volume: persistentvolume/v, which it names, does not exist",
      help: [
        "if its storage still exists: sagong undo persistentvolume/v",
        "otherwise delete the claim, and create it again without spec.volumeName: it gets an empty volume",
      ],
    });
  });

  it("suggests a patch that removes one finalizer and keeps the other finalizers", () => {
    const metadata = {
      deletionTimestamp: "2026-01-01T00:05:00Z",
      finalizers: ["kubernetes.io/pvc-protection", "example.com/backup"],
    };
    const claim = object(PERSISTENT_VOLUME_CLAIMS, "disk", { metadata });
    expect(
      explainFirstObject(PERSISTENT_VOLUME_CLAIMS, { objects: [claim] }).help?.at(-1),
    ).toContain(`{"metadata":{"finalizers":["kubernetes.io/pvc-protection"]}}`);
  });

  it.each([
    [
      "DiskPressure",
      "has too little disk space: 50Mi of 10Gi free; below 100Mi it evicts pods",
      ["pod/b -n shop uses 6Gi", "pod/a -n shop uses 2Gi"],
      "free disk space on the machine: ",
    ],
    [
      "MemoryPressure",
      "had too little memory, but has enough again: 4Gi of 8Gi free",
      undefined,
      "wait: the condition ends some minutes later",
    ],
    [
      "PIDPressure",
      "has too little room for processes: 9 of 100 processes can still start; below 10 it evicts pods",
      [],
      "find the program that starts so many processes",
    ],
  ])(
    "reports the free resources of a node with %s, and the pods that use the most",
    (type, text, evidence, help) => {
      const conditions = [
        { type: "Ready", status: "True" },
        { type, status: "True", message: "kubelet has pressure" },
      ];
      const signals = {
        "nodefs.available": { available: 50 * MIB, capacity: 10 * GIB, threshold: 100 * MIB },
        "nodefs.inodesFree": { available: 5_000, capacity: 10_000, threshold: 1_000 },
        "memory.available": { available: 4 * GIB, capacity: 8 * GIB, threshold: 100 * MIB },
        "pid.available": { available: 9, capacity: 100, threshold: 10 },
      };
      const use = { namespace: "shop", memoryBytes: 0 };
      const pods = [
        { ...use, name: "a", diskBytes: 2 * GIB },
        { ...use, name: "b", diskBytes: 6 * GIB },
        { ...use, name: "c", diskBytes: 0 },
      ];
      const full = { ...NODE, status: { conditions } };
      const answer = explainFirstObject(NODES, { objects: [full], room: { signals, pods } });
      expect(answer.text).toBe(text);
      expect(answer.evidence).toEqual(evidence);
      expect(answer.help?.[0]).toContain(help);
      expect(explainFirstObject(NODES, { objects: [full] }).text).toContain(
        ": kubelet has pressure",
      );
    },
  );

  it("reports a node's cordon and taint together", () => {
    const spec = { unschedulable: true, taints: [{ key: "x", effect: "NoSchedule" }] };
    expect(explainAsSentences(NODES, { ...NODE, spec } as KubeObject)).toEqual([
      "node/a is cordoned: it keeps its pods and accepts no new ones",
      "node/a accepts only pods that tolerate x:NoSchedule",
    ]);
  });

  it("does not report the taint of a simulated node", () => {
    const spec = { taints: [{ key: "sagong.dev/simulated", value: "true", effect: "NoSchedule" }] };
    expect(explainAsSentences(NODES, { ...NODE, spec } as KubeObject)).toEqual(
      explainAsSentences(NODES, NODE),
    );
  });

  it("follows an unhealthy custom object to the objects that it owns", () => {
    const site = {
      group: "example.com",
      version: "v1",
      resource: "sites",
      kind: "Site",
      namespaced: true,
    };
    const status = { conditions: [{ type: "Ready", status: "False", message: "0 pods answer" }] };
    const failed = { status: { phase: "Failed" } };
    const pods = [
      object(PODS, "web", { metadata: ownerMetadata("docs"), ...failed }),
      object(PODS, "other", failed),
    ];
    const answer = explainFirstObject(site, {
      objects: [object(site, "docs", { status }), ...pods],
    });
    expect(answer.text).toBe("reports Ready=False: 0 pods answer");
    expect(answer.causes?.map(({ about }) => about)).toEqual(["pod/web"]);
  });

  it("reports the conditions of a custom object", () => {
    const status = { conditions: [{ type: "Ready", status: "False", message: "no quorum" }] };
    const raft = {
      group: "example.com",
      version: "v1",
      resource: "rafts",
      kind: "Raft",
      namespaced: true,
    };
    expect(explainAsSentences(raft, object(raft, "r", { status }))).toEqual([
      "raft/r reports Ready=False: no quorum",
    ]);
  });
});
