/** Tests `snapshot()` and `reset()`. `RESET_ROUNDS=500` runs more random tests than CI does. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isApiError, type KubeObject, type Resource } from "@sagong/api";
import { hasCode, seededRandom } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { connectWithKubeconfig, type ObjectClient } from "@sagong/client";
import { controller, kind } from "@sagong/operator";
import { expect, it, onTestFinished } from "vitest";
import { startCluster as startKept } from "../src/index.ts";
import { type ClusterSettings, startCluster } from "../src/testing/index.ts";

const SEED = Number(process.env["TEST_SEED"] ?? 1);
const ROUNDS = Number(process.env["RESET_ROUNDS"] ?? 15);
const PATIENT = { timeoutMs: 30_000 };

const object = (apiVersion: string, type: string, name: string, rest = {}, metadata = {}) => ({
  apiVersion,
  kind: type,
  metadata: { name, ...metadata },
  ...rest,
});
const podSpec = (command = ["sleep", "1000"], more = {}) => ({
  containers: [{ name: "main", image: "none", command, ...more }],
});
const workload = (type: string, name: string, replicas: number, spec = podSpec()) =>
  object("apps/v1", type, name, {
    spec: {
      replicas,
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels: { app: name } }, spec },
    },
  });
const definition = (name: string) =>
  object("apiextensions.k8s.io/v1", "CustomResourceDefinition", `${name}s.example.com`, {
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { plural: `${name}s`, kind: name.toUpperCase() },
      versions: [
        {
          name: "v1",
          served: true,
          storage: true,
          schema: { openAPIV3Schema: { type: "object" } },
        },
      ],
    },
  });
const service = (name: string) =>
  object("v1", "Service", name, {
    spec: { type: "NodePort", selector: { app: name }, ports: [{ port: 80 }] },
  });
const HELD = { finalizers: ["example.com/hold"] };

async function start(settings?: ClusterSettings, starter = startCluster) {
  const cluster = await starter(settings);
  onTestFinished(() => cluster.stop());
  return cluster;
}

function temporaryFolder() {
  const folder = mkdtempSync(join(tmpdir(), "reset-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

function isThere(pid: number) {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    if (hasCode(error, "ESRCH")) return false;
    throw error;
  }
}

const keyOf = ({ metadata }: KubeObject) => `${metadata.namespace ?? ""}/${metadata.name}`;
const versionsOf = (items: readonly KubeObject[]) =>
  Object.fromEntries(items.map((item) => [keyOf(item), item.metadata.resourceVersion]));

/** Every object that the API serves, by resource and name. Heartbeats are left out. */
async function readAll(client: ObjectClient) {
  const all: Record<string, KubeObject> = {};
  for (const resource of await client.resources()) {
    if (/reviews$|^bindings$|^componentstatuses$/.test(resource.resource)) continue;
    if (resource.group === "metrics.k8s.io") continue;
    for (const item of (await client.list(resource)).items) {
      const name = `${resource.resource}.${resource.group} ${keyOf(item)}`;
      if (!/^leases\.\S+ kube-/.test(name))
        all[name] = { ...item, metadata: { ...item.metadata, resourceVersion: "" } };
    }
  }
  return all;
}

/** Follows one watch without ever listing again, and notes each event that no server may send. */
async function follow(client: ObjectClient, resource: Resource, signal: AbortSignal) {
  const { items, metadata } = await client.list(resource);
  const objects = new Map(items.map((item) => [keyOf(item), item]));
  const faults: string[] = [];
  void (async () => {
    let version = Number(metadata.resourceVersion);
    const events = client.watch(resource, { resourceVersion: String(version), signal });
    for await (const event of events) {
      if (event.type === "BOOKMARK") continue;
      const { type, object: now } = event;
      const before = objects.get(keyOf(now));
      const isUpdate =
        before?.metadata.uid === now.metadata.uid &&
        (now.metadata.deletionTimestamp || !before?.metadata.deletionTimestamp);
      const isValid = { ADDED: !before, MODIFIED: isUpdate, DELETED: before }[type];
      if (!isValid || Number(now.metadata.resourceVersion) < version)
        faults.push(`${type} ${keyOf(now)}`);
      version = Number(now.metadata.resourceVersion);
      if (type === "DELETED") objects.delete(keyOf(now));
      else objects.set(keyOf(now), now);
    }
    throw new Error("the watch has ended");
  })().catch((error: unknown) => signal.aborted || faults.push(String(error)));
  return () => ({ faults, versions: versionsOf([...objects.values()]) });
}

