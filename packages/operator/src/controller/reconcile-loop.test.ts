/** Runs small controllers against a cluster in memory: watches, lists, secrets, errors and readiness. */
import { ApiError, CONFIG_MAPS, NAMESPACES, SECRETS } from "@sagong/api";
import { CUSTOM_RESOURCE_DEFINITIONS } from "@sagong/api/kinds";
import { seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { serveCustomResources } from "@sagong/fixtures/custom-resources";
import {
  advanceClock,
  advanceUntilSettled,
  type MemoryCluster,
  openMemoryCluster,
  settle,
} from "@sagong/insight/fork";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import {
  controller,
  type ControllerOptions,
  type Instance,
  kind,
  type ToolsWithList,
  watch,
} from "../index.ts";
import { type RunningControllers, startControllers } from "../run/start-controllers.ts";

const Site = kind({ group: "example.com", version: "v1", kind: "Site", spec: { title: "string" } });
type Options = ControllerOptions<Instance<typeof Site>, ToolsWithList>;

const clock = new VirtualClock();
const key = { namespace: "default", name: "docs" };
let cluster: MemoryCluster;
let stopServing: () => Promise<void>;
let running: RunningControllers[];

beforeEach(async () => {
  cluster = await openMemoryCluster({ clock });
  stopServing = serveCustomResources(cluster, clock);
  await cluster.client.create(CUSTOM_RESOURCE_DEFINITIONS, Site.definition);
  await cluster.client.create(NAMESPACES, { metadata: { name: "other" } });
  await advanceClock(clock, 1_000);
  await cluster.client.create(Site, { metadata: key, spec: { title: "one" } });
  running = [];
});

afterEach(async () => {
  for (const one of running) await advanceUntilSettled(clock, one.close());
  await stopServing();
  await cluster.close();
});

async function start(
  options: Options,
  {
    client = cluster.client,
    isElected = false,
  }: { client?: ObjectClient; isElected?: boolean } = {},
): Promise<RunningControllers> {
  const parts = { client, clock, random: seededRandom(1), logger: silentLogger };
  const how = { identity: String(running.length), lease: isElected ? key : undefined };
  const started = startControllers([controller(Site, options)], how, parts);
  running.push(started);
  await settle();
  return started;
}

/** Creates or changes a config map. */
async function put(name: string, app: string, namespace = "default"): Promise<void> {
  const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name, labels: { app } } };
  const how = { type: "apply", fieldManager: "user" } as const;
  await cluster.client.patch(CONFIG_MAPS, { name, namespace }, object, how);
  await settle();
}

async function setTitle(title: string): Promise<void> {
  await cluster.client.patch(Site, key, { spec: { title } }, { type: "merge" });
  await settle();
}

/** The cluster's client, with some methods replaced. */
function clientWith(methods: Partial<ObjectClient>): ObjectClient {
  return new Proxy(cluster.client, {
    get: (client, name: keyof ObjectClient) => methods[name] ?? client[name].bind(client),
  });
}

describe("watches", () => {
  it("runs again when the result of list() changes, and only then", async () => {
    const seen: string[] = [];
    await start({
      watches: ["ConfigMap"],
      async reconcile(_site, { list }) {
        const found = await list("ConfigMap", { labelSelector: { matchLabels: { app: "web" } } });
        seen.push(found.map(({ metadata }) => metadata.name).join());
      },
    });
    await put("b", "web");
    await put("a", "web");
    await put("c", "cache");
    await put("d", "web", "other");
    await put("b", "cache");
    await cluster.client.delete(CONFIG_MAPS, { ...key, name: "a" });
    await settle();
    expect(seen).toEqual(["", "b", "a,b", "a", ""]);
  });

  it("lists all namespaces, within the selector of the watch", async () => {
    let seen: unknown;
    await start({
      watches: [watch("ConfigMap", { labelSelector: "app=web" })],
      async reconcile(_site, { list }) {
        seen = (await list("ConfigMap", { allNamespaces: true })).map((one) => one.metadata.name);
      },
    });
    await put("a", "cache");
    await put("b", "web", "other");
    expect(seen).toEqual(["b"]);
  });

  it("follows only the objects that the last run has read, even if they were missing", async () => {
    const seen: string[] = [];
    await start({
      watches: ["ConfigMap"],
      async reconcile({ spec: { title } }, { read }) {
        seen.push(`${title}=${(await read("ConfigMap", title))?.metadata.labels?.["app"]}`);
      },
    });
    await put("one", "web");
    await setTitle("two");
    await put("one", "cache");
    expect(seen).toEqual(["one=undefined", "one=web", "two=undefined"]);
  });

  it("reconciles what map() names for the old and for the new version", async () => {
    let runs = 0;
    await start({
      watches: [
        watch("ConfigMap", { map: ({ metadata }) => ({ name: metadata.labels?.["app"] ?? "" }) }),
      ],
      reconcile: async () => void runs++,
    });
    const counts = [];
    for (const app of ["blog", "docs", "shop", "blog"]) {
      await put("a", app);
      counts.push(runs);
    }
    expect(counts).toEqual([1, 2, 3, 3]);
  });

  it.each<[string, Options["reconcile"]]>([
    [
      'list(): the controller does not watch Secret: add "Secret" to watches',
      async (_site, { list }) => void (await list("Secret")),
    ],
    [
      'list(): labelSelector: {"app":"web"}: expected a text such as "app=web", or',
      async (_site, { list }) => {
        await list("ConfigMap", { labelSelector: { app: "web" } as object });
      },
    ],
    [
      "list(): labelSelector is undefined, expected a value. To select everything, omit the option",
      async (_site, { list }) => void (await list("ConfigMap", { labelSelector: undefined })),
    ],
  ])("fails with: %s", async (message, reconcile) => {
    const started = await start({ watches: ["ConfigMap"], reconcile });
    expect(started.failures().join()).toContain(message);
  });

  it("refuses a watch whose selector is undefined", () => {
    expect(() => watch("Secret", { labelSelector: undefined })).toThrow(
      new TypeError(
        "watch(): labelSelector is undefined, expected a value. To select everything, omit the option",
      ),
    );
  });
});

