/** Everyday states of a cluster are no incidents, and a survey of them is cheap. */
import {
  CRON_JOBS,
  DAEMON_SETS,
  DEPLOYMENTS,
  INGRESS_CLASSES,
  INGRESSES,
  JOBS,
  type KubeObject,
  NAMESPACES,
  PODS,
  REPLICA_SETS,
  STATEFUL_SETS,
} from "@sagong/api";
import { expect, it } from "vitest";
import { explainAll } from "../why/explain-all.ts";
import type { Reply } from "../why/questions.ts";
import { CRASHING, NODE, object, READY } from "../why/testing/given-objects.ts";
import { service, shop, type ShopChanges, workload } from "../why/testing/given-shop.ts";
import { explainFirstObject, judgeCluster, NOW } from "../why/testing/why-of.ts";
import { groupIncidents } from "./incidents.ts";
import { stateOf } from "./object-state.ts";

const ago = (seconds: number): string => new Date(Date.parse(NOW) - seconds * 1_000).toISOString();
const WEEK = 7 * 86_400;

function survey(changes: ShopChanges) {
  const replies = new Map<string, Reply>();
  const { result: answers, unchecked } = judgeCluster(
    shop(changes),
    (facts) => facts.trackUnchecked(() => explainAll(facts, undefined)),
    replies,
  );
  const incidents = groupIncidents(answers).map(({ cause }) => `${cause.about} ${cause.text}`);
  const problems = answers.filter(({ isWell }) => !isWell).map(({ about }) => about);
  return { answers, incidents, problems, unchecked, questions: [...replies.keys()] };
}

function podOf(owner: string, name: string, status: object, metadata: object = {}): KubeObject {
  const ownerReferences = [{ kind: "ReplicaSet", uid: `uid-of-${owner}`, controller: true }];
  return object(PODS, name, {
    metadata: { ownerReferences, creationTimestamp: ago(5), ...metadata },
    spec: {
      nodeName: "a",
      containers: [{ name: "main", readinessProbe: { tcpSocket: { port: 80 } } }],
    },
    status,
  });
}

