import {
  CRON_JOBS,
  DEPLOYMENTS,
  HORIZONTAL_POD_AUTOSCALERS,
  type KubeObject,
  NAMESPACES,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  POD_DISRUPTION_BUDGETS,
  PODS,
  REPLICA_SETS,
  type Resource,
  ROLE_BINDINGS,
  SECRETS,
  SERVICES,
  STATEFUL_SETS,
  type Stored,
  EVENTS,
} from "@sagong/api";
import { describe, expect, it } from "vitest";
import { WEBHOOK_CONFIGURATIONS } from "../references/webhook-resources.ts";
import { allHelp, type Answer, firstCause } from "./answer.ts";
import { explain } from "./explain.ts";
import { explainAll } from "./explain-all.ts";
import type { Reply } from "./questions.ts";
import { object, READY, sentencesOf } from "./testing/given-objects.ts";
import {
  configMap,
  DB_SPEC,
  pastChange,
  policy,
  service,
  shop,
  type ShopChanges,
  WEB_SPEC,
  workload,
} from "./testing/given-shop.ts";
import { judgeCluster } from "./testing/why-of.ts";

function problemsOf(changes: ShopChanges): readonly Answer[] {
  return judgeCluster(shop(changes), (facts) => explainAll(facts, undefined)).filter(
    ({ isWell }) => !isWell,
  );
}

function explainNamed(resource: Resource, name: string, changes: ShopChanges): Answer {
  const cluster = shop(changes);
  const found = cluster.objects.find(
    ({ kind, metadata }) => kind === resource.kind && metadata.name === name,
  );
  return judgeCluster(cluster, (facts) => explain(facts, resource, found as Stored));
}

const adding = (...objects: readonly KubeObject[]): ShopChanges => ({ objects });
const webWith = (spec: object): ShopChanges => adding(...workload("web", spec));
const variable = (name: string, value: string): ShopChanges => adding(configMap({ [name]: value }));
const autoscaler = (name: string, conditions: readonly object[]) =>
  object(HORIZONTAL_POD_AUTOSCALERS, "h", {
    spec: { scaleTargetRef: { kind: "Deployment", name } },
    status: { conditions },
  });
const budget = (app: string, status: object) =>
  object(POD_DISRUPTION_BUDGETS, "b", { spec: { selector: { matchLabels: { app } } }, status });
const cronJob = (spec: object, status: object) =>
  object(CRON_JOBS, "c", { spec: { schedule: "0 * * * *", jobTemplate: {}, ...spec }, status });
const statefulSet = (replicas: number, args: readonly string[] = []) => [
  object(STATEFUL_SETS, "s", {
    spec: { replicas, serviceName: "peers", template: { spec: { containers: [{ args }] } } },
  }),
  ...Array.from({ length: replicas }, (_, i) =>
    object(PODS, `s-${i}`, {
      metadata: { ownerReferences: [{ kind: "StatefulSet", uid: "uid-of-s", controller: true }] },
      spec: { nodeName: "a", containers: [] },
      status: READY,
    }),
  ),
];
const BINDING = { ...object(ROLE_BINDINGS, "r"), roleRef: { kind: "Role", name: "reader" } };
const ACTIVE = { active: [{ name: "c-1" }] };
const DELETED = [pastChange({ what: "deleted" })];
const TERMINATING = object(PERSISTENT_VOLUME_CLAIMS, "data", {
  metadata: {
    deletionTimestamp: "2026-01-01T00:05:00Z",
    finalizers: ["kubernetes.io/pvc-protection"],
  },
});