describe("own()", () => {
  it("removes a key that is no longer in stringData", async () => {
    await start({
      owns: ["Secret"],
      async reconcile({ spec: { title } }, { own }) {
        await own({ kind: "Secret", stringData: { a: "ä", [title]: "b" } });
      },
    });
    await setTitle("two");
    expect((await cluster.client.get(SECRETS, key)).data).toEqual({ a: "w6Q=", two: "Yg==" });
  });

  it("creates a pruned object again before the watch has reported its deletion", async () => {
    let late = Promise.resolve();
    const client = clientWith({
      async *watch(resource, options) {
        for await (const event of cluster.client.watch(resource, options)) {
          if (event.type === "DELETED") await late;
          yield event;
        }
      },
    });
    const reconcile: Options["reconcile"] = async ({ spec: { title } }, { own }) => {
      if (title === "one") await own({ kind: "ConfigMap" });
    };
    await start({ owns: ["ConfigMap"], reconcile }, { client });
    late = new Promise((resolve) => clock.schedule(1_000, resolve));
    await setTitle("two");
    await setTitle("one");
    await advanceClock(clock, 2_000);
    expect((await cluster.client.list(CONFIG_MAPS)).items).toHaveLength(1);
  });

  it("creates an object again that is deleted during the run", async () => {
    let runs = 0;
    await start({
      owns: ["ConfigMap"],
      async reconcile(_site, { own }) {
        await own({ kind: "ConfigMap" });
        if (runs++ > 0) return;
        await cluster.client.delete(CONFIG_MAPS, key);
        await new Promise<void>((resolve) => clock.schedule(100, resolve));
      },
    });
    await advanceClock(clock, 1_000);
    expect((await cluster.client.list(CONFIG_MAPS)).items).toHaveLength(1);
  });
});

it("reports the causes of an error", async () => {
  const cause = new AggregateError([new Error("refused ::1"), new Error("refused 127.0.0.1")], "");
  await start({ reconcile: () => Promise.reject(new TypeError("fetch failed", { cause })) });
  const { status } = await cluster.client.get(Site, key);
  expect(status?.conditions?.[0]?.message).toBe("fetch failed: refused ::1, refused 127.0.0.1");
});

describe("readiness", () => {
  const idle: Options = { watches: ["Secret"], async reconcile() {} };
  const forbidden = new ApiError("Forbidden", "no right");

  it("has no obstacles for the leader and for a waiting replica", async () => {
    await start(idle, { isElected: true });
    await start(idle, { isElected: true });
    expect(running.map((one) => one.obstacles())).toEqual([[], []]);
  });

  it("names a lease that cannot be used", async () => {
    const client = clientWith({ get: () => Promise.reject(forbidden) });
    const started = await start(idle, { client, isElected: true });
    expect(started.obstacles()).toEqual(["the lease default/docs cannot be used"]);
  });

  it("names a lease that a waiting replica is not allowed to take", async () => {
    const leader = await start(idle, { isElected: true });
    const client = clientWith({ update: () => Promise.reject(forbidden) });
    const waiting = await start(idle, { client, isElected: true });
    await advanceUntilSettled(clock, leader.close());
    await advanceClock(clock, 3_000);
    expect(waiting.obstacles()).toEqual(["the lease default/docs cannot be used"]);
  });

  it("names a kind that cannot be listed", async () => {
    const client = clientWith({
      watch: (resource, options) => {
        if (resource.kind === "Secret") throw forbidden;
        return cluster.client.watch(resource, options);
      },
    });
    const started = await start(idle, { client, isElected: true });
    expect(started.obstacles()).toEqual(["secrets have not been listed"]);
  });
});
