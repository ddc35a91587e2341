import { NAMESPACES, PODS } from "@sagong/api";
import { seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import { openMemoryCluster } from "@sagong/insight/fork";
import { expect, it, type MockInstance, vi } from "vitest";
import { startElectedComponent } from "./elected-component.ts";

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
