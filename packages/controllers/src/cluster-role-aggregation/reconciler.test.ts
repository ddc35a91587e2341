import { CLUSTER_ROLES } from "@sagong/api";
import type { PolicyRule } from "@sagong/api/gen/rbac-v1";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, expect, it } from "vitest";
import { ClusterRoleAggregationController } from "./reconciler.ts";

let cluster: ControllerCluster;
beforeEach(async () => {
  cluster = await openControllerCluster({
    controllers: (context) => [new ClusterRoleAggregationController(context)],
  });
});
afterEach(() => cluster.close());

const rule = (resource: string): PolicyRule => ({
  apiGroups: [""],
  resources: [resource],
  verbs: ["get"],
});

const make = (name: string, labels: Record<string, string>, rules: readonly PolicyRule[]) =>
  cluster.client.create(CLUSTER_ROLES, { metadata: { name, labels }, rules });

const rulesOf = async (name: string) => (await cluster.client.get(CLUSTER_ROLES, { name })).rules;

it("ClusterRoleAggregationController merges the rules of the selected roles without duplicates", async () => {
  await make("b", { to: "all" }, [rule("pods"), rule("secrets")]);
  await make("a", { to: "all" }, [rule("pods")]);
  await make("other", {}, [rule("nodes")]);
  const clusterRoleSelectors = [{ matchLabels: { to: "all" } }];
  await cluster.client.create(CLUSTER_ROLES, {
    metadata: { name: "all", labels: { to: "top" } },
    aggregationRule: { clusterRoleSelectors },
    rules: [rule("things")],
  });
  await cluster.client.create(CLUSTER_ROLES, {
    metadata: { name: "top" },
    aggregationRule: { clusterRoleSelectors: [{ matchLabels: { to: "top" } }] },
  });
  await cluster.elapse(100);
  expect(await rulesOf("all")).toEqual([rule("pods"), rule("secrets")]);
  expect(await rulesOf("top")).toEqual([rule("pods"), rule("secrets")]);
  await cluster.client.delete(CLUSTER_ROLES, { name: "b" });
  await make("c", { to: "all" }, [rule("events")]);
  await cluster.elapse(100);
  expect(await rulesOf("top")).toEqual([rule("pods"), rule("events")]);
});
