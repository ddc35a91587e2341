/**
 * The flow schemas and priority levels that every cluster has (apiserver,
 * pkg/apis/flowcontrol/bootstrap). They apply from the start of a server, even before they are
 * stored.
 */
import type {
  FlowSchema,
  PolicyRulesWithSubjects,
  PriorityLevelConfiguration,
  Subject,
} from "@sagong/api/gen/flowcontrol-v1";

/** Names of the mandatory objects. */
export const MANDATORY: readonly string[] = ["catch-all", "exempt"];

/** The annotation marks objects that the server updates itself, as in kube-apiserver. */
const metadata = (name: string): FlowSchema["metadata"] => ({
  name,
  annotations: { "apf.kubernetes.io/autoupdate-spec": "true" },
});

interface LevelSettings {
  readonly shares: number;
  readonly lendable: number;
  readonly queues: number;
  readonly handSize: number;
}

function limitedLevel(name: string, share: LevelSettings): PriorityLevelConfiguration {
  const { shares, lendable, queues, handSize } = share;
  const queuing = { queues, handSize, queueLengthLimit: 50 };
  return {
    metadata: metadata(name),
    spec: {
      type: "Limited",
      limited: {
        nominalConcurrencyShares: shares,
        lendablePercent: lendable,
        limitResponse: { type: "Queue", queuing },
      },
    },
  };
}

const EXEMPT = { nominalConcurrencyShares: 0, lendablePercent: 0 };

export const DEFAULT_LEVELS: readonly PriorityLevelConfiguration[] = [
  { metadata: metadata("exempt"), spec: { type: "Exempt", exempt: EXEMPT } },
  {
    metadata: metadata("catch-all"),
    spec: {
      type: "Limited",
      limited: {
        nominalConcurrencyShares: 5,
        lendablePercent: 0,
        limitResponse: { type: "Reject" },
      },
    },
  },
  limitedLevel("system", { shares: 30, lendable: 33, queues: 64, handSize: 6 }),
  limitedLevel("node-high", { shares: 40, lendable: 25, queues: 64, handSize: 6 }),
  limitedLevel("leader-election", { shares: 10, lendable: 0, queues: 16, handSize: 4 }),
  limitedLevel("workload-high", { shares: 40, lendable: 50, queues: 128, handSize: 6 }),
  limitedLevel("workload-low", { shares: 100, lendable: 90, queues: 128, handSize: 6 }),
  limitedLevel("global-default", { shares: 20, lendable: 50, queues: 128, handSize: 6 }),
];

const groups = (...names: readonly string[]): readonly Subject[] =>
  names.map((name) => ({ kind: "Group", group: { name } }));
const users = (...names: readonly string[]): readonly Subject[] =>
  names.map((name) => ({ kind: "User", user: { name } }));
const accounts = (...names: readonly string[]): readonly Subject[] =>
  names.map((name) => ({
    kind: "ServiceAccount",
    serviceAccount: { name, namespace: "kube-system" },
  }));

const EVERYBODY = groups("system:unauthenticated", "system:authenticated");
const MANAGER = "system:kube-controller-manager";
const SCHEDULER = "system:kube-scheduler";

function ruleForAllRequests(subjects: readonly Subject[]): PolicyRulesWithSubjects {
  const all = ["*"];
  return {
    subjects,
    resourceRules: [
      { verbs: all, apiGroups: all, resources: all, namespaces: all, clusterScope: true },
    ],
    nonResourceRules: [{ verbs: all, nonResourceURLs: all }],
  };
}

function ruleForUpdates(
  subjects: readonly Subject[],
  ...resources: readonly (readonly [group: string, resource: string])[]
): PolicyRulesWithSubjects {
  const verbs = ["get", "create", "update"];
  return {
    subjects,
    resourceRules: resources.map(([group, resource]) => ({
      verbs,
      apiGroups: [group],
      resources: [resource],
      namespaces: ["*"],
    })),
  };
}

function flowSchema(
  name: string,
  level: string,
  matchingPrecedence: number,
  by: "ByNamespace" | "ByUser" | undefined,
  rule: PolicyRulesWithSubjects,
): FlowSchema {
  return {
    metadata: metadata(name),
    spec: {
      matchingPrecedence,
      priorityLevelConfiguration: { name: level },
      ...(by ? { distinguisherMethod: { type: by } } : {}),
      rules: [rule],
    },
  };
}

const LEASES = ["coordination.k8s.io", "leases"] as const;
const NODES = groups("system:nodes");

export const DEFAULT_SCHEMAS: readonly FlowSchema[] = [
  flowSchema("exempt", "exempt", 1, undefined, ruleForAllRequests(groups("system:masters"))),
  flowSchema("probes", "exempt", 2, undefined, {
    subjects: EVERYBODY,
    nonResourceRules: [{ verbs: ["get"], nonResourceURLs: ["/healthz", "/readyz", "/livez"] }],
  }),
  flowSchema(
    "system-leader-election",
    "leader-election",
    100,
    "ByUser",
    ruleForUpdates([...users(MANAGER, SCHEDULER), ...accounts("*")], LEASES),
  ),
  flowSchema(
    "endpoint-controller",
    "workload-high",
    150,
    "ByUser",
    ruleForUpdates(
      [...users(MANAGER), ...accounts("endpoint-controller", "endpointslicemirroring-controller")],
      ["", "endpoints"],
    ),
  ),
  flowSchema(
    "workload-leader-election",
    "leader-election",
    200,
    "ByUser",
    ruleForUpdates(accounts("*"), ["", "endpoints"], ["", "configmaps"], LEASES),
  ),
  flowSchema("system-node-high", "node-high", 400, "ByUser", {
    subjects: NODES,
    resourceRules: [
      {
        verbs: ["*"],
        apiGroups: [""],
        resources: ["nodes", "nodes/status"],
        namespaces: ["*"],
        clusterScope: true,
      },
      { verbs: ["*"], apiGroups: [LEASES[0]], resources: [LEASES[1]], namespaces: ["*"] },
    ],
  }),
  flowSchema("system-nodes", "system", 500, "ByUser", ruleForAllRequests(NODES)),
  flowSchema(
    "kube-controller-manager",
    "workload-high",
    800,
    "ByNamespace",
    ruleForAllRequests(users(MANAGER)),
  ),
  flowSchema(
    "kube-scheduler",
    "workload-high",
    800,
    "ByNamespace",
    ruleForAllRequests(users(SCHEDULER)),
  ),
  flowSchema(
    "kube-system-service-accounts",
    "workload-high",
    900,
    "ByNamespace",
    ruleForAllRequests(accounts("*")),
  ),
  flowSchema(
    "service-accounts",
    "workload-low",
    9_000,
    "ByUser",
    ruleForAllRequests(groups("system:serviceaccounts")),
  ),
  flowSchema("global-default", "global-default", 9_900, "ByUser", ruleForAllRequests(EVERYBODY)),
  flowSchema("catch-all", "catch-all", 10_000, "ByUser", ruleForAllRequests(EVERYBODY)),
];