it(
  "reset() returns to the snapshot after random tests, and every watch stays valid",
  { timeout: 60_000 + ROUNDS * 10_000 },
  async () => {
    const cluster = await start({ nodes: 0, simulatedNodes: 3 });
    const { client } = connectWithKubeconfig(cluster.kubeconfig, { clock: realClock() });
    const ending = new AbortController();
    onTestFinished(() => (ending.abort(), client.close()));
    await cluster.apply([definition("a"), definition("b")]);
    await cluster.apply([
      workload("Deployment", "a", 2),
      workload("StatefulSet", "b", 2),
      service("a"),
      object("v1", "Namespace", "a"),
      object("v1", "ConfigMap", "a", {}, HELD),
      object("v1", "Pod", "a", { spec: podSpec() }),
      object("example.com/v1", "A", "a", {}, HELD),
      object("example.com/v1", "B", "b"),
    ]);
    await cluster.ready("deployment/a", PATIENT);
    await cluster.ready("statefulset/b", PATIENT);
    await cluster.store.put("a", "prepared");
    await cluster.snapshot();
    const prepared = await readAll(client);
    const resources = await client.resources();
    const named = (plural: string) => resources.find(({ resource }) => resource === plural)!;
    const watched = ["pods", "deployments", "configmaps", "namespaces", "services", "as"].map(
      named,
    );
    const mirrors = await Promise.all(watched.map((one) => follow(client, one, ending.signal)));

    const random = seededRandom(SEED);
    const pick = <const T>(choices: readonly T[]) => choices[random.nextUint32() % choices.length]!;
    const remove = (plural: string, name: string) =>
      client.delete(
        named(plural),
        { name, namespace: named(plural).namespaced ? "default" : undefined },
        { propagationPolicy: pick(["Background", "Foreground", "Orphan"]) },
      );
    const changes: ((name: string) => Promise<unknown>)[] = [
      (name) => cluster.apply(workload("Deployment", name, pick([0, 3, 20]))),
      (name) => cluster.apply(workload("StatefulSet", name, 3, podSpec([pick(["x", "y"])]))),
      (name) => cluster.apply(service(name)),
      (name) => cluster.apply(object("v1", "Namespace", name, {}, pick([{}, HELD]))),
      (name) =>
        cluster.apply(object("v1", "ConfigMap", name, { data: { name } }, pick([{}, HELD]))),
      (name) => cluster.apply(object("example.com/v1", "A", name, {}, pick([{}, HELD]))),
      () => cluster.apply(definition("c")),
      (name) => remove(pick(["deployments", "statefulsets", "services", "pods"]), name),
      (name) => remove(pick(["configmaps", "namespaces", "as"]), name),
      async (name) => (await remove("services", name), cluster.apply(service(name))),
      () => remove("customresourcedefinitions", "bs.example.com"),
      () => remove("nodes", pick(["simulated-1", "simulated-2"])),
      (name) => cluster.store.put(name, "changed"),
      async () => cluster.store.compact(await cluster.store.put("c", "")),
      () => new Promise((resolve) => setTimeout(resolve, pick([1, 20, 600]))),
    ];
    for (let round = 1; round <= ROUNDS; round++) {
      for (let step = pick([1, 5, 10]); step > 0; step--) {
        await pick(changes)(pick(["a", "b", "c"])).catch((error: unknown) => {
          if (!isApiError(error, "NotFound", "Conflict", "Invalid", "AlreadyExists")) throw error;
        });
      }
      await cluster.reset();
      const keys = [await cluster.store.get("a"), await cluster.store.get("b")];
      const found = { round, keys, objects: await readAll(client) };
      expect(found).toEqual({ round, keys: ["prepared", undefined], objects: prepared });
    }
    for (const [at, mirror] of mirrors.entries()) {
      const { items } = await client.list(watched[at]!);
      await expect.poll(mirror).toEqual({ faults: [], versions: versionsOf(items) });
    }
    await cluster.apply([workload("Deployment", "c", 2), service("c")]);
    await cluster.ready("deployment/c", PATIENT);
  },
);

