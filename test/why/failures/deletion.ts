/** Namespaces that stay, and nodes that cannot be drained. */
import type { Failure } from "../support/failure.ts";
import { deployment, object } from "../support/manifests.ts";
import { shows } from "../support/symptoms.ts";

const DATABASES = object(
  "apiextensions.k8s.io/v1",
  "CustomResourceDefinition",
  "databases.example.com",
  {
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { kind: "Database", plural: "databases" },
      versions: [
        {
          name: "v1",
          served: true,
          storage: true,
          schema: { openAPIV3Schema: { type: "object" } },
        },
      ],
    },
  },
);

export const DELETION_FAILURES: readonly Failure[] = [
  {
    name: "retired",
    title: "a namespace stays, because the operator of a finalizer is gone",
    source: "https://github.com/operator-framework/operator-sdk/issues/3967",
    plant: async (site) => {
      await site.apply(DATABASES);
      const metadata = { name: "orders", finalizers: ["example.com/final-backup"] };
      await site.until("the kind is served", async () => {
        await site.apply({ apiVersion: "example.com/v1", kind: "Database", metadata });
        return true;
      });
      if (!site.isHealthy) await site.client.namespaces.delete(site.namespace);
    },
    symptom: async ({ client, namespace }) =>
      JSON.stringify(await client.namespaces.get(namespace)).includes("SomeFinalizersRemain"),
    subject: "namespace/retired",
    cause: [/orders/, /example\.com\/final-backup/],
  },
  {
    name: "maintenance",
    title: "a node cannot be drained, because a budget allows no disruption",
    source: "https://kubernetes.io/docs/tasks/administer-cluster/safely-drain-node/",
    isGreen: true,
    plant: async (site) => {
      const pod = {
        nodeSelector: { pool: "old" },
        tolerations: [{ key: "dedicated", value: "old" }],
      };
      await site.start(
        deployment("web", { pod }),
        object("policy/v1", "PodDisruptionBudget", "keep-web", {
          spec: { minAvailable: site.pick(1, 0), selector: { matchLabels: { app: "web" } } },
        }),
      );
      if (!site.isHealthy)
        await site.client.nodes.patch("node-3", { spec: { unschedulable: true } });
    },
    symptom: shows(
      ["policy/v1", "PodDisruptionBudget", "keep-web"],
      /^(?=.*"currentHealthy":1)(?=.*InsufficientPods)/,
    ),
    subject: "node/node-3",
    // The node's taint counts as a problem, even without a drain.
    healthySubject: "poddisruptionbudget/keep-web",
    cause: [/keep-web/],
  },
];
