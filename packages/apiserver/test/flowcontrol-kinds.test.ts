import { testKinds } from "./kind-cases.ts";

const GROUP = "/apis/flowcontrol.apiserver.k8s.io/v1";
const rule = {
  subjects: [{ kind: "ServiceAccount", serviceAccount: { name: "*", namespace: "ci" } }],
  resourceRules: [{ verbs: ["list"], apiGroups: [""], resources: ["pods"], namespaces: ["*"] }],
  nonResourceRules: [{ verbs: ["get"], nonResourceURLs: ["/metrics/*"] }],
};

testKinds([
  {
    path: `${GROUP}/flowschemas`,
    object: {
      spec: {
        priorityLevelConfiguration: { name: "batch" },
        distinguisherMethod: { type: "ByUser" },
        rules: [rule],
      },
    },
    filled: { spec: { matchingPrecedence: 1_000 } },
    row: ["batch", 1_000, "ByUser", "?"],
    refused: [
      [
        { spec: { matchingPrecedence: 1 } },
        "spec.matchingPrecedence: Invalid value: 1: only the schema named 'exempt' may have matchingPrecedence 1",
      ],
      [
        { spec: { rules: [{ ...rule, subjects: [{ kind: "User", group: { name: "g" } }] }] } },
        "spec.rules[0].subjects[0].group: Forbidden: group is forbidden when subject kind is not 'Group', spec.rules[0].subjects[0].user: Required value: user is required when subject kind is 'User'",
      ],
      [
        {
          spec: {
            rules: [{ ...rule, nonResourceRules: [{ verbs: ["get"], nonResourceURLs: ["/a*"] }] }],
          },
        },
        'spec.rules[0].nonResourceRules[0].nonResourceURLs[0]: Invalid value: "/a*": wildcard can only do suffix matching',
      ],
    ],
    fixed: [
      [
        { spec: { priorityLevelConfiguration: null } },
        "spec.priorityLevelConfiguration.name: Required value: must reference a priority level",
      ],
    ],
    status: { conditions: [{ type: "Dangling", status: "True" }] },
  },
  {
    path: `${GROUP}/prioritylevelconfigurations`,
    object: {
      spec: { type: "Limited", limited: { limitResponse: { type: "Queue", queuing: {} } } },
    },
    filled: {
      spec: {
        limited: {
          nominalConcurrencyShares: 30,
          lendablePercent: 0,
          limitResponse: { queuing: { handSize: 8, queues: 64, queueLengthLimit: 50 } },
        },
      },
    },
    row: ["Limited", 30, 64, 8, 50],
    refused: [
      [
        { spec: { type: "Exempt" } },
        `spec.type: Invalid value: "Exempt": must be 'Exempt' if and only if \`name\` is 'exempt'`,
      ],
      [
        { spec: { limited: { limitResponse: { queuing: { handSize: 11 } } } } },
        "spec.limited.limitResponse.queuing.handSize: Invalid value: 11: required entropy bits of deckSize 64 and handSize 11 should not be greater than 60",
      ],
    ],
    fixed: [
      [
        { spec: { limited: null } },
        "spec.limited: Required value: must not be empty when type is Limited",
      ],
    ],
    status: { conditions: [{ type: "Known", status: "True" }] },
  },
]);
