import { SERVICES } from "@sagong/api";
import type { Service } from "@sagong/api/gen/core-v1";
import { realClock } from "@sagong/base/real";
import { openMemoryCluster } from "@sagong/insight/fork";
import { expect, it } from "vitest";
import { ServiceRangeRepair } from "./repair-service-ranges.ts";

const clusterIP = "10.96.3.3";
const metadata = { namespace: "default", name: "web" };
const service: Service = { metadata, spec: { clusterIP, ports: [{ port: 80 }] } };

it("an address is released after three repair passes if its service was never stored", async () => {
  const cluster = await openMemoryCluster({ clock: realClock() });
  const repair = new ServiceRangeRepair(cluster.storage);
  // The state after a server has crashed before it stored the service.
  await cluster.storage.create(`/ranges/serviceips/${clusterIP}`, { metadata: { name: "x/y" } });
  const create = () => cluster.client.create(SERVICES, service);
  await repair.run();
  await repair.run();
  await expect(create()).rejects.toThrow("provided IP is already allocated");
  await repair.run();
  expect((await create()).spec?.clusterIP).toBe(clusterIP);
  for (let pass = 0; pass < 4; pass++) await repair.run();
  const other = { ...service, metadata: { ...metadata, name: "other" } };
  await expect(cluster.client.create(SERVICES, other)).rejects.toThrow("already allocated");
  await cluster.close();
});

it("a missing allocation record is restored, so that no other service gets the address", async () => {
  const cluster = await openMemoryCluster({ clock: realClock() });
  await cluster.client.create(SERVICES, service);
  const key = `/ranges/serviceips/${clusterIP}`;
  const taken = await cluster.storage.get(key);
  await cluster.storage.delete(key, taken?.version ?? 0);
  await new ServiceRangeRepair(cluster.storage).run();
  expect((await cluster.storage.get(key))?.object.metadata.name).toBe("default/web");
  await cluster.close();
});
