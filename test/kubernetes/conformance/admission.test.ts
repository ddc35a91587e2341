import { describe, expect, it } from "vitest";
import { retryUntil } from "../../support/until.ts";
import { type AnyObject, WAIT_MS } from "./api.ts";
import { expectLifecycle, expectStatusEndpoint } from "./lifecycle.ts";
import { testCluster } from "./test-cluster.ts";
import { webhookServer } from "./webhook-server.ts";

const GROUP = "/apis/admissionregistration.k8s.io/v1";
const CONFIG_MAPS = { apiGroups: [""], apiVersions: ["v1"], resources: ["configmaps"] };
const WRITES = ["CREATE", "UPDATE"];

const deployment = (replicas: number): object => ({
  metadata: { name: `replicas-${replicas}` },
  spec: {
    replicas,
    selector: { matchLabels: { app: "a" } },
    template: {
      metadata: { labels: { app: "a" } },
      spec: { containers: [{ name: "main", image: "none", command: ["sleep", "infinity"] }] },
    },
  },
});

describe.concurrent("admission", () => {
  const cluster = testCluster();
  const webhook = webhookServer({
    "/mark": () => {
      const patch = [{ op: "add", path: "/data", value: { marked: "yes" } }];
      const encoded = Buffer.from(JSON.stringify(patch)).toString("base64");
      return { allowed: true, patchType: "JSONPatch", patch: encoded };
    },
  });

  const policySpec = (expression: string, more: object = {}): object => ({
    failurePolicy: "Fail",
    matchConstraints: {
      resourceRules: [
        {
          operations: WRITES,
          apiGroups: ["apps"],
          apiVersions: ["v1"],
          resources: ["deployments"],
        },
      ],
    },
    validations: [{ expression, messageExpression: "'got ' + string(object.spec.replicas)" }],
    ...more,
  });

  /**
   * Binds a policy to a new namespace. Returns the path of its deployments once the policy applies
   * there.
   */
  async function bindPolicy(name: string, spec: object): Promise<string> {
    const { api } = cluster;
    const namespace = await api.namespace({ policy: name });
    const matchResources = { namespaceSelector: { matchLabels: { policy: name } } };
    await api.create(`${GROUP}/validatingadmissionpolicies`, { metadata: { name }, spec });
    await api.create(`${GROUP}/validatingadmissionpolicybindings`, {
      metadata: { name },
      spec: { policyName: name, validationActions: ["Deny"], matchResources },
    });
    const path = `/apis/apps/v1/namespaces/${namespace.name}/deployments`;
    await retryUntil("the policy holds", WAIT_MS, () =>
      expect(api.create(`${path}?dryRun=All`, deployment(1))).rejects.toMatchObject({
        code: 422,
        reason: "Invalid",
        message: expect.stringContaining("got 1"),
      }),
    );
    return path;
  }

  // Kubernetes: ValidatingAdmissionPolicy [Privileged:ClusterAdmin] should validate against a Deployment
  it("a policy rejects deployments, and admits other kinds", async () => {
    const path = await bindPolicy("replicated", policySpec("object.spec.replicas > 1"));
    await cluster.api.create(path, deployment(2));
    await cluster.api.create(path.replace("deployments", "replicasets"), deployment(1));
  });

  // Kubernetes: ValidatingAdmissionPolicy [Privileged:ClusterAdmin] should allow expressions to refer variables.
  it("a policy's expressions use its variables", async () => {
    const variables = [
      { name: "replicas", expression: "object.spec.replicas" },
      { name: "isOdd", expression: "variables.replicas % 2 == 1" },
    ];
    const path = await bindPolicy("even", policySpec("!variables.isOdd", { variables }));
    await cluster.api.create(path, deployment(2));
  });

  // Kubernetes: ValidatingAdmissionPolicy [Privileged:ClusterAdmin] should support ValidatingAdmissionPolicy API operations
  it("policies support every verb, and have a status", async () => {
    const path = `${GROUP}/validatingadmissionpolicies`;
    const sample = { spec: policySpec("object.spec.replicas > 1") };
    await expectLifecycle(cluster.api, {
      path,
      sample,
      change: { spec: { failurePolicy: "Ignore" } },
    });
    await cluster.api.create(path, { metadata: { name: "status" }, ...sample });
    const condition = {
      type: "Checked",
      status: "True",
      reason: "Test",
      message: "",
      lastTransitionTime: "2026-01-01T00:00:00Z",
    };
    await expectStatusEndpoint(cluster.api, `${path}/status`, {
      patch: { conditions: [condition] },
      update: { conditions: [{ ...condition, status: "False" }] },
    });
  });

  // Kubernetes: ValidatingAdmissionPolicy [Privileged:ClusterAdmin] should support ValidatingAdmissionPolicyBinding API operations
  it("bindings of policies support every verb", async () => {
    await expectLifecycle(cluster.api, {
      path: `${GROUP}/validatingadmissionpolicybindings`,
      sample: { spec: { policyName: "none", validationActions: ["Deny"] } },
      change: { spec: { validationActions: ["Warn"] } },
    });
  });

  /**
   * Binds a policy that applies an expression to deployments of a new namespace. Waits until a
   * new deployment has the expected fields.
   */
  async function expectMutation(name: string, expression: string, fields: object): Promise<void> {
    const { api } = cluster;
    const namespace = await api.namespace({ policy: name });
    const matchResources = { namespaceSelector: { matchLabels: { policy: name } } };
    await api.create(`${GROUP}/mutatingadmissionpolicies`, {
      metadata: { name },
      spec: mutatingSpec(expression),
    });
    await api.create(`${GROUP}/mutatingadmissionpolicybindings`, {
      metadata: { name },
      spec: { policyName: name, matchResources },
    });
    const path = `/apis/apps/v1/namespaces/${namespace.name}/deployments?dryRun=All`;
    await retryUntil("the policy changes deployments", WAIT_MS, async () => {
      expect(await api.create(path, deployment(1))).toMatchObject(fields);
    });
  }

  const mutatingSpec = (expression: string): object => ({
    matchConstraints: {
      resourceRules: [
        {
          operations: ["CREATE"],
          apiGroups: ["apps"],
          apiVersions: ["v1"],
          resources: ["deployments"],
        },
      ],
    },
    reinvocationPolicy: "Never",
    mutations: [{ patchType: "ApplyConfiguration", applyConfiguration: { expression } }],
  });

  // Kubernetes: MutatingAdmissionPolicy [Privileged:ClusterAdmin] should mutate a Deployment
  it("a mutating policy sets the replicas of deployments", async () => {
    await expectMutation("scaled", "Object{spec: Object.spec{replicas: 7}}", {
      spec: { replicas: 7 },
    });
  });

  // Kubernetes: MutatingAdmissionPolicy [Privileged:ClusterAdmin] should mutate a Deployment with annotations
  it("a mutating policy adds annotations", async () => {
    const annotations = { "mutated-by": "policy" };
    await expectMutation(
      "annotated",
      'Object{metadata: Object.metadata{annotations: {"mutated-by": "policy"}}}',
      { metadata: { annotations } },
    );
  });

  // Kubernetes: MutatingAdmissionPolicy [Privileged:ClusterAdmin] should support MutatingAdmissionPolicy API operations
  it("mutating policies support every verb", async () => {
    await expectLifecycle(cluster.api, {
      path: `${GROUP}/mutatingadmissionpolicies`,
      sample: { spec: mutatingSpec("Object{spec: Object.spec{replicas: 7}}") },
      change: { spec: { reinvocationPolicy: "IfNeeded" } },
    });
  });

  // Kubernetes: MutatingAdmissionPolicy [Privileged:ClusterAdmin] should support MutatingAdmissionPolicyBinding API operations
  it("bindings of mutating policies support every verb", async () => {
    await expectLifecycle(cluster.api, {
      path: `${GROUP}/mutatingadmissionpolicybindings`,
      sample: { spec: { policyName: "none" } },
      change: { spec: { policyName: "other" } },
    });
  });

  const NOT_SKIPPED = { name: "not-skipped", expression: "object.metadata.name != 'skip-me'" };

  /** Configures one webhook that is called for config maps in namespaces with this label. */
  const configuration = (name: string, expression: string): AnyObject & { webhooks: object[] } => ({
    metadata: { name },
    webhooks: [
      {
        name: `${name}.example.com`,
        clientConfig: webhook.clientConfig("/mark"),
        rules: [{ operations: ["CREATE"], ...CONFIG_MAPS }],
        namespaceSelector: { matchLabels: { webhook: name } },
        matchConditions: [{ ...NOT_SKIPPED, expression }],
        admissionReviewVersions: ["v1"],
        sideEffects: "None",
      },
    ],
  });

  // Kubernetes: AdmissionWebhook [Privileged:ClusterAdmin] should mutate everything except 'skip-me' configmaps
  it("a webhook is called only for objects that meet its match conditions", async () => {
    const { api } = cluster;
    const { path } = await api.namespace({ webhook: "marking" });
    await api.create(
      `${GROUP}/mutatingwebhookconfigurations`,
      configuration("marking", NOT_SKIPPED.expression),
    );
    const create = (name: string): Promise<AnyObject> =>
      api.create(`${path}/configmaps?dryRun=All`, { metadata: { name }, data: { mine: "1" } });
    await retryUntil("the webhook is asked", WAIT_MS, async () => {
      expect(await create("other")).toMatchObject({ data: { marked: "yes" } });
    });
    expect(await create("skip-me")).toMatchObject({ data: { mine: "1" } });
  });

  /** Creates a configuration with conditions, and updates them. */
  async function expectConditions(kind: string): Promise<void> {
    const { api } = cluster;
    const path = `${GROUP}/${kind}webhookconfigurations`;
    const matchConditions = [NOT_SKIPPED];
    const created = await api.create(path, configuration("conditions", NOT_SKIPPED.expression));
    expect(created).toMatchObject({ webhooks: [{ matchConditions }] });
    const more = [...matchConditions, { name: "more", expression: "request.dryRun == false" }];
    const [first] = configuration("conditions", "").webhooks;
    const changed = { ...created, webhooks: [{ ...first, matchConditions: more }] };
    expect(await api.replace(`${path}/conditions`, changed)).toMatchObject({
      webhooks: [{ matchConditions: more }],
    });
  }

  async function expectInvalidCondition(kind: string): Promise<void> {
    const path = `${GROUP}/${kind}webhookconfigurations`;
    await expect(
      cluster.api.create(path, configuration("invalid", "... [] bad expression")),
    ).rejects.toMatchObject({
      code: 422,
      message: expect.stringContaining("webhooks[0].matchConditions[0].expression"),
    });
  }

  // Kubernetes: AdmissionWebhook [Privileged:ClusterAdmin] should be able to create and update mutating webhook configurations with match conditions
  it("conditions of mutating webhooks can be updated", () => expectConditions("mutating"));

  // Kubernetes: AdmissionWebhook [Privileged:ClusterAdmin] should be able to create and update validating webhook configurations with match conditions
  it("conditions of validating webhooks can be updated", () => expectConditions("validating"));

  // Kubernetes: AdmissionWebhook [Privileged:ClusterAdmin] should reject mutating webhook configurations with invalid match conditions
  it("invalid conditions of mutating webhooks are refused", () =>
    expectInvalidCondition("mutating"));

  // Kubernetes: AdmissionWebhook [Privileged:ClusterAdmin] should reject validating webhook configurations with invalid match conditions
  it("invalid conditions of validating webhooks are refused", () =>
    expectInvalidCondition("validating"));
});
