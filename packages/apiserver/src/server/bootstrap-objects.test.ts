import {
  CONFIG_MAPS,
  ENDPOINT_SLICES,
  ENDPOINTS,
  ifFound,
  type ObjectKey,
  parseServiceRanges,
  type Resource,
  SERVICES,
} from "@sagong/api";
import { API_SERVICES, isReview, SERVICE_CIDRS } from "@sagong/api/kinds";
import { silentLogger, VirtualClock } from "@sagong/base";

import { advanceClock, advanceUntilSettled, openMemoryCluster } from "@sagong/insight/fork";
import { expect, it, onTestFinished, vi } from "vitest";
import { readBootstrapVersions } from "./bootstrap-changes.ts";
import { BootstrapObjects } from "./bootstrap-objects.ts";

const KUBERNETES = { namespace: "default", name: "kubernetes" };
const TRACKING = "kube-apiserver-legacy-service-account-token-tracking";

async function startSettled() {
  const clock = new VirtualClock();
  const cluster = await openMemoryCluster({ clock });
  const { registry } = cluster;
  // The controllers of a cluster watch every kind.
  for (const kind of registry.resources)
    if (!isReview(kind) && !kind.storage.isComputed) registry.cacheOf(kind);
  const bootstrap = new BootstrapObjects({
    ...cluster,
    clock,
    logger: silentLogger,
    catalogue: registry.catalogue,
    readVersions: () => readBootstrapVersions(registry),
    server: { address: "10.0.0.1", port: 6443 },
    ranges: parseServiceRanges({}),
    plain: { hasOwnRoles: true },
  });
  onTestFinished(async () => {
    await advanceUntilSettled(clock, bootstrap.close());
    await cluster.close();
  });
  await advanceClock(clock, 35_000);
  return { clock, client: cluster.client };
}

it("an idle server reads none of its own objects", async () => {
  const { clock, client } = await startSettled();
  const reads = [vi.spyOn(client, "get"), vi.spyOn(client, "list")];
  await advanceClock(clock, 60_000);
  for (const read of reads) expect(read).not.toHaveBeenCalled();
});

it("an idle server restores each deleted object within ten seconds", async () => {
  const { clock, client } = await startSettled();
  const objects: [Resource, ObjectKey][] = [
    [ENDPOINTS, KUBERNETES],
    [ENDPOINT_SLICES, KUBERNETES],
    [SERVICES, KUBERNETES],
    [CONFIG_MAPS, { namespace: "kube-system", name: TRACKING }],
    [API_SERVICES, { name: "v1.apps" }],
    [SERVICE_CIDRS, { name: "kubernetes" }],
  ];
  for (const [resource, key] of objects) {
    await client.delete(resource, key);
    await advanceClock(clock, 10_000);
    expect(await ifFound(client.get(resource, key))).toMatchObject({ metadata: key });
    await advanceClock(clock, 20_000);
  }
});