it("a snapshot right after the start has every object that the cluster creates by itself", async () => {
  const cluster = await start();
  await cluster.snapshot();
  const { client } = connectWithKubeconfig(cluster.kubeconfig, { clock: realClock() });
  onTestFinished(() => client.close());
  const names = async () =>
    Object.keys(await readAll(client)).filter((name) => !name.startsWith("events."));
  const own = await names();
  await cluster.reset();
  expect(await names()).toEqual(own);
  await cluster.apply(workload("Deployment", "a", 1));
  await cluster.ready("deployment/a", PATIENT);
});

it("reset() kills later pods, and starts only those pods again that a test has changed", async () => {
  const cluster = await start();
  const folder = temporaryFolder();
  const pod = (name: string, more = {}) => {
    const script = `trap '' TERM; echo $$$$ > "$0"; exec sleep 1000`;
    const spec = podSpec(["sh", "-c", script, join(folder, name)], more);
    return object("v1", "Pod", name, { spec: { ...spec, restartPolicy: "Never" } });
  };
  const pidOf = async (name: string) => {
    const path = join(folder, name);
    await expect.poll(() => existsSync(path) && readFileSync(path, "utf8")).toMatch(/\d\n/);
    return Number(readFileSync(path, "utf8"));
  };
  await cluster.apply([pod("kept"), pod("deleted")]);
  for (const name of ["kept", "deleted"]) await cluster.ready(`pod/${name}`, PATIENT);
  await cluster.snapshot();
  await cluster.apply(pod("later", { lifecycle: { preStop: { sleep: { seconds: 30 } } } }));
  const [kept, deleted, later] = await Promise.all([
    pidOf("kept"),
    pidOf("deleted"),
    pidOf("later"),
  ]);
  await cluster.client.pods.delete("deleted", { gracePeriodSeconds: 1_000 });
  rmSync(join(folder, "deleted"));

  await cluster.reset();
  // A killed process keeps its id until the system has collected it. Both grace periods are longer.
  for (const pid of [deleted, later]) await expect.poll(() => isThere(pid)).toBe(false);
  const pods = await cluster.client.pods.list();
  expect(pods.map(({ metadata, status }) => `${metadata.name} ${status?.phase}`)).toEqual([
    "deleted Running",
    "kept Running",
  ]);
  const events = await cluster.client.events.list();
  expect(events.filter(({ involvedObject }) => involvedObject.name === "later")).toEqual([]);
  const restarted = await pidOf("deleted");
  await cluster.reset();
  for (const pid of [kept, restarted]) expect(isThere(pid)).toBe(true);
});

it("reset() moves between snapshots of a cluster with a folder, whose controllers go on", async () => {
  const Note = kind({
    group: "example.com",
    version: "v1",
    kind: "Note",
    spec: { text: "string" },
  });
  const notes = controller(Note, {
    owns: ["ConfigMap"],
    reconcile: async (note, { own }) => void (await own({ kind: "ConfigMap", data: note.spec })),
  });
  const settings = { dataDir: temporaryFolder(), portOffset: 7_300, controllers: [notes] };
  const cluster = await start(settings, startKept);
  const write = async (text: string) => {
    await cluster.apply(object("example.com/v1", "Note", "a", { spec: { text } }));
    await cluster.settled();
  };
  const read = async () => (await cluster.client.configMaps.get("a")).data?.["text"];
  await expect(cluster.reset()).rejects.toThrow("call snapshot() first");
  const empty = await cluster.snapshot();
  await write("first");
  const lease = await cluster.store.lease(600);
  await cluster.store.put("leased", "x", { lease });
  const first = await cluster.snapshot();
  await expect(cluster.reset({ ...first })).rejects.toThrow("this cluster's snapshot()");

  await cluster.reset(empty);
  await expect(read()).rejects.toThrow("not found");
  await Promise.all([cluster.reset(empty), cluster.reset(first)]);
  expect([await read(), await cluster.store.get("leased")]).toEqual(["first", "x"]);
  await write("second");
  expect(await read()).toBe("second");
  await lease.revoke();
  await cluster.reset();
  expect([await read(), await cluster.store.get("leased")]).toEqual(["first", undefined]);
});
