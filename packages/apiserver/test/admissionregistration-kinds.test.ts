import { testKinds } from "./kind-cases.ts";

const GROUP = "/apis/admissionregistration.k8s.io/v1";
const rule = {
  operations: ["CREATE"],
  apiGroups: [""],
  apiVersions: ["v1"],
  resources: ["pods"],
};
const webhook = {
  name: "pods.example.com",
  sideEffects: "None",
  admissionReviewVersions: ["v1"],
  clientConfig: { service: { namespace: "default", name: "guard", path: "/validate" } },
  rules: [rule],
  matchConditions: [{ name: "own", expression: "object.metadata.name != ''" }],
};
const filled = {
  failurePolicy: "Fail",
  matchPolicy: "Equivalent",
  namespaceSelector: {},
  objectSelector: {},
  timeoutSeconds: 10,
  clientConfig: { service: { port: 443 } },
  rules: [{ scope: "*" }],
};
const refusedWebhooks = [
  [
    { webhooks: [{ ...webhook, sideEffects: undefined }] },
    "webhooks[0].sideEffects: Required value: must specify one of None, NoneOnDryRun",
  ],
  [
    { webhooks: [{ ...webhook, clientConfig: { url: "http://example.com?a=b" } }] },
    `webhooks[0].clientConfig.url: Invalid value: "http": 'https' is the only allowed URL scheme; desired format: https://host[/path], webhooks[0].clientConfig.url: Invalid value: "a=b": query parameters are not permitted in the URL`,
  ],
  [
    { webhooks: [{ ...webhook, rules: [{ ...rule, resources: ["*/*", "pods"] }] }] },
    `webhooks[0].rules[0].resources: Invalid value: ["*/*","pods"]: if '*/*' is present, must not specify other resources`,
  ],
  [{ webhooks: [webhook, webhook] }, 'webhooks[1].name: Duplicate value: "pods.example.com"'],
] as const;

testKinds([
  {
    path: `${GROUP}/validatingwebhookconfigurations`,
    object: { webhooks: [webhook] },
    filled: { metadata: { generation: 1 }, webhooks: [filled] },
    row: [1],
    refused: refusedWebhooks,
    fixed: [
      [
        { webhooks: [{ ...webhook, timeoutSeconds: 31 }] },
        "webhooks[0].timeoutSeconds: Invalid value: 31: the timeout value must be between 1 and 30 seconds",
      ],
    ],
  },
  {
    path: `${GROUP}/mutatingwebhookconfigurations`,
    object: { webhooks: [webhook] },
    filled: { webhooks: [{ ...filled, reinvocationPolicy: "Never" }] },
    row: [1],
    refused: [
      ...refusedWebhooks,
      [
        { webhooks: [{ ...webhook, reinvocationPolicy: "Always" }] },
        'webhooks[0].reinvocationPolicy: Unsupported value: "Always": supported values: "IfNeeded", "Never"',
      ],
    ],
  },
  {
    path: `${GROUP}/validatingadmissionpolicies`,
    object: {
      spec: {
        paramKind: { apiVersion: "v1", kind: "ConfigMap" },
        matchConstraints: { resourceRules: [rule] },
        variables: [{ name: "replicas", expression: "object.spec.replicas" }],
        validations: [{ expression: "variables.replicas < 5", reason: "Invalid" }],
        auditAnnotations: [{ key: "high", valueExpression: "'a'" }],
      },
    },
    filled: {
      spec: {
        failurePolicy: "Fail",
        matchConstraints: { matchPolicy: "Equivalent", resourceRules: [{ scope: "*" }] },
      },
    },
    row: [1, "v1/ConfigMap"],
    refused: [
      [
        { spec: { validations: null, auditAnnotations: null } },
        "spec.validations: Required value: validations or auditAnnotations must contain at least one item",
      ],
      [
        { spec: { variables: [{ name: "for", expression: "1" }] } },
        'spec.variables[0].name: Invalid value: "for": must be a valid CEL identifier',
      ],
    ],
    fixed: [[{ spec: { matchConstraints: null } }, "spec.matchConstraints: Required value"]],
    status: { observedGeneration: 1 },
  },
  {
    path: `${GROUP}/validatingadmissionpolicybindings`,
    object: {
      spec: {
        policyName: "few-replicas",
        validationActions: ["Deny"],
        paramRef: { name: "limits", parameterNotFoundAction: "Deny" },
        matchResources: { namespaceSelector: { matchLabels: { env: "test" } } },
      },
    },
    row: ["few-replicas", "*/limits"],
    refused: [
      [{ spec: { validationActions: ["Deny", "Warn"] } }, "must not contain both Deny and Warn"],
      [{ spec: { policyName: null } }, "spec.policyName: Required value"],
    ],
    fixed: [
      [
        { spec: { paramRef: { selector: {} } } },
        "spec.paramRef.name: Forbidden: name and selector are mutually exclusive",
      ],
    ],
  },
]);
