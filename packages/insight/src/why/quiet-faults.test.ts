/** Faults behind ready pods and vague symptoms, each beside the healthy state that resembles it. */
import {
  DEPLOYMENTS,
  EVENTS,
  type KubeObject,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
  type Resource,
  ROLE_BINDINGS,
  ROLES,
  SECRETS,
  SERVICE_ACCOUNTS,
  type Stored,
} from "@sagong/api";
import { describe, expect, it } from "vitest";
import { groupIncidents } from "../status/incidents.ts";
import { allHelp, firstCause } from "./answer.ts";
import { explain } from "./explain.ts";
import { explainAll } from "./explain-all.ts";
import { findDoubts } from "./remarks.ts";
import { CRASHING, NODE, object, READY } from "./testing/given-objects.ts";
import {
  configMap,
  DB_SPEC,
  policy,
  shop,
  type ShopChanges,
  workload,
} from "./testing/given-shop.ts";
import { judgeCluster } from "./testing/why-of.ts";

function survey(changes: ShopChanges) {
  const answers = judgeCluster(shop(changes), (facts) => explainAll(facts, "default"));
  return { incidents: groupIncidents(answers), doubts: findDoubts(answers) };
}

/** Explains the first of the given objects. */
function ask(resource: Resource, objects: readonly KubeObject[], more: ShopChanges = {}) {
  const cluster = shop({ objects, searchesLogs: true, ...more });
  return judgeCluster(cluster, (facts) => explain(facts, resource, objects[0] as Stored));
}

const event = (name: string, reason: string, message: string) => ({
  ...object(EVENTS, `${name}-${reason}`),
  involvedObject: { name },
  reason,
  message,
});
const podWith = (container: object, status: object, spec: object = {}) =>
  object(PODS, "p", {
    spec: { nodeName: "a", containers: [{ name: "main", ...container }], ...spec },
    status,
  });
const running = (ready: boolean) => ({
  ...(ready && READY),
  containerStatuses: [{ name: "main", ready, restartCount: 0, state: { running: {} } }],
});
const twice = (line: string, minute = "2026-01-01T00:09") => [
  `${minute}:00Z ${line}`,
  `${minute}:30Z ${line}`,
];

describe("groupIncidents()", () => {
  const asking = (cpu: string, nodeName?: string) =>
    object(PODS, `cpu-${cpu}`, {
      spec: { nodeName, containers: [{ name: "main", resources: { requests: { cpu } } }] },
      status: nodeName ? READY : {},
    });

  it("gives each pod that is too large one incident, also beside a tainted node", () => {
    const tainted = {
      ...NODE,
      metadata: { name: "b" },
      spec: { taints: [{ key: "x", effect: "NoSchedule" }] },
    };
    const { incidents } = survey({ objects: [tainted, asking("5"), asking("9")] });
    expect(incidents.map(({ help }) => /\d more cpu/.exec(help.join())?.[0])).toEqual([
      "1 more cpu",
      "5 more cpu",
    ]);
  });

  it("joins the pods that wait for a full node", () => {
    expect(
      survey({ objects: [asking("4", "a"), asking("1"), asking("2")] }).incidents,
    ).toHaveLength(1);
  });

  it("joins a full quota with the service that it leaves without pods", () => {
    const objects = [
      ...workload("web", {}, {}),
      event("web-1", "FailedCreate", "exceeded quota: team, requested"),
    ];
    expect(survey({ objects, without: ["Pod/web-1-x"] }).incidents).toMatchObject([
      { cause: { about: "resourcequota/team" } },
    ]);
  });

  it("joins workloads that lack the same key", () => {
    const spec = { volumes: [{ configMap: { name: "settings", items: [{ key: "port" }] } }] };
    expect(
      survey({ objects: [...workload("web", spec), ...workload("db", spec)] }).incidents,
    ).toHaveLength(1);
  });
});

const LOOKUP = "dial tcp: lookup cache on 10.96.0.10:53: no such host";
const CLOSED = [policy("closed", "db", { policyTypes: ["Egress"] })];

describe.each<[string, string, ShopChanges]>([
  [
    "an address without a service",
    "pod/web-1-x",
    { objects: [configMap({ CACHE_ADDR: "cache:6379" })] },
  ],
  ["a host without a service", "pod/web-1-x", { objects: [configMap({ CACHE_HOST: "cache" })] }],
  ["a policy without egress", "networkpolicy/closed", { objects: CLOSED }],
  [
    "such a policy with unknown DNS",
    "networkpolicy/closed",
    { objects: CLOSED, without: ["EndpointSlice/kube-dns"] },
  ],
])("%s", (_, about, changes) => {
  it("is an incident while lookups keep failing", () => {
    expect(survey({ ...changes, log: twice(LOOKUP) }).incidents).toMatchObject([
      { cause: { about } },
    ]);
  });

  it("is a doubt if the errors are absent, single, old or unrelated", () => {
    for (const log of [[], [LOOKUP], twice(LOOKUP, "2025-12-31T20:00"), twice("ERROR cache miss")])
      expect(survey({ ...changes, log })).toMatchObject({
        incidents: [],
        doubts: [{ isWell: true }],
      });
  });
});

it("does not blame a failed probe on an optional service", () => {
  const env = [{ name: "CACHE_ADDR", value: "cache:6379" }];
  const pod = podWith({ env, readinessProbe: { tcpSocket: { port: 80 } } }, running(false));
  const answer = ask(PODS, [pod, event("p", "Unhealthy", "Readiness probe failed: refused")]);
  expect(firstCause(answer).field).toBe("spec.containers[0].readinessProbe");
});

it("raises no alarm for a missing receiver of traces", () => {
  const objects = [configMap({ OTEL_ENDPOINT: "cache:4317" })];
  expect(survey({ objects, log: twice(LOOKUP) }).incidents).toEqual([]);
});

