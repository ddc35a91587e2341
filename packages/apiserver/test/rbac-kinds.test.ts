import { testKinds } from "./kind-cases.ts";

const GROUP = "/apis/rbac.authorization.k8s.io/v1";
const rules = [{ apiGroups: [""], resources: ["pods"], verbs: ["get"] }];
const subjects = [
  { kind: "User", name: "jane" },
  { kind: "Group", name: "developers" },
  { kind: "ServiceAccount", name: "ci", namespace: "default" },
];
const complete = {
  roleRef: { apiGroup: "rbac.authorization.k8s.io" },
  subjects: [
    { apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "jane" },
    { apiGroup: "rbac.authorization.k8s.io", kind: "Group", name: "developers" },
    { kind: "ServiceAccount", name: "ci", namespace: "default" },
  ],
};

testKinds([
  {
    path: `${GROUP}/namespaces/default/roles`,
    name: "system:reader",
    object: { rules },
    row: [],
    refused: [
      [
        { rules: [{ nonResourceURLs: ["/metrics"], verbs: ["get"] }] },
        'rules[0].nonResourceURLs: Invalid value: ["/metrics"]: namespaced rules cannot apply to non-resource URLs',
      ],
    ],
    fixed: [
      [
        { rules: [{ apiGroups: [""], resources: ["pods"] }] },
        "rules[0].verbs: Required value: verbs must contain at least one value",
      ],
    ],
  },
  {
    path: `${GROUP}/clusterroles`,
    object: {
      rules: [...rules, { nonResourceURLs: ["/metrics"], verbs: ["get"] }],
      aggregationRule: { clusterRoleSelectors: [{ matchLabels: { to: "all" } }] },
    },
    row: [],
    refused: [
      [
        { aggregationRule: { clusterRoleSelectors: [] } },
        "aggregationRule.clusterRoleSelectors: Required value: at least one clusterRoleSelector required if aggregationRule is non-nil",
      ],
    ],
  },
  {
    path: `${GROUP}/namespaces/default/rolebindings`,
    object: { roleRef: { kind: "Role", name: "reader" }, subjects },
    filled: complete,
    row: ["Role/reader", "jane", "developers", "default/ci"],
    refused: [
      [{ roleRef: { name: "" } }, "roleRef.name: Required value"],
      [
        { subjects: [{ kind: "Robot", name: "r2" }] },
        'subjects[0].kind: Unsupported value: "Robot": supported values: "ServiceAccount", "User", "Group"',
      ],
    ],
    fixed: [
      [
        { roleRef: { name: "writer" } },
        'roleRef: Invalid value: {"APIGroup":"rbac.authorization.k8s.io","Kind":"Role","Name":"writer"}: cannot change roleRef',
      ],
    ],
  },
  {
    path: `${GROUP}/clusterrolebindings`,
    object: { roleRef: { kind: "ClusterRole", name: "view" }, subjects },
    filled: complete,
    row: ["ClusterRole/view", "jane", "developers", "default/ci"],
    refused: [
      [
        { roleRef: { kind: "Role" } },
        'roleRef.kind: Unsupported value: "Role": supported values: "ClusterRole"',
      ],
      [
        { subjects: [{ kind: "ServiceAccount", name: "ci" }] },
        "subjects[0].namespace: Required value",
      ],
    ],
  },
]);
