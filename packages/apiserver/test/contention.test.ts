/** Many writers on one object: every write is stored, and the work grows in line with their number. */
import { randomUUID } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import {
  CONFIG_MAPS,
  DEPLOYMENTS,
  type KubeObject,
  POD_DISRUPTION_BUDGETS,
  PODS,
  type Resource,
  RESOURCE_QUOTAS,
} from "@sagong/api";
import { seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  it,
  onTestFinished,
  vi,
} from "vitest";
import { InProcessClient } from "../src/registry/in-process-client.ts";
import { Registry } from "../src/registry/registry.ts";
import { at, openServer, type ServerFixture } from "./fixture.ts";
import { CONFIG_MAPS as MAPS, configMap, deployment, pod } from "./objects.ts";
import { awaitWithClock, withRandomDelays } from "./random-delays.ts";

const SEED = Number(process.env["TEST_SEED"] ?? 1);
const KEY = { namespace: "default", name: "a" };
const MERGE = { type: "merge" } as const;
const STATUS = { type: "strategic-merge", subresource: "status" } as const;
const READY = { status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] } };

type Write = (client: InProcessClient, index: number) => Promise<unknown>;

let clock: VirtualClock;
let cluster: MemoryCluster;

/** Sends the writes at once through two servers, and checks the number of store transactions. */
async function writeAtOnce(count: number, write: Write, transactionsPerWrite = 3): Promise<void> {
  const { schema, storage } = cluster;
  const random = seededRandom(SEED);
  const spies = (["update", "commit", "delete"] as const).map((name) => vi.spyOn(storage, name));
  const parts = { schema, clock, random, logger: silentLogger, newUid: randomUUID };
  const runServer = async (first: number): Promise<unknown> => {
    const registry = new Registry({ ...parts, storage: withRandomDelays(storage, random) });
    onTestFinished(() => registry.close());
    const client = new InProcessClient({ registry, schema, clock });
    await client.list(CONFIG_MAPS); // Only this kind starts from a cache.
    return Promise.all(Array.from({ length: count / 2 }, (_, i) => write(client, first + 2 * i)));
  };
  await awaitWithClock(clock, Promise.all([0, 1].map(runServer)));
  const transactions = spies.reduce((sum, spy) => sum + spy.mock.calls.length, 0);
  expect(transactions).toBeLessThanOrEqual(transactionsPerWrite * count);
}

function create(resource: Resource, object: object, metadata: object = {}): Promise<KubeObject> {
  return cluster.client.create(resource, { ...object, metadata: { ...KEY, ...metadata } });
}

async function read(resource: Resource, path: string): Promise<unknown> {
  return at(await cluster.client.get(resource, KEY), path);
}

async function createBudget(disruptionsAllowed: number): Promise<void> {
  await create(POD_DISRUPTION_BUDGETS, { spec: { selector: {}, minAvailable: 1 } });
  const status = { observedGeneration: 1, disruptionsAllowed };
  await cluster.client.patch(POD_DISRUPTION_BUDGETS, KEY, { status }, STATUS);
}

function evict(client: InProcessClient, name = KEY.name): Promise<unknown> {
  return client.createSubresource(PODS, { ...KEY, name }, "eviction", { metadata: { name } });
}

