import { DEPLOYMENTS, JOBS, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, expect, it } from "vitest";
import { RESTART_POLICY, RUN_REQUEST, WAIT_FOR } from "../annotations/index.ts";
import { StartOrderController } from "./reconciler.ts";

let cluster: ControllerCluster;
afterEach(() => cluster.close());

const spec = { containers: [{ name: "c", image: "i" }] };
const inDefault = (name: string) => ({ namespace: "default", name });

it("StartOrderController removes a pod's gate when all its dependencies have started", async () => {
  cluster = await openControllerCluster({
    controllers: (context) => [new StartOrderController(context)],
  });
  const { client } = cluster;
  const gatesOf = async (name: string): Promise<readonly string[]> => {
    await cluster.elapse(1_000);
    const { spec: found } = await client.get(PODS, inDefault(name));
    return (found?.schedulingGates ?? []).map((gate) => gate.name);
  };
  const makePod = (name: string, text: string): Promise<Pod> =>
    client.create(PODS, {
      metadata: { ...inDefault(name), annotations: { [WAIT_FOR]: text } },
      spec: { ...spec, schedulingGates: [{ name: "example.com/other" }, { name: WAIT_FOR }] },
    });
  await makePod("web", "db, migrate=complete");
  await makePod("proxy", "db=started");
  expect(await gatesOf("web")).toEqual(["example.com/other", WAIT_FOR]);
  const labels = { app: "db" };
  await client.create(DEPLOYMENTS, {
    metadata: inDefault("db"),
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });
  await client.create(PODS, { metadata: { ...inDefault("db-1"), labels }, spec });
  expect(await gatesOf("proxy")).toContain(WAIT_FOR);
  const running = { status: { phase: "Running" } };
  const toStatus = { type: "merge", subresource: "status" } as const;
  await client.patch(PODS, inDefault("db-1"), running, toStatus);
  expect(await gatesOf("proxy")).toEqual(["example.com/other"]);
  const ready = { status: { observedGeneration: 1, replicas: 1, readyReplicas: 1 } };
  await client.patch(DEPLOYMENTS, inDefault("db"), ready, toStatus);
  expect(await gatesOf("web")).toContain(WAIT_FOR);
  await client.create(JOBS, {
    metadata: inDefault("migrate"),
    spec: { template: { spec: { ...spec, restartPolicy: "Never" } } },
  });
  expect(await gatesOf("web")).toContain(WAIT_FOR);
  const at = "2026-01-01T00:00:00Z";
  const conditions = ["SuccessCriteriaMet", "Complete"].map((type) => ({
    type,
    status: "True",
    lastTransitionTime: at,
  }));
  const done = { startTime: at, completionTime: at, conditions };
  await client.patch(JOBS, inDefault("migrate"), { status: done }, toStatus);
  expect(await gatesOf("web")).toEqual(["example.com/other"]);
});

it("StartOrderController resumes a stopped pod when its dependency has a new container", async () => {
  cluster = await openControllerCluster({
    controllers: (context) => [new StartOrderController(context)],
  });
  const { client } = cluster;
  const setContainer = (name: string, restartCount: number, state: object) => {
    const status = { phase: "Running", containerStatuses: [{ name: "c", restartCount, state }] };
    return client.patch(
      PODS,
      inDefault(name),
      { status },
      { type: "merge", subresource: "status" },
    );
  };
  const labels = { app: "db" };
  await client.create(DEPLOYMENTS, {
    metadata: inDefault("db"),
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });
  const requests = { db: "start 1 0/", web: "wait 1 0/", held: "hold 1 0/" };
  for (const name of Object.keys(requests)) {
    const annotations = {
      [RESTART_POLICY]: "no",
      ...(name !== "db" && { [WAIT_FOR]: "db=started" }),
    };
    await client.create(PODS, {
      metadata: { ...inDefault(name), labels: { app: name }, annotations },
      spec: { ...spec, nodeName: "a" },
    });
    await setContainer(name, 0, { terminated: { exitCode: 137 } });
  }
  for (const [name, request] of Object.entries(requests)) {
    const patch = { metadata: { annotations: { [RUN_REQUEST]: request } } };
    await client.patch(PODS, inDefault(name), patch, { type: "merge" });
  }
  const readRequests = async (): Promise<object> => {
    await cluster.elapse(1_000);
    const { items } = await client.list(PODS);
    return Object.fromEntries(
      items.map(({ metadata }) => [metadata.name, metadata.annotations?.[RUN_REQUEST]]),
    );
  };
  expect(await readRequests()).toEqual(requests);
  await setContainer("db", 1, { terminated: null, running: {} });
  expect(await readRequests()).toEqual({ ...requests, web: "start 1 0/" });
});
