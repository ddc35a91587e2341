import { CLUSTER_ROLES, NAMESPACES } from "@sagong/api";
import { aggregateRules } from "@sagong/api/types";
import { openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { expect, it, onTestFinished } from "vitest";
import { ensureDefaultRoles } from "./ensure-default-roles.ts";

it("ensureDefaultRoles() stores an aggregated role after the roles that it aggregates", async () => {
  const cluster = await openControllerCluster({ controllers: () => [] });
  onTestFinished(() => cluster.close());
  for (const name of ["kube-system", "kube-public"])
    await cluster.client.create(NAMESPACES, { metadata: { name } });
  await ensureDefaultRoles(cluster.client);
  const { items } = await cluster.client.list(CLUSTER_ROLES);
  const aggregated = items.filter(({ aggregationRule }) => aggregationRule);
  expect(aggregated).toHaveLength(3);
  for (const role of aggregated) {
    const version = Number(role.metadata.resourceVersion);
    const older = items.filter(({ metadata }) => Number(metadata.resourceVersion) <= version);
    expect(aggregateRules(role, older)).toEqual(role.rules);
  }
});