describe("two API servers", () => {
  beforeEach(async () => {
    clock = new VirtualClock();
    cluster = await openMemoryCluster({ clock });
  });
  afterEach(() => cluster.close());

  // The large case repeats its keys, because a growing object would make the test slow.
  it.each([
    [50, 50],
    [500, 5],
  ])("store %i simultaneous patches of %i keys", async (count, keys) => {
    await create(CONFIG_MAPS, {});
    const version = await cluster.storage.currentVersion();
    await writeAtOnce(count, (client, i) =>
      client.patch(CONFIG_MAPS, KEY, { data: { [`k${i % keys}`]: `${i}` } }, MERGE),
    );
    expect(await cluster.storage.currentVersion()).toBe(version + count);
    expect(Object.keys((await read(CONFIG_MAPS, "data")) ?? {})).toHaveLength(keys);
  });

  it("store simultaneous applies of an object that does not exist yet", async () => {
    await writeAtOnce(100, (client, i) => {
      const config = configMap("a", { data: { [`k${i}`]: "" } });
      return client.patch(CONFIG_MAPS, KEY, config, { type: "apply", fieldManager: `m${i}` });
    });
    expect(Object.keys((await read(CONFIG_MAPS, "data")) ?? {})).toHaveLength(100);
  });

  it("store simultaneous patches of the status", async () => {
    await create(DEPLOYMENTS, deployment("a"));
    await writeAtOnce(100, (client, i) => {
      const status = { conditions: [{ type: `C${i}`, status: "True" }] };
      return client.patch(DEPLOYMENTS, KEY, { status }, STATUS);
    });
    expect(await read(DEPLOYMENTS, "status.conditions")).toHaveLength(100);
  });

  it("store simultaneous patches and updates of the scale", async () => {
    await create(DEPLOYMENTS, deployment("a"));
    const resource: Resource = DEPLOYMENTS;
    await writeAtOnce(100, (client, i) => {
      const scale = { metadata: KEY, spec: { replicas: 10 + i } };
      const options = { ...MERGE, subresource: "scale" };
      return i % 3
        ? client.patch(resource, KEY, scale, options)
        : client.update(resource, scale, options);
    });
    expect(await read(DEPLOYMENTS, "metadata.generation")).toBe(101);
  });

  it("store only one of the patches that name the same version", async () => {
    const { metadata } = await create(CONFIG_MAPS, {});
    const refusals: unknown[] = [];
    await writeAtOnce(50, (client, i) =>
      client
        .patch(CONFIG_MAPS, KEY, { metadata, data: { a: `${i}` } }, MERGE)
        .catch((error) => refusals.push(at(error, "code"))),
    );
    expect(refusals).toEqual(Array.from({ length: 49 }, () => 409));
  });

  it("delete an object while its finalizers are removed", async () => {
    const finalizers = Array.from({ length: 59 }, (_, i) => `a.example/n${i}`);
    await create(CONFIG_MAPS, {}, { finalizers });
    const patch = [{ op: "remove", path: "/metadata/finalizers/0" }];
    await writeAtOnce(60, (client, i) =>
      i === 30
        ? client.delete(CONFIG_MAPS, KEY)
        : client.patch(CONFIG_MAPS, KEY, patch, { type: "json" }),
    );
    await expect(cluster.client.get(CONFIG_MAPS, KEY)).rejects.toMatchObject({ code: 404 });
  });

  it("bind and evict a pod that others keep patching", async () => {
    await create(PODS, pod("a"), { finalizers: ["a.example/keep"] });
    await writeAtOnce(100, async (client, i) => {
      if (i > 0) return client.patch(PODS, KEY, { metadata: { labels: { a: `${i}` } } }, MERGE);
      const binding = { metadata: KEY, target: { name: "node-1" } };
      await client.createSubresource(PODS, KEY, "binding", binding);
      return evict(client);
    });
    expect(await read(PODS, "spec.nodeName")).toBe("node-1");
    expect(await read(PODS, "metadata.deletionTimestamp")).toBeDefined();
  });

  it("charge simultaneous evictions to one budget", async () => {
    await createBudget(60);
    for (let i = 0; i < 60; i++) {
      await create(PODS, pod("a"), { name: `p${i}` });
      await cluster.client.patch(PODS, { ...KEY, name: `p${i}` }, READY, STATUS);
    }
    await writeAtOnce(60, (client, i) => evict(client, `p${i}`), 5);
    expect(await read(POD_DISRUPTION_BUDGETS, "status.disruptionsAllowed")).toBe(0);
  });

  it.each(["update", "delete"] as const)(
    "keep a pod that becomes ready before its eviction's %s (EP2)",
    async (step) => {
      await createBudget(0);
      await create(PODS, pod("a"));
      vi.spyOn(cluster.storage, step).mockImplementationOnce(async () => {
        await cluster.client.patch(PODS, KEY, READY, STATUS);
        return undefined;
      });
      await expect(awaitWithClock(clock, evict(cluster.client))).rejects.toMatchObject({
        code: 429,
      });
    },
  );

  it("charge simultaneous creates to one quota", async () => {
    const hard = { configmaps: "200" };
    await create(RESOURCE_QUOTAS, { spec: { hard } });
    await cluster.client.patch(
      RESOURCE_QUOTAS,
      KEY,
      { status: { hard, used: { configmaps: "0" } } },
      STATUS,
    );
    await writeAtOnce(200, (client, i) =>
      client.create(CONFIG_MAPS, { metadata: { ...KEY, name: `m${i}` } }),
    );
    expect(await read(RESOURCE_QUOTAS, "status.used")).toEqual(hard);
  });
});

describe("over HTTPS", () => {
  const path = `${MAPS}/a`;
  const contentType = "application/merge-patch+json";
  let server: ServerFixture;
  beforeAll(async () => {
    server = await openServer();
    await server.send({ method: "POST", path: MAPS, body: configMap("a") });
  });
  afterEach(() => void vi.restoreAllMocks());
  afterAll(() => server.close());

  it.each([
    ["PATCH", "update", contentType],
    ["DELETE", "delete", "application/json"],
  ] as const)("the retries of %s end with the request's timeout", async (method, step, type) => {
    vi.spyOn(server.cluster.storage, step).mockImplementation(() => nextTurn(undefined));
    const request = { method, headers: { "content-type": type }, body: { data: { a: "2" } } };
    expect((await server.send({ ...request, path: `${path}?timeout=50ms` })).status).toBe(504);
    await expect
      .poll(() => server.cluster.registry.queues.has("/configmaps/default/a"))
      .toBe(false);
  });

  it("a transaction is stored after many conflicts", async () => {
    const commit = vi.spyOn(server.cluster.storage, "commit");
    for (let i = 0; i < 30; i++) commit.mockResolvedValueOnce(undefined);
    const requests = [{ method: "PATCH", path, contentType, body: { data: { a: "3" } } }];
    await server.send({ method: "POST", path: "/sagong/transaction", body: { requests } });
    expect(at((await server.send({ path })).json(), "data.a")).toBe("3");
  });
});
