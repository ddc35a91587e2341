/** Tests simulated nodes with the real API server, scheduler and controllers. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { KubeObject } from "@sagong/api";
import { SIMULATED } from "@sagong/api/extensions";
import { isReady } from "@sagong/api/types";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, type ClusterSettings, startCluster } from "../src/testing/index.ts";

const PATIENT = { timeoutMs: 20_000 };
const containers = [{ name: "main", image: "a" }];

function workload(kind: string, name: string, spec: object = {}, podSpec: object = {}): KubeObject {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers, ...podSpec } };
  const rest = kind === "Job" ? {} : { selector: { matchLabels: labels } };
  const apiVersion = kind === "Job" ? "batch/v1" : "apps/v1";
  const object = { apiVersion, kind, metadata: { name }, spec: { ...rest, template, ...spec } };
  return object;
}

describe("a cluster of simulated nodes", () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await startCluster({ nodes: 0, simulatedNodes: 3 });
  });
  afterAll(() => cluster.stop());

  it("rolls out a deployment, and refuses its logs", async () => {
    for (const image of ["a", "b"]) {
      const podSpec = { containers: [{ name: "main", image }] };
      await cluster.apply(workload("Deployment", "web", { replicas: 4 }, podSpec));
      await cluster.ready("deployment/web", PATIENT);
    }
    const listImages = async (): Promise<unknown[]> =>
      (await cluster.client.pods.list({ labelSelector: "app=web" })).map(
        ({ status }) => status?.containerStatuses?.[0]?.image,
      );
    await expect.poll(listImages).toEqual(["b", "b", "b", "b"]);
    await expect(cluster.logs("deployment/web")).rejects.toThrow(
      "is simulated: its pods do not run",
    );
  });

  it("runs stateful sets, daemon sets and jobs, and deletes their namespace and volumes", async () => {
    const { client } = cluster;
    const namespace = "team";
    await client.namespaces.create({ metadata: { name: namespace } });
    const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    const volumeClaimTemplates = [{ metadata: { name: "data" }, spec: claim }];
    const workloads = [
      workload("StatefulSet", "db", { replicas: 2, volumeClaimTemplates }),
      workload("DaemonSet", "agent"),
      workload("Job", "once", { completions: 2 }, { restartPolicy: "Never" }),
    ];
    await cluster.apply(workloads, { namespace });
    for (const target of ["statefulset/db", "daemonset/agent", "job/once"])
      await cluster.ready(`${namespace}/${target}`, PATIENT);
    const volumes = client.resource({
      apiVersion: "v1",
      kind: "PersistentVolume",
      plural: "persistentvolumes",
      namespaced: false,
    });
    expect(await volumes.list()).toHaveLength(2);
    await client.namespaces.delete(namespace);
    await expect.poll(() => volumes.list()).toEqual([]);
    await expect.poll(() => client.namespaces.get(namespace).catch(String)).toMatch("not found");
  });
});

it("beside a real node, simulates only pods that tolerate it, and remembers the nodes", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "sagong-simulated-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true, force: true }));
  const start = async (settings: ClusterSettings): Promise<Cluster> => {
    // Outgoing connections take ports from 32768 on, so the cluster stays below.
    const cluster = await startCluster({ dataDir, portOffset: 8_000, ...settings });
    onTestFinished(() => cluster.stop());
    return cluster;
  };
  const first = await start({ simulatedNodes: { count: 2, labels: { pool: "a" } } });
  const spec = { containers, nodeSelector: { pool: "a" } };
  const tolerations = [{ key: SIMULATED, operator: "Exists" }];
  await first.client.pods.create({ metadata: { name: "ordinary" }, spec });
  await first.client.pods.create({ metadata: { name: "willing" }, spec: { ...spec, tolerations } });
  await first.ready("pod/willing", PATIENT);
  expect((await first.client.pods.get("ordinary")).spec?.nodeName).toBeFalsy();
  await first.stop();

  const second = await start({});
  expect(await second.client.nodes.list({ labelSelector: "pool=a" })).toHaveLength(2);
  expect(isReady(await second.client.pods.get("willing"))).toBe(true);
  await second.client.pods.delete("willing");
  await expect.poll(() => second.client.pods.list()).toHaveLength(1);
});

it.each([
  [-1, "simulatedNodes -1: expected a whole number from 0 to 10000"],
  [{ count: 1, lables: {} }, 'unknown option "lables"'],
  [{ count: 1, capacity: { pods: "2000" } }, 'pods "2000": expected at most 1000 per node'],
  [{ count: 1, labels: { "a b": "c" } }, 'metadata.labels: Invalid value: "a b"'],
])("refuses the setting %j", async (simulatedNodes, message) => {
  await expect(startCluster({ nodes: 0, simulatedNodes })).rejects.toThrow(message);
});
