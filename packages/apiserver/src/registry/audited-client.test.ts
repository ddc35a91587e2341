import { NODES, PODS } from "@sagong/api";
import { MetricsRegistry, VirtualClock } from "@sagong/base";
import { openMemoryCluster } from "@sagong/insight/fork";
import { expect, it } from "vitest";
import { AuditPolicy } from "../audit/audit-policy.ts";
import { AuditTrail } from "../audit/audit-trail.ts";
import { AuditedClient } from "./audited-client.ts";

it("the audit log records allowed and denied requests of components", async () => {
  const clock = new VirtualClock();
  const cluster = await openMemoryCluster({ clock });
  const events: unknown[] = [];
  const trail = new AuditTrail({
    policy: AuditPolicy.parse(
      "{ kind: Policy, apiVersion: audit.k8s.io/v1, omitStages: [RequestReceived], rules: [{ level: Metadata }] }",
    ),
    sinks: [{ add: (text) => events.push(JSON.parse(text)), close: async () => {} }],
    clock,
    metrics: new MetricsRegistry(),
  });
  const user = { name: "system:kube-scheduler", groups: [] };
  const client = new AuditedClient(cluster.client, { user, trail });
  await client.create(NODES, { metadata: { name: "a" } });
  await client.delete(NODES, { name: "a" });
  await client.get(PODS, { namespace: "shop", name: "b" }).catch(() => {});
  const other = { name: "system:serviceaccount:kube-system:job-controller", groups: [] };
  const acting = new AuditedClient(cluster.client, { user: other, sender: user, trail });
  await acting.list(PODS);
  await cluster.close();
  expect(events).toMatchObject([
    {
      verb: "create",
      user: { username: "system:kube-scheduler" },
      requestURI: "/api/v1/nodes",
      objectRef: { resource: "nodes", name: "a" },
      responseStatus: { code: 201 },
    },
    { verb: "delete", requestURI: "/api/v1/nodes/a", responseStatus: { code: 200 } },
    {
      requestURI: "/api/v1/namespaces/shop/pods/b",
      responseStatus: { reason: "NotFound", code: 404 },
    },
    { verb: "list", user: { username: user.name }, impersonatedUser: { username: other.name } },
  ]);
});
