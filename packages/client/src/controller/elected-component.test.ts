import { once } from "node:events";
import { LEASES, NAMESPACES, PODS } from "@sagong/api";
import { seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import { openMemoryCluster } from "@sagong/insight/fork";
import { expect, it, type MockInstance, vi } from "vitest";
import { startElectedComponent } from "./elected-component.js";

it("startElectedComponent() closes its context after each failed preparation", async () => {
  const clock = new VirtualClock();
  const cluster = await openMemoryCluster({ clock });
  await cluster.client.create(NAMESPACES, { metadata: { name: "kube-system" } });
  const ends: MockInstance[] = [];
  const component = startElectedComponent(
    {
      name: "broken",
      identity: "a",
      prepare: (context) => {
        context.informer(PODS);
        ends.push(vi.spyOn(context, "close"));
        throw new RangeError("a setting that is none");
      },
    },
    { client: cluster.client, clock, random: seededRandom(1), logger: silentLogger },
  );
  await vi.waitFor(() => {
    clock.advance(1_000);
    expect(ends.length).toBeGreaterThan(1);
  });
  await component.close();
  for (const end of ends) expect(end).toHaveBeenCalledOnce();
  await cluster.close();
});

it("startElectedComponent() stops while its work waits for a list that never comes", async () => {
  const clock = new VirtualClock();
  const cluster = await openMemoryCluster({ clock });
  await cluster.client.create(NAMESPACES, { metadata: { name: "kube-system" } });
  let work: Promise<unknown> | undefined;
  const component = startElectedComponent(
    {
      name: "waiting",
      identity: "a",
      prepare: (context) => ({
        start: () => {
          const unknown = context.informer({ ...PODS, resource: "unknowns" });
          work = context.waitForLists([unknown]).catch(String);
        },
        close: async () => void (await work),
      }),
    },
    { client: cluster.client, clock, random: seededRandom(1), logger: silentLogger },
  );
  await vi.waitFor(() => {
    clock.advance(1_000);
    expect(work).toBeDefined();
  });
  await component.close();
  expect(await work).toBe("Error: closed");
  await cluster.close();
});

it("startElectedComponent() takes a long lease before a large list has ended", async () => {
  const clock = new VirtualClock();
  const cluster = await openMemoryCluster({ clock });
  const { client } = cluster;
  await client.create(NAMESPACES, { metadata: { name: "kube-system" } });
  vi.spyOn(client, "watch").mockImplementation(async function* (_, options) {
    for (let i = 0; i <= 50_000; i++) {
      const metadata = { name: `n${i}`, uid: "", resourceVersion: "1", creationTimestamp: "" };
      yield { type: "ADDED", object: { metadata } };
    }
    if (options?.signal) await once(options.signal, "abort");
  });
  const component = startElectedComponent(
    {
      name: "large",
      identity: "a",
      prepare: (context) => {
        context.informer(NAMESPACES);
        return { start: () => {}, close: async () => {} };
      },
    },
    { client, clock, random: seededRandom(1), logger: silentLogger },
  );
  await vi.waitFor(async () => {
    clock.advance(1_000);
    const { spec } = await client.get(LEASES, { namespace: "kube-system", name: "large" });
    expect(spec?.leaseDurationSeconds).toBe(60);
  }, 10_000);
  await component.close();
  await cluster.close();
});
