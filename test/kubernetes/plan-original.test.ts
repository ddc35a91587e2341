/** `sagong plan` on the original control plane. `npm run verify -- plan --original` tries far more. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  hasOriginalCluster,
  type OriginalCluster,
  startOriginalCluster,
} from "../support/original-cluster.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const LIMIT_MS = 180_000;
const ADMISSION = "admissionregistration.k8s.io";
const RBAC = "rbac.authorization.k8s.io";
const RULES = [
  { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] },
];
const POD = { containers: [{ name: "main", image: "none" }] };

function object(type: string, name: string, fields: object, more: object = {}) {
  const [apiVersion = "", kind = ""] = type.split(" ");
  return { apiVersion, kind, metadata: { name, ...more }, ...fields };
}

function deployment(app: string, replicas = 1, metadata: object = {}) {
  const template = { metadata: { labels: { app } }, spec: POD };
  const spec = { replicas, selector: { matchLabels: { app } }, template };
  return object("apps/v1 Deployment", app, { spec }, metadata);
}

function role(...verbs: readonly string[]) {
  return object(`${RBAC}/v1 Role`, "reader", {
    rules: [{ apiGroups: [""], resources: ["pods"], verbs }],
  });
}

function definition(field: string) {
  const openAPIV3Schema = { type: "object", properties: { [field]: { type: "string" } } };
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }];
  const names = { plural: "widgets", kind: "Widget" };
  return object("apiextensions.k8s.io/v1 CustomResourceDefinition", "widgets.example.com", {
    spec: { group: "example.com", scope: "Namespaced", names, versions },
  });
}

const PIN = '[JSONPatch{op: "add", path: "/spec/nodeSelector", value: {"disk": "ssd"}}]';
const OBJECTS = [
  object(`${ADMISSION}/v1beta1 MutatingAdmissionPolicy`, "pin", {
    spec: {
      matchConstraints: { resourceRules: RULES, objectSelector: { matchLabels: { app: "web" } } },
      reinvocationPolicy: "Never",
      mutations: [{ patchType: "JSONPatch", jsonPatch: { expression: PIN } }],
    },
  }),
  object(`${ADMISSION}/v1 ValidatingWebhookConfiguration`, "guard", {
    webhooks: [
      {
        name: "guard.example.com",
        clientConfig: { service: { namespace: "default", name: "missing" } },
        rules: RULES,
        objectSelector: { matchLabels: { app: "guarded" } },
        sideEffects: "None",
        admissionReviewVersions: ["v1"],
      },
    ],
  }),
  object("v1 Node", "a", {
    status: { capacity: { cpu: "4", pods: "10" }, conditions: [{ type: "Ready", status: "True" }] },
  }),
  object("v1 ConfigMap", "cluster-autoscaler-status", {}, { namespace: "kube-system" }),
  definition("size"),
  role("get", "list"),
  object(`${RBAC}/v1 RoleBinding`, "reader", {
    roleRef: { apiGroup: RBAC, kind: "Role", name: "reader" },
    subjects: [{ kind: "ServiceAccount", name: "reader" }],
  }),
  object("v1 ServiceAccount", "reader", {}),
  object("v1 Pod", "reader", { spec: { ...POD, nodeName: "a", serviceAccountName: "reader" } }),
  deployment("web", 0, {
    annotations: { "argocd.argoproj.io/tracking-id": "shop:apps/Deployment:default/web" },
  }),
];

describe.skipIf(!hasOriginalCluster())(
  "sagong plan on kube-apiserver",
  { timeout: LIMIT_MS },
  () => {
    let cluster: OriginalCluster;
    beforeAll(async () => {
      // No agent reports for the node.
      cluster = await startOriginalCluster({ managerFlags: ["--node-monitor-grace-period=1h"] });
      await cluster.client.apply(OBJECTS);
      await retryUntil("widgets are served", LIMIT_MS, () =>
        cluster.client.apply([object("example.com/v1 Widget", "big", { size: "9" })]),
      );
    }, LIMIT_MS);
    afterAll(() => cluster.stop(), LIMIT_MS);

    function plan(kubeconfig: string, ...items: readonly object[]) {
      const file = join(cluster.folder, "change.json");
      writeFileSync(file, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
      const words = [SAGONG, "plan", "--strict", "-f", file, `--kubeconfig=${kubeconfig}`];
      return run(process.execPath, words, { timeoutMs: LIMIT_MS });
    }

    it("applies a policy in v1beta1, and names the node autoscaler and the owner", async () => {
      const binding = object(`${ADMISSION}/v1beta1 MutatingAdmissionPolicyBinding`, "pin", {
        spec: { policyName: "pin" },
      });
      const { code, stdout } = await plan(cluster.kubeconfig, binding, deployment("web"));
      expect(stdout).toMatch(/waits for a node[^]*nodeSelector/);
      expect(stdout).toContain("whether Cluster Autoscaler adds a node");
      expect(stdout).toContain("the Argo CD Application shop, which manages deployment/web");
      expect(stdout).not.toContain("guard.example.com");
      expect(code).toBe(3);
    });

    it("fails for a webhook that the user may not read", async () => {
      const { code, stdout } = await plan(await cluster.addUser("default"), deployment("guarded"));
      expect(stdout).toContain('failed calling webhook "guard.example.com"');
      expect(stdout).not.toContain("after an hour");
      expect(code).toBe(3);
    });

    it("names the pods that lose a right, and the objects that lose data", async () => {
      const { code, stdout } = await plan(cluster.kubeconfig, role("get"), definition("colour"));
      expect(stdout).toMatch(/pod\/reader .* would lose the right to list pods in default\n/);
      expect(stdout).toContain("widget/big -n default would lose size");
      expect(code).toBe(4);
    });
  },
);
