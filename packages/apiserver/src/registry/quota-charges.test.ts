import { randomUUID } from "node:crypto";
import { isApiError, NAMESPACES, PODS, RESOURCE_QUOTAS } from "@sagong/api";
import { loadSchema } from "@sagong/api/load-schema";
import { randomBelow, seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import { ControllerContext } from "@sagong/client/controller";
import { ResourceQuotaController } from "@sagong/controllers";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { awaitWithClock, waitRandomTurns, withRandomDelays } from "../../test/random-delays.ts";
import { InProcessClient } from "./in-process-client.ts";
import { MemoryStorage } from "../storage/memory-storage.ts";
import { Registry } from "./registry.ts";

const KEY = { namespace: "default", name: "team" };
const LIMIT = 4;
const AT_ONCE = { gracePeriodSeconds: 0 };

it("concurrent creates on several API servers use the whole quota and never exceed it", async () => {
  const schema = loadSchema();
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 1e9 }), async (seed) => {
      const random = seededRandom(seed);
      const clock = new VirtualClock();
      const storage = new MemoryStorage();
      const parts = { schema, clock, random, logger: silentLogger, newUid: randomUUID };
      const servers = Array.from({ length: 3 }, () => {
        const registry = new Registry({ ...parts, storage: withRandomDelays(storage, random) });
        return { registry, client: new InProcessClient({ registry, schema, clock }) };
      });
      const clients = servers.map(({ client }) => client);
      const [first] = clients;
      if (!first) throw new Error("there is no server");
      const context = new ControllerContext({ ...parts, client: first });
      const controller = new ResourceQuotaController(context);
      const podsAt = async (version: number): Promise<number> =>
        (await storage.list("/pods/default/", { version })).items.length;
      const pickClient = (): InProcessClient =>
        clients[randomBelow(random, clients.length)] ?? first;
      const create = (name: string): Promise<unknown> =>
        pickClient().create(PODS, {
          metadata: { namespace: "default", name },
          spec: { containers: [{ name: "main", image: "i" }] },
        });
      const run = async (): Promise<void> => {
        await first.create(NAMESPACES, { metadata: { name: "default" } });
        await context.waitForSync();
        controller.start();
        const hard = { pods: String(LIMIT) };
        await first.create(RESOURCE_QUOTAS, { metadata: KEY, spec: { hard } });
        // A server enforces the quota as soon as it knows the quota and its usage.
        for (const client of clients)
          await until(async () => (await readQuotaUsage(client)) !== undefined);
        await Promise.all(Array.from({ length: 12 }, (_, i) => creator(`pod-${i}`)));
        for (let version = 1; version <= (await storage.currentVersion()); version++)
          expect(await podsAt(version)).toBeLessThanOrEqual(LIMIT);
        // The cache may still show an earlier moment without pods, so this reads the store.
        await until(async () => {
          const { status } = await first.get(RESOURCE_QUOTAS, KEY);
          return status?.used?.["pods"] === "0";
        });
        for (let i = 0; i < LIMIT; i++) await create(`last-${i}`);
        await expect(create("one-more")).rejects.toThrow("exceeded quota: team, requested: pods=1");
        await controller.close();
        await context.close();
        await Promise.all(servers.map(({ registry }) => registry.close()));
      };
      const until = async (condition: () => Promise<boolean>): Promise<void> => {
        while (!(await condition())) await waitRandomTurns(random, 3);
      };
      const readQuotaUsage = async (client: InProcessClient): Promise<string | undefined> => {
        const { items } = await client.list(RESOURCE_QUOTAS, { resourceVersion: "0" });
        return items[0]?.status?.used?.["pods"];
      };
      const creator = async (name: string): Promise<void> => {
        for (let round = 0; round < 3; round++) {
          try {
            await create(name);
            await waitRandomTurns(random, 20);
            await pickClient().delete(PODS, { namespace: "default", name }, AT_ONCE);
          } catch (error) {
            if (!isApiError(error, "Forbidden", "Conflict")) throw error;
            await waitRandomTurns(random, 20);
          }
        }
      };
      await awaitWithClock(clock, run());
    }),
    { numRuns: 3 },
  );
});
