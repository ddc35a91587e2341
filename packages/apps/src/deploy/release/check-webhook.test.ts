import { NOTIFIED, NOTIFY_ROLE, NOTIFY_SECRET } from "@sagong/addons/annotations";
import { CLUSTER_ROLES, NAMESPACES, SECRETS } from "@sagong/api";
import { expect, it, onTestFinished } from "vitest";
import { openReleaseCluster } from "../../testing/release-cluster.ts";
import { testWebhook, webhookWarnings } from "./check-webhook.ts";

it("reports old servers, a missing webhook and failed deliveries", async () => {
  const cluster = await openReleaseCluster();
  onTestFinished(() => cluster.close());
  const session = cluster.session("shop");
  const failed = { "server-lost/b": { attempts: 2, atMs: 1, error: "status 404" } };
  const annotations = { [NOTIFIED]: JSON.stringify(failed) };
  const secret = {
    kind: "Secret",
    metadata: { namespace: "shop", name: NOTIFY_SECRET, annotations },
  } as const;
  expect(await webhookWarnings(session, [])).toEqual([]);
  expect(String(await webhookWarnings(session, [secret]))).toContain("--upgrade-servers");
  await cluster.client.create(CLUSTER_ROLES, { metadata: { name: NOTIFY_ROLE } });
  await expect(testWebhook(session)).rejects.toThrow("shop has no webhook");
  await cluster.client.create(NAMESPACES, { metadata: { name: "shop" } });
  await cluster.client.create(SECRETS, secret);
  expect(String(await webhookWarnings(session, [secret]))).toContain(
    "server-lost/b has not arrived after 2 attempts: status 404",
  );
});
