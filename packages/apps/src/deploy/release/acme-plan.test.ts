import { ACME_SETTINGS, TLS_ACME } from "@sagong/addons/annotations";
import { ApiError, CONFIG_MAPS, ifFound, type KubeObject, NAMESPACES } from "@sagong/api";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { openReleaseCluster, type ReleaseCluster } from "../../testing/release-cluster.ts";
import type { AcmeChoice } from "../acme-settings.ts";
import { planAcme } from "./acme-plan.ts";

// This cluster has no ACME controller, so no authority is contacted.
let cluster: ReleaseCluster;
beforeAll(async () => {
  cluster = await openReleaseCluster();
  await cluster.client.create(NAMESPACES, { metadata: { name: "kube-system" } });
});
afterEach(() => ifFound(cluster.client.delete(CONFIG_MAPS, ACME_SETTINGS)));
afterAll(() => cluster.close());

const ingress = (host: string): KubeObject =>
  ({
    apiVersion: "networking.k8s.io/v1",
    kind: "Ingress",
    metadata: { name: "web", annotations: { [TLS_ACME]: "true" } },
    spec: { tls: [{ hosts: [host], secretName: "tls" }] },
  }) as KubeObject;
const SHOP = [ingress("shop.test")];
const readSettings = () => ifFound(cluster.client.get(CONFIG_MAPS, ACME_SETTINGS));

async function release(objects: readonly KubeObject[], choice: AcmeChoice = {}) {
  const session = cluster.session("shop");
  const plan = await planAcme(session, { choice, objects, before: [] });
  await plan.apply(session);
  return plan.changes.join("\n");
}

describe("planAcme()", () => {
  it("leaves ACME off if the release needs no certificate", async () => {
    expect([await release([]), await release([ingress("web.localhost")])]).toEqual(["", ""]);
    expect(await readSettings()).toBeUndefined();
  });

  it("changes nothing before the user agrees", async () => {
    await planAcme(cluster.session("shop"), { choice: {}, objects: SHOP, before: [] });
    expect(await readSettings()).toBeUndefined();
  });

  it("turns ACME on once, and says that this accepts the terms", async () => {
    expect(await release(SHOP)).toContain("accepts the terms of Let's Encrypt");
    expect(await readSettings()).toBeDefined();
    expect(await release(SHOP)).toBe("");
  });

  it("names the authority of a flag, and keeps it in later releases", async () => {
    const server = "https://authority.test/dir";
    expect(await release(SHOP, { server })).toContain(`accepts the terms of ${server}`);
    await release(SHOP);
    expect((await readSettings())?.data).toEqual({ server });
  });

  it("warns a user who may not turn ACME on, and does not fail", async () => {
    const session = cluster.session("shop");
    for (const call of ["get", "create"] as const)
      vi.spyOn(session.calls, call).mockRejectedValue(new ApiError("Forbidden", "not allowed"));
    const plan = await planAcme(session, { choice: {}, objects: SHOP, before: [] });
    await plan.apply(session);
    expect(plan.changes).toEqual([]);
    expect(plan.warnings.join()).toContain("kubectl create configmap acme -n kube-system");
    expect(await readSettings()).toBeUndefined();
  });
});
