import { type Cluster, simulate, startCluster } from "sagong/testing";
import { afterAll, beforeAll, expect, it } from "vitest";
import { databases } from "./database.ts";

/** Long enough for a busy machine. */
const PATIENT = { timeout: 20_000 };

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster({ nodes: 0, controllers: [databases] }); // Without a node nothing runs, but everything is checked.
});
afterAll(() => cluster.stop());

const database = (spec: object) => ({
  apiVersion: "example.com/v1",
  kind: "Database",
  metadata: { name: "shop" },
  spec,
});
const jobs = () =>
  cluster.client.resource({ apiVersion: "batch/v1", kind: "CronJob", plural: "cronjobs" }).list();

it("keeps a database's password, and makes backups only on request", async () => {
  await cluster.apply(database({ backup: {} }));
  await expect.poll(async () => (await jobs()).length, PATIENT).toBe(1);
  const { data } = await cluster.client.secrets.get("shop");
  await cluster.apply(database({ version: "18" }));
  await expect.poll(async () => (await jobs()).length, PATIENT).toBe(0);
  expect((await cluster.client.secrets.get("shop")).data).toEqual(data);
});

it("refuses a smaller disk", async () => {
  await expect(cluster.apply(database({ storage: "1Mi" }))).rejects.toThrow("Value is immutable");
});

it("survives crashes and lost requests", async () => {
  await simulate(databases, {
    objects: [database({ backup: { keep: 3 } })],
    changes: [database({ version: "18" })],
    runs: 2,
  });
});
