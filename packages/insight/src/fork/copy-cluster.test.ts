import { NODES, SERVICES } from "@sagong/api";
import { SERVICE_CIDRS } from "@sagong/api/kinds";
import { VirtualClock } from "@sagong/base";
import { nodeOf } from "@sagong/scheduler/testing";
import { expect, it } from "vitest";
import type { InquirySession } from "../inquiry/inquiry-session.ts";
import { COPIED, copyCluster } from "./copy-cluster.ts";
import { openMemoryCluster } from "./memory-cluster.ts";

it("copyCluster() copies the service IP range, so that existing services stay valid", async () => {
  const clock = new VirtualClock(0);
  const cluster = await openMemoryCluster({ clock, serviceIps: "127.97.128.0/17" });
  await cluster.client.create(NODES, nodeOf("a"));
  await cluster.client.create(SERVICE_CIDRS, {
    metadata: { name: "kubernetes" },
    spec: { cidrs: ["127.97.128.0/17"] },
  });
  const session = {
    calls: { withoutWarnings: () => Object.assign(cluster.client, { json: async () => ({}) }) },
    resources: { byKind: () => undefined, listableResources: () => COPIED },
    clock,
  } as unknown as InquirySession;
  const copy = await openMemoryCluster({ clock, objects: (await copyCluster(session)).objects });
  const service = await copy.client.create(SERVICES, {
    metadata: { name: "web", namespace: "default" },
    spec: { clusterIP: "127.97.176.46", ports: [{ port: 80 }] },
  });
  expect(service.spec?.clusterIP).toBe("127.97.176.46");
  await copy.close();
  await cluster.close();
});
