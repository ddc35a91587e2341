import { NAMESPACES, PODS } from "@sagong/api";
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