describe("explainAll() with ready pods", () => {
  it.each<[string, ShopChanges]>([
    [
      "could not start again: it needs configmap/settings, which does not exist",
      { without: ["ConfigMap/settings"] },
    ],
    [
      "configmap/settings, which ann deleted 5m ago",
      { without: ["ConfigMap/settings"], changes: { settings: DELETED } },
    ],
    [
      "the key port of configmap/settings",
      webWith({ volumes: [{ configMap: { name: "settings", items: [{ key: "port" }] } }] }),
    ],
    ["serviceaccount/app, which does not exist", webWith({ serviceAccountName: "app" })],
    ["priorityclass/high, which does not exist", webWith({ priorityClassName: "high" })],
    ["runtimeclass/safe, which does not exist", webWith({ runtimeClassName: "safe" })],
    [
      "secret/login, which ann deleted",
      { ...webWith({ imagePullSecrets: [{ name: "login" }] }), changes: { login: DELETED } },
    ],
    [
      "was deleted 5m ago by ann, and will be removed",
      {
        objects: [TERMINATING],
        changes: { data: [pastChange({ fields: [{ field: "metadata.deletionTimestamp" }] })] },
      },
    ],
    [
      "connects to cache.default.svc:6379 (CACHE_ADDR), but service/cache does not exist",
      adding(configMap({ CACHE_ADDR: "cache.default.svc:6379" }), object(NAMESPACES, "default")),
    ],
    ["service/db has no port 5433", variable("URL", "postgres://db.default.svc:5433")],
    ["service/dbs does not exist", webWith({ containers: [{ args: ["--db-host", "dbs"] }] })],
    [
      "keeps pod/web-1-x out of service/db",
      adding(policy("p", "db", { policyTypes: ["Ingress"] })),
    ],
    ["from service/peers, which does not exist", adding(...statefulSet(2, ["--join=s-0.peers"]))],
    ["does not scale deployment/webs, which does not exist", adding(autoscaler("webs", []))],
    [
      "creates no new job",
      adding(
        cronJob(
          { concurrencyPolicy: "Forbid" },
          { ...ACTIVE, lastScheduleTime: "2025-12-31T20:00:00Z" },
        ),
      ),
    ],
    [
      "cannot start within 1s",
      adding(cronJob({ startingDeadlineSeconds: 1 }, { lastScheduleTime: "2025-12-31T23:00:00Z" })),
    ],
    [
      "could not run its next job",
      adding(
        cronJob({ jobTemplate: { spec: { template: { spec: { serviceAccountName: "x" } } } } }, {}),
      ),
    ],
    [
      "it names role/reader, which ann deleted",
      { objects: [BINDING], changes: { reader: DELETED } },
    ],
  ])("finds: %s", (cause, changes) => {
    expect(firstCause(problemsOf(changes)[0]!).text).toContain(cause);
  });

  it.each<[string, ShopChanges]>([
    [
      "optional references",
      webWith({ volumes: [{ secret: { secretName: "x", optional: true } }] }),
    ],
    ["an unused pull secret", webWith({ imagePullSecrets: [{ name: "login" }] })],
    [
      "an alias",
      adding(service("db", 1, { type: "ExternalName", externalName: "db.example.com" })),
    ],
    ["any port of a headless service", adding(service("db", 1, { clusterIP: "None" }))],
    [
      "addresses outside the cluster",
      variable("URLS", "https://example.com,http://localhost:80,s3://bucket/x"),
    ],
    ["the program's own address", variable("LISTEN_ADDR", "web:9000")],
    ["a service of an optional product", variable("TRACES", "collector.mesh.svc")],
    ["a word that may not be a host", variable("APP_SERVER", "production")],
    [
      "a name in hostAliases",
      webWith({ containers: [{ args: ["http://old"] }], hostAliases: [{ hostnames: ["old"] }] }),
    ],
    ["a single pod without its headless service", adding(...statefulSet(1))],
    [
      "a budget that no drain waits for",
      adding(budget("web", { expectedPods: 1, currentHealthy: 1, desiredHealthy: 1 })),
    ],
    [
      "a job that runs within its period",
      adding(
        cronJob(
          { concurrencyPolicy: "Forbid" },
          { ...ACTIVE, lastScheduleTime: "2026-01-01T00:00:00Z" },
        ),
      ),
    ],
    [
      "a workload that is scaled to zero",
      {
        objects: [
          object(DEPLOYMENTS, "web", {
            spec: { replicas: 0, template: { metadata: { labels: { app: "web" } } } },
          }),
          autoscaler("web", [
            { type: "ScalingActive", status: "False", reason: "ScalingDisabled" },
          ]),
          budget("web", {}),
        ],
        without: ["Pod/web-1-x"],
      },
    ],
  ])("raises no alarm for %s", (_, changes) => {
    expect(problemsOf(changes).map(sentencesOf)).toEqual([]);
  });

  it.each<[string, Resource, string, ShopChanges]>([
    ["service/peers, which does not exist", STATEFUL_SETS, "s", adding(...statefulSet(2))],
    ["no pod has that", SERVICES, "etcd", adding(service("etcd", 2381, { clusterIP: "None" }))],
    ["protects nothing", POD_DISRUPTION_BUDGETS, "b", adding(budget("webs", {}))],
    ["role/reader, which does not exist", ROLE_BINDINGS, "r", adding(BINDING)],
  ])("leaves a doubt to the question about its object: %s", (cause, resource, name, changes) => {
    expect(problemsOf(changes)).toEqual([]);
    expect(firstCause(explainNamed(resource, name, changes))).toMatchObject({
      isWell: false,
      text: expect.stringContaining(cause),
    });
  });

  it("reads lists instead of single objects, and names the object of each answer", () => {
    const replies = new Map<string, Reply>();
    const answers = judgeCluster(shop(), (facts) => explainAll(facts, undefined), replies);
    expect([...replies.keys()].filter((key) => !/ in all namespaces|^ports of /.test(key))).toEqual(
      ["secrets default/tls"],
    );
    expect(answers[1]?.subject).toEqual({
      type: "deployments.apps",
      namespace: "default",
      name: "web",
    });
  });

  it("says what it may not read, instead of calling it missing", () => {
    expect(explainNamed(SERVICES, "web", { forbidden: [PODS] })).toMatchObject({
      isWell: true,
      unchecked: ["the pods of default: forbidden"],
    });
  });
});