const EVICTED = { phase: "Failed", reason: "Evicted" };
const OLD = { creationTimestamp: ago(WEEK) };
const CORDONED = { ...NODE, spec: { unschedulable: true } };
const TAINT = { key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" };
const cronJob = (spec: object, status: object = {}) =>
  object(CRON_JOBS, "c", { spec: { schedule: "*/5 * * * *", jobTemplate: {}, ...spec }, status });
const failedJob = (seconds: number) =>
  object(JOBS, "j", {
    status: { conditions: [{ type: "Failed", status: "True", lastTransitionTime: ago(seconds) }] },
  });
const foreignIngress = (spec: object, status: object = {}) => [
  object(INGRESS_CLASSES, "other", { spec: { controller: "example.com/proxy" } }),
  object(INGRESSES, "i", { spec, status }),
];
const rollout = (...pods: readonly KubeObject[]) => [
  object(DEPLOYMENTS, "web", { status: { replicas: 2, updatedReplicas: 1, availableReplicas: 1 } }),
  object(REPLICA_SETS, "web-2", {
    metadata: { ownerReferences: [{ kind: "Deployment", uid: "uid-of-web", controller: true }] },
    spec: { replicas: Math.max(1, pods.length) },
  }),
  ...pods,
];
const runningFor = (seconds: number) => ({
  phase: "Running",
  containerStatuses: [
    { name: "main", restartCount: 0, state: { running: { startedAt: ago(seconds) } } },
  ],
});

it.each<[string, readonly KubeObject[]]>([
  ["a cordoned node", [CORDONED]],
  ["a tainted node", [{ ...NODE, spec: { taints: [TAINT] } } as KubeObject]],
  ["an evicted pod that was replaced", [podOf("web-1", "old", EVICTED, OLD)]],
  ["a single pod that failed last week", [object(PODS, "p", { metadata: OLD, status: EVICTED })]],
  ["a job that failed last week", [failedJob(WEEK)]],
  ["a suspended job", [object(JOBS, "j", { spec: { suspend: true } })]],
  [
    "a job whose second try runs",
    [
      object(JOBS, "j", { status: { active: 1, failed: 1 } }),
      podOf("j", "j-1", EVICTED, OLD),
      podOf("j", "j-2", READY),
    ],
  ],
  ["a suspended cron job", [cronJob({ suspend: true })]],
  [
    "a job that runs a little longer than its period",
    [
      cronJob(
        { concurrencyPolicy: "Forbid" },
        { active: [{ name: "c-1" }], lastScheduleTime: ago(600) },
      ),
    ],
  ],
  ["a daemon set for other nodes", [object(DAEMON_SETS, "d")]],
  [
    "an ingress whose controller publishes no address",
    foreignIngress({ ingressClassName: "other" }),
  ],
  [
    "a served ingress without a class",
    foreignIngress({}, { loadBalancer: { ingress: [{ ip: "192.0.2.2" }] } }),
  ],
  [
    "an optional port of a service",
    [
      service("web", 80, {
        ports: [
          { port: 80, targetPort: 8080 },
          { port: 9090, targetPort: "metrics" },
        ],
      }),
    ],
  ],
])("finds no problem in %s", (_, objects) => {
  expect(survey({ objects }).problems).toEqual([]);
});

it.each<[string, readonly KubeObject[]]>([
  ["a rollout whose first pod is not created yet", rollout()],
  ["a new pod that needs a minute to get ready", rollout(podOf("web-2", "new", runningFor(60)))],
  ["a stateful set between two pods", [object(STATEFUL_SETS, "s")]],
  [
    "a daemon set between two pods",
    [object(DAEMON_SETS, "d", { status: { desiredNumberScheduled: 1 } })],
  ],
  [
    "a pod that is killed after its grace period",
    [object(PODS, "p", { metadata: { deletionTimestamp: ago(2) }, spec: { nodeName: "a" } })],
  ],
  [
    "a namespace that was just deleted",
    [object(NAMESPACES, "n", { metadata: { deletionTimestamp: ago(2) } })],
  ],
])("calls %s progressing", (_, objects) => {
  const { incidents, problems } = survey({ objects });
  expect(incidents).toEqual([]);
  expect(problems).toHaveLength(1);
});

it.each<[string, readonly KubeObject[]]>([
  ["job/j has failed", [failedJob(60)]],
  ["does not pass its readiness probe", rollout(podOf("web-2", "new", runningFor(600)))],
  ["pod/new has failed (Evicted)", rollout(podOf("web-2", "new", EVICTED))],
  ["node/a is not ready", [{ ...NODE, spec: { taints: [TAINT] }, status: {} } as KubeObject]],
])("still has the incident: %s", (text, objects) => {
  expect(survey({ objects }).incidents).toEqual([expect.stringContaining(text)]);
});

it("keeps the state of a suspended object, although why names the suspension", () => {
  const suspended = cronJob({ suspend: true });
  const answer = explainFirstObject(CRON_JOBS, { objects: [suspended] });
  expect([answer.isWell, stateOf(suspended, answer)]).toEqual([false, "suspended"]);
});

it("names an object whose rule throws as unchecked, and explains the others", () => {
  const odd = object(JOBS, "odd", { status: { conditions: "none" } });
  const { unchecked, incidents } = survey({ objects: [odd, failedJob(60)] });
  expect(unchecked).toEqual([expect.stringContaining("job/odd -n default: ")]);
  expect(incidents).toHaveLength(1);
});

it("reads one log for all pods that crash alike, and only the secrets in use", () => {
  const pods = Array.from({ length: 10 }, (_, i) => podOf("web-2", `new-${i}`, CRASHING));
  const { answers, questions } = survey({ objects: rollout(...pods) });
  expect(groupIncidents(answers)[0]?.cause.alike).toHaveLength(9);
  expect(questions.filter((one) => one.startsWith("log of"))).toHaveLength(1);
  expect(questions.filter((one) => one.startsWith("secrets"))).toEqual(["secrets default/tls"]);
});

it("says for how many pods it has not asked the nodes", () => {
  const apps = Array.from({ length: 101 }, (_, i) => [
    ...workload(`app${i}`, {}),
    service(`app${i}`, 80),
  ]);
  expect(survey({ objects: apps.flat() }).unchecked).toEqual([
    expect.stringContaining("the open ports of 3 more pods"),
  ]);
});
