/** metrics.k8s.io, with the statistics of a node agent. */
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { serveResourceMetrics } from "../src/server/resource-metrics.ts";
import { type AgentFixture, openAgent } from "./agent-fixture.ts";
import { at, openServer, type ServerFixture, type Tree } from "./fixture.ts";

const METRICS = "/apis/metrics.k8s.io/v1beta1";
const TIME = "2026-01-01T00:00:00Z";

let server: ServerFixture;
let agent: AgentFixture;
beforeAll(async () => {
  server = await openServer();
  const usageStats = (usageNanoCores: number) => ({
    startTime: TIME,
    cpu: { time: TIME, usageNanoCores },
    memory: { time: TIME, workingSetBytes: 2_048 },
  });
  agent = await openAgent(server, (uids) => ({
    node: { nodeName: "node-1", ...usageStats(1_500_000_000) },
    pods: uids.map((uid, i) => ({
      podRef: { name: "web", namespace: "default", uid },
      // The second pod has a container without measurements.
      containers: [
        { name: "main", ...usageStats(7) },
        ...(i === 1 ? [{ name: "b", startTime: TIME }] : []),
      ],
    })),
  }));
  const { registry } = server.cluster;
  const parts = { clock: realClock(), logger: silentLogger };
  serveResourceMetrics({ registry, nodeClient: server.tls, ...parts });
  await agent.run("web", new Map());
  await agent.run("new", new Map());
});
afterAll(async () => {
  await agent.close();
  await server.close();
});

const get = async (path: string): Promise<Tree> =>
  (await server.send({ path: METRICS + path })).json();

describe("metrics.k8s.io", () => {
  it.each(["/nodes", "/namespaces/default/pods/web"])("serves %s in v1, too", async (path) => {
    const stable = await server.send({ path: `/apis/metrics.k8s.io/v1${path}` });
    const beta = JSON.stringify(await get(path)).replaceAll("v1beta1", "v1");
    expect(stable.json()).toEqual(JSON.parse(beta));
  });

  it("reports the usage of nodes, and of pods that have metrics for all containers", async () => {
    const nodes = await get("/nodes");
    expect(nodes).toMatchObject({ kind: "NodeMetricsList", apiVersion: "metrics.k8s.io/v1beta1" });
    expect(at(nodes, "items.0.usage")).toEqual({ cpu: "1500000000n", memory: "2Ki" });
    const pods = await get("/namespaces/default/pods");
    expect(at(pods, "items")).toEqual([
      expect.objectContaining({
        metadata: expect.objectContaining({ name: "web", labels: { app: "web" } }),
        timestamp: TIME,
        containers: [{ name: "main", usage: { cpu: "7n", memory: "2Ki" } }],
      }),
    ]);
    expect(at(await get("/pods?labelSelector=app=other"), "items")).toEqual([]);
    expect(await get("/namespaces/default/pods/web")).toMatchObject({ kind: "PodMetrics" });
    expect(await get("/namespaces/other/pods/web")).toMatchObject({ code: 404 });
  });

  it("appears in discovery, and publishes no misleading schema", async () => {
    const list = await get("");
    expect(at(list, "resources.0")).toMatchObject({ name: "nodes", verbs: ["get", "list"] });
    const { status } = await server.send({ path: `/openapi/v3${METRICS}` });
    expect(status).toBe(404);
  });
});