it("finds a webhook that blocks its own pods", () => {
  const rules = [{ operations: ["CREATE"], apiGroups: [""], resources: ["pods"] }];
  const clientConfig = { service: { namespace: "default", name: "web", port: 80 } };
  const hooks = {
    ...object(WEBHOOK_CONFIGURATIONS[0]!, "guard"),
    webhooks: [{ name: "pods.test", rules, clientConfig }],
  };
  const message = 'Error creating: failed calling webhook "pods.test": no endpoints available';
  const event = {
    ...object(EVENTS, "e"),
    involvedObject: { name: "web-1" },
    reason: "FailedCreate",
    message,
  };
  const answer = explainNamed(REPLICA_SETS, "web-1", {
    objects: [hooks, event],
    without: ["Pod/web-1-x"],
  });
  expect(firstCause(answer).text).toContain("blocks its own pods");
});

it("does not call a custom object healthy whose operator has not seen its last change", () => {
  const sites = {
    group: "example.com",
    version: "v1",
    resource: "sites",
    kind: "Site",
    namespaced: true,
  };
  const site = (status: object) =>
    adding(object(sites, "a", { metadata: { generation: 2 }, status }));
  const conditions = [{ type: "Ready", status: "True" }];
  expect(explainNamed(sites, "a", site({ observedGeneration: 1, conditions })).field).toBe(
    "status.observedGeneration",
  );
  expect(explainNamed(sites, "a", site({})).unchecked).toEqual([
    "whether site/a works: it has no condition such as Ready",
  ]);
});

describe("the blame for a crash", () => {
  const terminated = { exitCode: 1, finishedAt: "2026-01-01T00:09:00Z" };
  const crashing = workload("web", WEB_SPEC, {
    containerStatuses: [{ name: "main", restartCount: 2, state: { terminated } }],
  });
  const settings = [
    pastChange({ fields: [{ field: "data.color", before: "red", after: "blue" }] }),
  ];
  const explainCrash = (line: string, more: ShopChanges = {}) =>
    explainNamed(DEPLOYMENTS, "web", {
      log: [line],
      changes: { settings },
      objects: crashing,
      ...more,
    });

  it("goes to a deleted claim of the database, and not to an earlier change", () => {
    const pending = workload("db", DB_SPEC, { phase: "Pending" });
    const answer = explainCrash("Error: connection refused", {
      objects: [...crashing, ...pending],
      without: ["PersistentVolumeClaim/data"],
      changes: { settings, data: DELETED },
    });
    expect(firstCause(answer).text).toBe(
      "needs persistentvolumeclaim/data, which ann deleted 5m ago",
    );
    expect(allHelp(answer)[0]).toBe("sagong undo persistentvolumeclaim/data -n default");
    expect(JSON.stringify(answer)).not.toMatch(/color|secret/);
  });

  it("goes to a change only if the log speaks of it", () => {
    expect(firstCause(explainCrash("Error: blue is not allowed")).about).toBe("configmap/settings");
    expect(firstCause(explainCrash("Error: out of luck")).causes).toMatchObject([
      { about: "configmap/settings", isGuess: true },
    ]);
  });

  it("names a secret that the user may not read as unchecked", () => {
    const spec = { volumes: [{ secret: { secretName: "tls" } }] };
    const answer = explainNamed(DEPLOYMENTS, "web", { ...webWith(spec), forbidden: [SECRETS] });
    expect(answer).toMatchObject({
      isWell: true,
      unchecked: ["the secrets of default: forbidden"],
    });
  });
});

it("reports that running pods have old variables, and suggests restart-on-change", () => {
  const running = {
    name: "main",
    ready: true,
    restartCount: 0,
    state: { running: { startedAt: "2026-01-01T00:00:00Z" } },
  };
  const [deployment, set, pod] = workload("web", WEB_SPEC);
  const started = { ...pod!, status: { ...READY, containerStatuses: [running] } };
  const settings = [pastChange({ fields: [{ field: "data.color" }] })];
  const answer = explainNamed(DEPLOYMENTS, "web", {
    objects: [deployment!, set!, started],
    changes: { settings },
  });
  expect(answer).toMatchObject({
    isWell: true,
    causes: [{ about: "configmap/settings", isDoubt: true }],
  });
  expect(allHelp(answer).at(-1)).toContain("sagong.dev/restart-on-change=true");
});

it.each([
  ["A pod cannot reach the service kubernetes at 127.64.128.1: ECONNREFUSED", ["node/laptop"]],
  ["A pod cannot reach the service kubernetes at 10.96.0.1: ETIMEDOUT", ["node/laptop"]],
])("after the pod check reports %j, the incidents are %j", (message, expected) => {
  const conditions = [
    { type: "Ready", status: "True" },
    { type: "PodCheckFailed", status: "True", message },
  ];
  const node = object(NODES, "laptop", { status: { conditions } });
  expect(problemsOf(adding(node)).map(({ about }) => about)).toEqual(expected);
});