describe("the log of a ready pod", () => {
  const search = (log: readonly string[]) => ask(PODS, [podWith({}, running(true))], { log });

  it("shows one error among 100,000 lines as a remark", () => {
    const log = Array.from({ length: 100_000 }, (_, i) =>
      i === 7 ? "ERROR pool is full" : `served ${i}`,
    );
    expect(search(log)).toMatchObject({
      isWell: true,
      causes: [{ evidence: ["ERROR pool is full"] }],
    });
  });

  it.each([
    ['{"level":"error","msg":"no"}', true],
    ["level=error msg=no", true],
    ["E0101 00:00:00.1 1 main.go:1] no", true],
    ["2026/01/01 [emerg] 1#1: no", true],
    ["java.io.IOException: no", true],
    ['{"level":"info","error":null}', false],
    ["GET /error 200, errors=0", false],
  ])("takes %s as an error: %s", (line, isError) => {
    expect(findDoubts([search([line])])).toHaveLength(Number(isError));
  });
});

describe("a refused request", () => {
  const line =
    'pods is forbidden: User "system:serviceaccount:default:bot" cannot list resource "pods" in API group "" in the namespace "default"';
  const account = object(SERVICE_ACCOUNTS, "bot");
  const granting = (verb: string) => [
    ...workload("web", { serviceAccountName: "bot" }),
    account,
    {
      ...object(ROLES, "reader"),
      rules: [{ apiGroups: [""], resources: ["pods"], verbs: [verb] }],
    },
    {
      ...object(ROLE_BINDINGS, "r"),
      roleRef: { kind: "Role", name: "reader" },
      subjects: [{ kind: "ServiceAccount", name: "bot" }],
    },
  ];

  it("names the missing right for the workload and for its account", () => {
    const log = twice(JSON.stringify(line));
    for (const answer of [
      ask(DEPLOYMENTS, granting("get"), { log }),
      ask(SERVICE_ACCOUNTS, [account, ...granting("get")], { log }),
    ])
      expect(firstCause(answer)).toMatchObject({
        isWell: false,
        text: "may not list pods in default",
      });
  });

  it("is no problem if it was granted since, happened once, or is another user's", () => {
    expect(ask(DEPLOYMENTS, granting("list"), { log: twice(line) }).isWell).toBe(true);
    expect(ask(DEPLOYMENTS, granting("get"), { log: [line] }).isWell).toBe(true);
    expect(
      ask(DEPLOYMENTS, granting("get"), { log: twice(line.replace("bot", "ann")) }).isWell,
    ).toBe(true);
  });
});

it.each([
  [String.raw`malformed HTTP response "\x00\x00\x06\x04"`, /speaks HTTP\/2.*use grpc/],
  ["Parse Error: Expected HTTP/, RTSP/ or ICE/", /another protocol.*use grpc/],
  ["http: server gave HTTP response to HTTPS client", /probe uses TLS.*scheme: HTTP /],
  ["connect: connection refused", /declares only 8080/],
])("explains the probe's failure %s", (message, expected) => {
  const container = { readinessProbe: { httpGet: { port: 80 } }, ports: [{ containerPort: 8080 }] };
  const answer = ask(PODS, [
    podWith(container, running(false)),
    event("p", "Unhealthy", `Readiness probe failed: ${message}`),
  ]);
  expect([answer.text, ...allHelp(answer)].join()).toMatch(expected);
});

it.each([{}, { volumeName: "disk" }])("names the holder of the volume for the claim %j", (spec) => {
  const claimRef = { namespace: "default", name: "data", uid: "1" };
  const objects = [
    object(PERSISTENT_VOLUME_CLAIMS, "new", { spec }),
    object(PERSISTENT_VOLUMES, "disk", { spec: { claimRef } }),
  ];
  expect(firstCause(ask(PERSISTENT_VOLUME_CLAIMS, objects)).text).toContain(
    "held by persistentvolumeclaim/data",
  );
});

it.each([
  ["ReadWriteOncePod", undefined],
  ["ReadWriteOnce", "b"],
])("names the pod that holds a claim with %s", (mode, nodeName) => {
  const answer = ask(PODS, [
    podWith({}, {}, { ...DB_SPEC, nodeName }),
    { ...NODE, metadata: { name: "b" } },
    object(PERSISTENT_VOLUME_CLAIMS, "data", {
      spec: { accessModes: [mode] },
      status: { phase: "Bound" },
    }),
    event("p", "FailedAttachVolume", 'Multi-Attach error for volume "disk"'),
  ]);
  expect(firstCause(answer).text).toContain("held by pod/db-1-x on node/a");
});

it.each([
  ["database-credentials", true],
  ["shop-db-credentials-7fk2", true],
  ["db-creds", true],
  ["db-tls", false],
])("suggests %s for db-credentials: %s", (name, isMeant) => {
  const pod = podWith({ envFrom: [{ secretRef: { name: "db-credentials" } }] }, {});
  expect(
    allHelp(ask(PODS, [pod, object(SECRETS, name)])).includes(`did you mean secret/${name}?`),
  ).toBe(isMeant);
});

it.each([
  [{}, "", []],
  [{ args: ["app", "serve"] }, ".args", []],
  [{ command: ["app", "serve"] }, ".command", []],
  [
    { startupProbe: {} },
    ".startupProbe",
    [event("p", "Killing", "Container main failed startup probe")],
  ],
])("blames only a field that the container %j has", (container, field, events) => {
  expect(
    ask(PODS, [podWith(container, CRASHING), ...events], { log: ["unknown command serve"] }).field,
  ).toBe(`spec.containers[0]${field}`);
});
